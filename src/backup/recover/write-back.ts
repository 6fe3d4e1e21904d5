import type { EtcdClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { Compare_CompareResult, Compare_CompareTarget, KV } from '../../etcd/proto/etcd_pb.js';
import { rpc } from '../../etcd/rpc.ts';
import type { LostKey } from './lost-keys.ts';

export interface WrittenBack {
  readonly written: number;
  /** Keys that stay as they are, with the reason. Only the first few are named. */
  readonly skipped: number;
  readonly examples: readonly { readonly key: Buffer; readonly reason: string }[];
  /** Why it ended early; what was not written can be written later. */
  readonly failure?: EtcdError;
}

/** Read before the first write, because the revision may be compacted meanwhile. */
const heldBytes = 64 << 20;
/** Node refuses new requests while a connection has 10 MB to send. */
const sentAtOnceBytes = 2 << 20;
const sentAtOnce = 64;
const mostExamples = 10;
const writeWithinMs = 10_000;

/** The key is too large, for etcd, gRPC or a proxy, or this user may not write it. */
const concernsOneKey = ({ code, details }: EtcdError): boolean =>
  code === 3 || code === 7 || details.includes('message larger than max');

/**
 * Restores the values of keys, without their leases. Skips every key that has changed since revision `seen`.
 */
export async function writeBack(
  client: EtcdClient,
  keys: AsyncIterable<LostKey>,
  seen: number,
): Promise<WrittenBack> {
  const examples: { key: Buffer; reason: string }[] = [];
  const sums = { written: 0, skipped: 0 };
  const writeOne = async ({ stored, fate }: LostKey): Promise<void> => {
    const reason = await skipReason(client, { stored, fate }, seen);
    if (reason === undefined) sums.written += 1;
    else if ((sums.skipped += 1) <= mostExamples) examples.push({ key: stored.key, reason });
  };
  try {
    for await (const held of batches(copies(keys), heldBytes))
      for await (const batch of batches(drained(held), sentAtOnceBytes, sentAtOnce)) {
        const ends = await Promise.allSettled(batch.map(writeOne));
        const failed = ends.find((end) => end.status === 'rejected');
        if (failed) throw failed.reason;
      }
    return { ...sums, examples };
  } catch (error) {
    if (error instanceof EtcdError) return { ...sums, examples, failure: error };
    throw error;
  }
}

/** Both key and value are views of a page, which would stay in memory. */
async function* copies(keys: AsyncIterable<LostKey>): AsyncGenerator<LostKey, void> {
  for await (const { stored, fate } of keys) {
    const { key, value } = stored;
    yield { stored: { ...stored, key: Buffer.from(key), value: Buffer.from(value) }, fate };
  }
}

/** Empties the list, which would otherwise stay in memory while the next one is read. */
function* drained(keys: LostKey[]): Generator<LostKey, void> {
  keys.reverse();
  for (let key = keys.pop(); key !== undefined; key = keys.pop()) yield key;
}

/** Memory of a key besides its name and value. */
const objectBytes = 500;

async function* batches(
  keys: AsyncIterable<LostKey> | Iterable<LostKey>,
  mostBytes: number,
  most = Number.POSITIVE_INFINITY,
): AsyncGenerator<LostKey[], void> {
  let batch: LostKey[] = [];
  let bytes = 0;
  for await (const lost of keys) {
    batch.push(lost);
    bytes += lost.stored.key.length + lost.stored.value.length + objectBytes;
    if (bytes < mostBytes && batch.length < most) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

/** Writes one key; returns why not, if it must stay as it is. */
async function skipReason(
  client: EtcdClient,
  { stored: { key, value }, fate }: LostKey,
  seen: number,
): Promise<string | undefined> {
  const { EQUAL, GREATER, LESS } = Compare_CompareResult;
  const { VERSION, MOD } = Compare_CompareTarget;
  const version = { case: 'version' as const, value: 0n };
  const modRevision = { case: 'modRevision' as const, value: BigInt(seen + 1) };
  const compare =
    fate === 'deleted'
      ? [{ key, result: EQUAL, target: VERSION, targetUnion: version }]
      : [
          { key, result: GREATER, target: VERSION, targetUnion: version },
          { key, result: LESS, target: MOD, targetUnion: modRevision },
        ];
  const put = { request: { case: 'requestPut' as const, value: { key, value } } };
  try {
    const request = { compare, success: [put] };
    const { succeeded } = await rpc(client, KV.method.txn, request, writeWithinMs);
    return succeeded ? undefined : 'it has changed meanwhile';
  } catch (error) {
    if (error instanceof EtcdError && concernsOneKey(error)) return error.details;
    throw error;
  }
}
