/** A part of a buffer. It is several times cheaper to make than a view, which matters for millions of small records. */
export interface Span {
  readonly bytes: Buffer;
  /** The same bytes, to read four at a time. */
  readonly words: DataView;
  readonly start: number;
  readonly end: number;
}

export const spanOf = (bytes: Buffer): Span => ({
  bytes,
  words: new DataView(bytes.buffer, bytes.byteOffset, bytes.length),
  start: 0,
  end: bytes.length,
});

/** Another span of the same buffer. */
export const spanAt = ({ bytes, words }: Span, start: number, end: number): Span => ({
  bytes,
  words,
  start,
  end,
});

export const viewOf = ({ bytes, start, end }: Span): Buffer => bytes.subarray(start, end);

export const lengthOf = ({ start, end }: Span): number => end - start;

// For short spans, these loops are several times as fast as the methods of `Buffer`.

/** Whether it has `part` at the offset `at`. */
export function startsWith({ bytes, start, end }: Span, part: Uint8Array, at = 0): boolean {
  const from = start + at;
  if (at < 0 || from + part.length > end) return false;
  for (let index = 0; index < part.length; index += 1)
    if (bytes[from + index] !== part[index]) return false;
  return true;
}

/** Like `Buffer.compare`, but only the sign counts. */
export function compare(one: Span, other: Span): number {
  const shared = Math.min(lengthOf(one), lengthOf(other));
  let at = 0;
  while (
    at + 4 <= shared &&
    one.words.getInt32(one.start + at) === other.words.getInt32(other.start + at)
  )
    at += 4;
  for (; at < shared; at += 1) {
    const difference = (one.bytes[one.start + at] ?? 0) - (other.bytes[other.start + at] ?? 0);
    if (difference !== 0) return difference;
  }
  return lengthOf(one) - lengthOf(other);
}
