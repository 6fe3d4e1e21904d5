import { compare, lengthOf, type Span, spanOf, viewOf } from '../../lib/span.ts';

const slotBits = 12;
const longestKept = 256;
/** By a hash of their bytes. A text replaces the one in its slot. */
const kept = Array.from<{ span: Span; text: string } | undefined>({ length: 1 << slotBits });

/** Decodes UTF-8 that many keys share, such as a prefix. Finding a string again is much faster than making it. */
export function recurringText(span: Span): string {
  const slot = hashOf(span) >>> (32 - slotBits);
  const known = kept[slot];
  if (known !== undefined && compare(known.span, span) === 0) return known.text;
  const bytes = viewOf(span);
  const text = bytes.toString();
  // A copy, so that the page is not kept.
  if (lengthOf(span) <= longestKept) kept[slot] = { span: spanOf(Buffer.from(bytes)), text };
  return text;
}

function hashOf({ bytes, words, start, end }: Span): number {
  let hash = 0;
  let at = start;
  for (; at + 4 <= end; at += 4) hash = Math.imul(hash ^ words.getInt32(at), 0x9e3779b1);
  for (; at < end; at += 1) hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x9e3779b1);
  return hash;
}
