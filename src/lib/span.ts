/** A part of a buffer. It is several times cheaper to make than a view, which matters for millions of small records. */
export interface Span {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

export const spanOf = (bytes: Buffer): Span => ({ bytes, start: 0, end: bytes.length });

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
  for (let at = 0; at < shared; at += 1) {
    const difference = (one.bytes[one.start + at] ?? 0) - (other.bytes[other.start + at] ?? 0);
    if (difference !== 0) return difference;
  }
  return lengthOf(one) - lengthOf(other);
}
