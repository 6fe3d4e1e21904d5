import { randomInt } from 'node:crypto';
import type { Span } from '../../lib/span.ts';

/** 128 bits: with 10^6 keys, two collide once in 10^25. Comparable only within one process. */
export type Fingerprint = readonly [number, number, number, number];

/**
 * Hashes a name, a value and some numbers with the rounds of MurmurHash3 (x86, 128 bits). It is five times as fast as
 * SHA-256, and has to tell data apart, not to keep secrets.
 */
export function fingerprint(
  key: Uint8Array,
  value: Uint8Array = noBytes,
  numbers: readonly number[] = noNumbers,
): Fingerprint {
  const keyAt = headBytes + 8 * numbers.length;
  const length = prepare(keyAt, key.length, value.length);
  const { bytes, ints, floats } = scratch;
  for (let index = 0; index < numbers.length; index += 1) floats[index + 1] = numbers[index] ?? 0;
  bytes.set(key, keyAt);
  if (value.length > 0) bytes.set(value, keyAt + key.length);
  return hashOf(ints, length);
}

/** For a name alone, without a view of it. Comparable only with its own kind. */
export function fingerprintOfName({
  bytes: source,
  words: sourceWords,
  start,
  end,
}: Span): Fingerprint {
  const length = prepare(headBytes, end - start, 0);
  const { bytes, ints } = scratch;
  let at = start;
  for (let word = headBytes / 4; at + 4 <= end; at += 4, word += 1)
    ints[word] = sourceWords.getInt32(at, true);
  for (; at < end; at += 1) bytes[headBytes + at - start] = source[at] ?? 0;
  return hashOf(ints, length);
}

/** Makes room in `scratch`, and writes both lengths and the padding. Returns the number of words to hash. */
function prepare(keyAt: number, keyBytes: number, valueBytes: number): number {
  const padded = Math.ceil((keyAt + keyBytes + valueBytes) / blockBytes) * blockBytes;
  if (padded > scratch.bytes.length) scratch = scratchOf(2 * padded);
  const { ints } = scratch;
  const length = padded / 4;
  for (let at = length - blockBytes / 4; at < length; at += 1) ints[at] = 0;
  ints[0] = keyBytes;
  ints[1] = valueBytes;
  return length;
}

const noBytes = new Uint8Array();
const noNumbers: readonly number[] = [];
const headBytes = 8;
const blockBytes = 16;

/** The parts are copied together, because words can be read quickly only where they are aligned. */
function scratchOf(sizeBytes: number) {
  const memory = new ArrayBuffer(sizeBytes);
  return {
    bytes: new Uint8Array(memory),
    ints: new Int32Array(memory),
    floats: new Float64Array(memory),
  };
}

let scratch = scratchOf(1 << 16);

/** A random seed, mixed into every word, so that colliding keys cannot be crafted. */
const secret = randomInt(2 ** 30);
const { imul } = Math;
const [c1, c2, c3, c4] = [0x239b961b, 0xab0e9789 | 0, 0x38b34ae5, 0xa1e38b93 | 0];

function hashOf(ints: Int32Array, length: number): Fingerprint {
  let a = secret;
  let b = secret;
  let c = secret;
  let d = secret;
  for (let at = 0; at < length; at += 4) {
    a ^= imul(rotated(imul((ints[at] ?? 0) ^ secret, c1), 15), c2);
    a = (imul(rotated(a, 19) + b, 5) + 0x561ccd1b) | 0;
    b ^= imul(rotated(imul((ints[at + 1] ?? 0) ^ secret, c2), 16), c3);
    b = (imul(rotated(b, 17) + c, 5) + 0x0bcaa747) | 0;
    c ^= imul(rotated(imul((ints[at + 2] ?? 0) ^ secret, c3), 17), c4);
    c = (imul(rotated(c, 15) + d, 5) + 0x96cd1c35) | 0;
    d ^= imul(rotated(imul((ints[at + 3] ?? 0) ^ secret, c4), 18), c1);
    d = (imul(rotated(d, 13) + a, 5) + 0x32ac3b17) | 0;
  }
  a = (a + b + c + d) | 0;
  b = spread(b + a);
  c = spread(c + a);
  d = spread(d + a);
  a = (spread(a) + b + c + d) | 0;
  return [a, (b + a) | 0, (c + a) | 0, (d + a) | 0];
}

const rotated = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits));

/** Lets every bit of a word change every other. */
function spread(word: number): number {
  const first = imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}

/** The same for the same fingerprints in any order, so that two large sets can be compared without holding either. */
export class FingerprintSum {
  #count = 0;
  readonly #words = new Int32Array(words);

  get count(): number {
    return this.#count;
  }

  add(print: Fingerprint): void {
    this.#count += 1;
    for (let at = 0; at < words; at += 1)
      this.#words[at] = (this.#words[at] ?? 0) + (print[at] ?? 0);
  }

  equals(other: FingerprintSum): boolean {
    return (
      this.#count === other.#count && this.#words.every((word, at) => word === other.#words[at])
    );
  }
}

/** A compact set: it needs 23 to 46 bytes per fingerprint. */
export class FingerprintSet {
  #size = 0;
  #slots = new Int32Array(firstSlots * words);

  has(print: Fingerprint): boolean {
    return this.#slots[place(this.#slots, print[0] | used, print[1], print[2], print[3])] !== 0;
  }

  /** Returns false if it is in the set already. */
  add(print: Fingerprint): boolean {
    if (!insert(this.#slots, print[0] | used, print[1], print[2], print[3])) return false;
    this.#size += 1;
    if (this.#size * words > this.#slots.length * fullest) this.#grow();
    return true;
  }

  #grow(): void {
    const grown = new Int32Array(this.#slots.length * 2);
    const slots = this.#slots;
    for (let at = 0; at < slots.length; at += words) {
      const a = slots[at] ?? 0;
      if (a !== 0) insert(grown, a, slots[at + 1] ?? 0, slots[at + 2] ?? 0, slots[at + 3] ?? 0);
    }
    this.#slots = grown;
  }
}

const words = 4;
const firstSlots = 1024;
const fullest = 0.7;
/** Set in the first word, which is 0 in an empty slot. */
const used = 1;

function insert(slots: Int32Array, a: number, b: number, c: number, d: number): boolean {
  const at = place(slots, a, b, c, d);
  if (slots[at] !== 0) return false;
  slots[at] = a;
  slots[at + 1] = b;
  slots[at + 2] = c;
  slots[at + 3] = d;
  return true;
}

/** Finds its slot, or the free one for it, by linear probing. */
function place(slots: Int32Array, a: number, b: number, c: number, d: number): number {
  const last = slots.length - words;
  for (let at = (b * words) & last; ; at = (at + words) & last) {
    if (slots[at] === 0) return at;
    if (slots[at] === a && slots[at + 1] === b && slots[at + 2] === c && slots[at + 3] === d)
      return at;
  }
}
