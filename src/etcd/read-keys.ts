import { setImmediate as requestSent } from 'node:timers/promises';
import { fromBinary } from '@bufbuild/protobuf';
import { spanAt, spanOf } from '../lib/span.ts';
import { toHex } from './admin-answers.ts';
import type { EtcdClient } from './client.ts';
import { isTooLarge } from './error.ts';
import { fieldsOf } from './fields.ts';
import { sentKeyValue, type StoredKeyValue } from './key-value.ts';
import { KV, type RangeResponse, RangeResponseSchema } from './proto/etcd_pb.js';
import { undecodedRpc } from './rpc.ts';

const firstKeys = 100;
const mostKeys = 20_000;
const pageBytes = 4 << 20;
/** Where values are suddenly larger than those before, the page is read again with fewer keys. */
const mostPageBytes = 64 << 20;
const mostGrowth = 4;
const pageWithinMs = 60_000;
/** The smallest key; as the end of a range it means "no end". */
const zero = Buffer.of(0);
const none = Buffer.alloc(0);

/** Beyond this, counting takes longer than reading a page. */
const quicklyCounted = 50_000;

type Answer = Omit<RangeResponse, 'kvs'> & { readonly kvs: readonly StoredKeyValue[] };

/** Reads every key below `prefix` at `revision` from one member, in order and in pages, linearizable. Throws `EtcdError`. */
export const readPages = (
  client: EtcdClient,
  { revision, prefix = none }: { readonly revision: number; readonly prefix?: Buffer },
): AsyncGenerator<Answer['kvs'], void> =>
  inPages(prefix, async (page) => {
    try {
      return await range(client, { ...page, revision });
    } catch (error) {
      if (page.limit > 1 && isTooLarge(error)) return undefined;
      throw error;
    }
  });

/** The same, one key at a time, which is slower. */
export async function* readKeys(
  ...request: Parameters<typeof readPages>
): AsyncGenerator<StoredKeyValue, void> {
  for await (const page of readPages(...request)) yield* page;
}

/**
 * Reads keys a page at a time. etcd counts up to the end of a range for each of its pages, so in a large keyspace a
 * range ends where the names of the keys change: otherwise reading takes quadratic time. `read` returns undefined for a
 * page that is too large.
 */
export async function* inPages(
  prefix: Buffer,
  read: (page: Page) => Promise<Pick<Answer, 'kvs' | 'more' | 'count'> | undefined>,
): AsyncGenerator<Answer['kvs'], void> {
  const last = endOf(prefix);
  let from = prefix.length === 0 ? zero : prefix;
  let within = prefix;
  let limit = firstKeys;
  let taken: Answer['kvs'] = [];
  for (;;) {
    const end = endOf(within);
    // The member prepares this page while the caller works on the last one, or gives up.
    const reading = read({ from, end, limit });
    reading.catch(() => undefined); // thrown below
    if (taken.length > 0) {
      await requestSent();
      yield taken;
    }
    const page = await reading;
    taken = page?.kvs ?? [];
    if (page === undefined) {
      limit = Math.ceil(limit / mostGrowth);
      continue;
    }
    const { kvs, more, count } = page;
    const [begin, newest] = [kvs[0]?.key, kvs.at(-1)?.key];
    if (more && begin && newest) {
      from = Buffer.concat([newest, zero]);
      if (count > quicklyCounted) within = from.subarray(0, sharedBytes(begin, newest) + 1);
    } else if (end.equals(last)) return yield kvs;
    else {
      from = end;
      within = kvs.length < limit / mostGrowth ? end.subarray(0, -1) : end;
    }
    limit = limitAfter(kvs, limit);
  }
}

/** The first key after all keys with this prefix; `\0` if there is none. */
export function endOf(prefix: Buffer): Buffer {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return zero;
  const end = Buffer.from(prefix.subarray(0, last + 1));
  end[last] = (end[last] ?? 0) + 1;
  return end;
}

/** Counts the keys below `prefix` at `revision`, or at the newest one. Throws `EtcdError`. */
export async function countKeys(
  client: EtcdClient,
  revision = 0,
  prefix: Buffer = none,
): Promise<{ readonly keys: number; readonly revision: number; readonly clusterId: string }> {
  const from = prefix.length === 0 ? zero : prefix;
  const { count, header } = await range(client, { from, end: endOf(prefix), revision, limit: 1 });
  return {
    keys: Number(count),
    revision: Number(header?.revision ?? 0n),
    clusterId: toHex(header?.clusterId),
  };
}

function sharedBytes(a: Uint8Array, b: Uint8Array): number {
  const differs = a.findIndex((byte, index) => byte !== b[index]);
  return differs < 0 ? a.length : differs;
}

/** Keeps pages near `pageBytes`. */
function limitAfter(kvs: Answer['kvs'], limit: number): number {
  if (kvs.length === 0) return limit;
  const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  const fitting = Math.round((kvs.length * pageBytes) / bytes);
  return Math.max(1, Math.min(fitting, mostGrowth * limit, mostKeys));
}

interface Page {
  readonly from: Uint8Array;
  readonly end: Uint8Array;
  readonly limit: number;
}

async function range(
  client: EtcdClient,
  { from, end, revision, limit }: Page & { readonly revision: number },
): Promise<Answer> {
  const request = { key: from, rangeEnd: end, revision: BigInt(revision), limit: BigInt(limit) };
  // A single value may have any size.
  const mostBytes = limit > 1 ? mostPageBytes : undefined;
  const message = await undecodedRpc(client, KV.method.range, request, pageWithinMs, mostBytes);
  const whole = spanOf(message);
  const kvs: StoredKeyValue[] = [];
  const rest: Buffer[] = [];
  for (const field of fieldsOf(message)) {
    if (field.number === RangeResponseSchema.field.kvs.number)
      kvs.push(sentKeyValue(spanAt(whole, field.from, field.to)));
    else rest.push(message.subarray(field.begin, field.to));
  }
  return { ...fromBinary(RangeResponseSchema, Buffer.concat(rest)), kvs };
}
