import type { Span } from '../../lib/span.ts';

const slots = 4096;
const longestKept = 256;
/** By a hash of their bytes. A text replaces the one in its slot. */
const kept = Array.from({ length: slots }, () => '');

/** Decodes UTF-8 that many keys share, such as a prefix. Finding a string again is much faster than making it. */
export function recurringText({ bytes, start, end }: Span): string {
  let hash = 0;
  for (let at = start; at < end; at += 1) hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0;
  const slot = hash & (slots - 1);
  const known = kept[slot] ?? '';
  if (known.length === end - start && isAt(known, bytes, start)) return known;
  const text = bytes.toString('utf8', start, end);
  // `isAt` compares each character with one byte.
  if (text.length === end - start && text.length <= longestKept) kept[slot] = text;
  return text;
}

function isAt(text: string, bytes: Buffer, start: number): boolean {
  for (let at = 0; at < text.length; at += 1)
    if (text.charCodeAt(at) !== bytes[start + at]) return false;
  return true;
}
