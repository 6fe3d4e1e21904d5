import { bigVarint, varint } from '../../../etcd/key-value.ts';

/** A bigint only above 2^53. */
type Value = number | bigint | Uint8Array;

/** The fields of a protobuf message, in order. The messages of the log have only integers and bytes. */
export type Message = readonly (readonly [field: number, value: Value])[];

/** Returns `undefined` for anything else. Bytes are views: generated decoders are too slow for millions of entries. */
export function decode(bytes: Buffer): Message | undefined {
  const message: [number, Value][] = [];
  for (let at = 0; at < bytes.length;) {
    const tag = varint(bytes, at);
    const number = tag && varint(bytes, tag.next);
    if (!tag || !number || tag.value < 8) return undefined;
    const [field, type] = [tag.value >>> 3, tag.value & 7];
    at = number.next;
    if (type === varintType) {
      const isExact = Number.isSafeInteger(number.value);
      message.push([field, isExact ? number.value : bigVarint(bytes.subarray(tag.next, at))]);
    } else if (type === bytesType && at + number.value <= bytes.length) {
      message.push([field, bytes.subarray(at, at + number.value)]);
      at += number.value;
    } else return undefined;
  }
  return message;
}

const varintType = 0;
const bytesType = 2;

/** The writer of the library takes a third of the time of a replay, because it allocates for every message. */
export function encode(message: Message): Uint8Array {
  let room = 0;
  for (const [, value] of message)
    room += mostHeadBytes + (typeof value === 'object' ? value.length : 0);
  const bytes = Buffer.allocUnsafe(room);
  let at = 0;
  for (const [field, value] of message) {
    const isBytes = typeof value === 'object';
    at = putVarint(bytes, at, 8 * field + (isBytes ? bytesType : varintType));
    at = putVarint(bytes, at, isBytes ? value.length : value);
    if (!isBytes) continue;
    bytes.set(value, at);
    at += value.length;
  }
  return bytes.subarray(0, at);
}

/** A tag, and a number or a length. */
const mostHeadBytes = 15;

/** Returns where it ends. */
function putVarint(bytes: Buffer, start: number, value: number | bigint): number {
  let [at, rest] = [start, value];
  while (rest >= 128) {
    bytes[at++] = 0x80 | (typeof rest === 'bigint' ? Number(rest % 128n) : rest % 128);
    rest = typeof rest === 'bigint' ? rest / 128n : Math.floor(rest / 128);
  }
  bytes[at] = Number(rest);
  return at + 1;
}

/** A message with the fields 1, 2, 3 and so on. */
export const numbered = (...values: readonly Value[]): Message =>
  values.map((value, at) => [at + 1, value]);

const valueAt = (message: Message, field: number): Value | undefined =>
  message.find((each) => each[0] === field)?.[1];

/** 0 if the field is absent, and NaN if it is no index, term or other small number. */
export function numberAt(message: Message, field: number): number {
  const value = valueAt(message, field) ?? 0;
  return typeof value === 'number' ? value : Number.NaN;
}

export function bytesAt(message: Message, field: number): Buffer {
  const value = valueAt(message, field);
  return Buffer.isBuffer(value) ? value : empty;
}

const empty = Buffer.alloc(0);

export const messageAt = (message: Message, field: number): Message =>
  decode(bytesAt(message, field)) ?? [];

/** The ids of members and clusters in a field, in hexadecimal. */
export const idsAt = (message: Message, field: number): string[] =>
  message.flatMap(([number, value]) =>
    number === field && typeof value !== 'object' ? value.toString(16) : [],
  );
