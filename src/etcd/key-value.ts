/** etcd's `mvccpb.KeyValue`, decoded by hand, because the generated decoder is three times slower. */
export interface StoredKeyValue {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** 0 for none. */
  readonly lease: bigint;
}

/** Returns `undefined` for an invalid message. Key and value are views of `bytes`. */
export function decodeKeyValue(bytes: Buffer): StoredKeyValue | undefined {
  let key: Buffer = none;
  let value: Buffer = none;
  let lease = 0n;
  const numbers = [0, 0, 0, 0, 0];
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at++] ?? 0;
    if (tag >= 0x80) return undefined; // No field has such a number.
    const field = tag >> 3;
    if (field === 0 || (wireTypes[field] ?? tag & 7) !== (tag & 7)) return undefined;
    if ((tag & 7) === lengthDelimited) {
      const length = varint(bytes, at);
      if (length === undefined || length.next + length.value > bytes.length) return undefined;
      const content = bytes.subarray(length.next, length.next + length.value);
      if (field === 1) key = content;
      else if (field === 5) value = content;
      at = length.next + length.value;
    } else if ((tag & 7) === varintType) {
      const number = varint(bytes, at);
      if (number === undefined) return undefined;
      if (field === 6) lease = bigVarint(bytes.subarray(at, number.next));
      else numbers[field] = number.value;
      at = number.next;
    } else return undefined;
  }
  if (key.length === 0 && bytes.length > 0) return undefined;
  const [, , createRevision = 0, modRevision = 0, version = 0] = numbers;
  return { key, value, createRevision, modRevision, version, lease };
}

/** The same for a part of an answer. */
export function sentKeyValue(bytes: Buffer): StoredKeyValue {
  const kv = decodeKeyValue(bytes);
  if (kv === undefined) throw new Error('etcd sent a key that cannot be decoded');
  return kv;
}

const none = Buffer.alloc(0);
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
