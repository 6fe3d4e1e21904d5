import { expect, test } from 'vitest';
import {
  fingerprint,
  fingerprintOfName,
  FingerprintSum,
} from '../../../src/backup/snapshot/fingerprints.ts';
import { spanAt, spanOf } from '../../../src/lib/span.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

test('every bit of a value changes about half of the bits of its fingerprint', () => {
  const value = Buffer.alloc(70);
  const before = fingerprint(bytes('k'), value);
  for (let bit = 0; bit < 8 * value.length; bit += 1) {
    const flipped = Buffer.from(value).fill(1 << (bit % 8), bit >> 3, (bit >> 3) + 1);
    const changed = fingerprint(bytes('k'), flipped)
      .map((word, at) => ((word ^ before[at]!) >>> 0).toString(2).replaceAll('0', ''))
      .join('');
    expect(Math.abs(changed.length - 64), `bit ${bit}`).toBeLessThan(42);
  }
});

test('tells apart where the parts end, and does not depend on what was hashed before', () => {
  const all = () =>
    [
      fingerprint(bytes('ab')),
      fingerprint(bytes('ab\0')),
      fingerprint(bytes('a'), bytes('b')),
      fingerprint(bytes('a'), bytes('b'), [0]),
      fingerprint(bytes('a'), bytes('b'), [2 ** 40]),
    ].map(String);
  const first = all();
  expect(new Set(first).size).toBe(first.length);
  fingerprint(Buffer.alloc(100, 0xff));
  expect(all()).toEqual(first);
  const large = Buffer.alloc(1 << 20, 1);
  expect(fingerprint(large)).not.toEqual(fingerprint(large.fill(2, large.length - 1)));
});

test('the fingerprint of a name depends on each of its bytes, and on none around it', () => {
  const between = (around: string) => (name: string) =>
    String(
      fingerprintOfName(
        spanAt(spanOf(bytes(around + name + around)), around.length, around.length + name.length),
      ),
    );
  const names = Array.from({ length: 30 }, (_, length) => 'a'.repeat(length)).flatMap((name) => [
    name,
    ...Array.from(name, (_, at) => `${name.slice(0, at)}b${name.slice(at + 1)}`),
  ]);
  const alone = names.map(between(''));
  expect(new Set(alone).size).toBe(names.length);
  expect(names.toReversed().map(between('xyz')).toReversed()).toEqual(alone);
});

test('sums are equal for the same pairs in any order, but not if two keys swap their values', () => {
  const sumOf = (...pairs: string[]): FingerprintSum => {
    const sum = new FingerprintSum();
    for (const [key = '', value = ''] of pairs) sum.add(fingerprint(bytes(key), bytes(value)));
    return sum;
  };
  expect(sumOf('a1', 'b2').equals(sumOf('b2', 'a1'))).toBe(true);
  expect(sumOf('a1', 'b2').equals(sumOf('a2', 'b1'))).toBe(false);
});
