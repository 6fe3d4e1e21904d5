import {
  bytesAt,
  decode,
  encode,
  type Message,
  numberAt,
  numbered,
} from '../../rescue/wal/protobuf.ts';

/** What was learned since the block before it. */
export interface Block {
  /** Of whole revisions, each as etcd sent it. */
  readonly events: readonly Buffer[];
  /** The granted time to live of leases, in seconds; 0 for one that was gone when drill asked. */
  readonly leases: ReadonlyMap<bigint, number>;
  /** See `Position`. Both are about the end of the block. */
  readonly currentMs: number;
  readonly seenMs: number;
}

const fields = { event: 1, lease: 2, currentMs: 3, seenMs: 4 };

export const encodeBlock = ({ events, leases, currentMs, seenMs }: Block): Uint8Array =>
  encode([
    ...events.map((event) => [fields.event, event] as const),
    ...Array.from(leases, (lease) => [fields.lease, encode(numbered(...lease))] as const),
    [fields.currentMs, currentMs],
    [fields.seenMs, seenMs],
  ]);

/** Undefined for other bytes. */
export function decodeBlock(bytes: Buffer): Block | undefined {
  const message = decode(bytes);
  if (message === undefined) return undefined;
  const all = (number: number): Buffer[] =>
    message.filter(([field]) => field === number).map((each) => bytesAt([each], number));
  return {
    events: all(fields.event),
    leases: new Map(all(fields.lease).map((lease) => leaseIn(decode(lease) ?? []))),
    currentMs: numberAt(message, fields.currentMs),
    seenMs: numberAt(message, fields.seenMs),
  };
}

function leaseIn(message: Message): [id: bigint, seconds: number] {
  const id = message[0]?.[1] ?? 0;
  return [typeof id === 'object' ? 0n : BigInt(id), numberAt(message, 2)];
}
