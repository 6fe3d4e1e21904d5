import { lengthOf, type Span, spanAt, spanOf, viewOf } from '../lib/span.ts';

/** etcd's `mvccpb.KeyValue`, decoded by hand, because the generated decoder is three times slower. */
export interface StoredKeyValue<Bytes = Buffer> {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** 0 for none. */
  readonly lease: bigint;
}

/** Returns `undefined` for an invalid message. Key and value are parts of it. */
export function decodeKeyValue(message: Span): StoredKeyValue<Span> | undefined {
  const { bytes, start, end } = message;
  const kv = { key: none, value: none, createRevision: 0, modRevision: 0, version: 0, lease: 0n };
  for (let at = start; at < end;) {
    const tag = bytes[at++] ?? 0;
    if (tag >= 0x80) return undefined; // No field has such a number.
    const field = tag >> 3;
    const type = tag & 7;
    if (type !== varintType && type !== lengthDelimited) return undefined;
    if (field === 0 || (wireTypes[field] ?? type) !== type) return undefined;
    const number = varint(bytes, at);
    if (number === undefined) return undefined;
    const next = type === varintType ? number.next : number.next + number.value;
    if (next > end) return undefined;
    if (field === 1) kv.key = spanAt(message, number.next, next);
    else if (field === 2) kv.createRevision = number.value;
    else if (field === 3) kv.modRevision = number.value;
    else if (field === 4) kv.version = number.value;
    else if (field === 5) kv.value = spanAt(message, number.next, next);
    else if (field === 6) kv.lease = bigVarint(bytes.subarray(at, next));
    at = next;
  }
  return lengthOf(kv.key) === 0 && end > start ? undefined : kv;
}

export const withViews = (kv: StoredKeyValue<Span>): StoredKeyValue => ({
  key: viewOf(kv.key),
  value: viewOf(kv.value),
  createRevision: kv.createRevision,
  modRevision: kv.modRevision,
  version: kv.version,
  lease: kv.lease,
});

/** Decodes a part of an answer. Key and value are views of it. */
export function sentKeyValue(message: Span): StoredKeyValue {
  const kv = decodeKeyValue(message);
  if (kv === undefined) throw new Error('etcd sent a key that cannot be decoded');
  return withViews(kv);
}

const none = spanOf(Buffer.alloc(0));
const varintType = 0;
const lengthDelimited = 2;
/** By the number of the field. */
const wireTypes = [undefined, 2, 0, 0, 0, 2, 0];
const longestVarint = 10;

/** Exact up to 2^53, which no revision reaches. */
export function varint(bytes: Buffer, start: number): { value: number; next: number } | undefined {
  let value = 0;
  let scale = 1;
  for (let at = start; at < start + longestVarint; at += 1) {
    const byte = bytes[at];
    if (byte === undefined) return undefined;
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) return { value, next: at + 1 };
    scale *= 128;
  }
  return undefined;
}

/** Lease ids use all 63 bits. */
export const bigVarint = (bytes: Buffer): bigint =>
  bytes.reduceRight((value, byte) => (value << 7n) | BigInt(byte & 0x7f), 0n);
