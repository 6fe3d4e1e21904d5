import { varint } from './key-value.ts';

/** The place of a field of protobuf. Its content, without tag and length, is between `from` and `to`. */
export interface Field {
  readonly number: number;
  readonly begin: number;
  readonly from: number;
  readonly to: number;
}

/** The fields of a whole message, for answers that are too large for the generated decoder. */
export function fieldsOf(message: Buffer): Field[] {
  const fields: Field[] = [];
  for (let at = 0; at < message.length;) {
    const field = fieldAt(message, at);
    if (field === undefined || field.to > message.length)
      throw new Error('etcd sent a message that is cut off');
    fields.push(field);
    at = field.to;
  }
  return fields;
}

/** Undefined if `bytes` ends before the length of the field is known. etcd sends only varints and fields with a length. */
export function fieldAt(bytes: Buffer, begin: number): Field | undefined {
  const tag = varint(bytes, begin);
  const first = tag && varint(bytes, tag.next);
  if (tag === undefined || first === undefined) return undefined;
  const number = tag.value >> 3;
  return (tag.value & 7) === lengthDelimited
    ? { number, begin, from: first.next, to: first.next + first.value }
    : { number, begin, from: tag.next, to: first.next };
}

const lengthDelimited = 2;
