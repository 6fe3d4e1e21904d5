import { expect, test } from 'vitest';
import type { StoredKeyValue as KeyValue } from '../../src/etcd/key-value.ts';
import { endOf, inPages } from '../../src/etcd/read-keys.ts';

const zero = Buffer.of(0);

/** Reads keys as etcd serves them, and counts how many etcd has to count. */
async function read(keys: readonly Buffer[], prefix = Buffer.alloc(0)) {
  let counted = 0;
  let pages = 0;
  /** The index of the first key from `key` on. */
  const place = (key: Buffer): number => {
    let [low, high] = [0, keys.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (key.compare(keys[middle] ?? zero) > 0) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const answers = inPages(prefix, ({ from, end, limit }) => {
    const first = place(Buffer.from(from));
    const count = (zero.equals(end) ? keys.length : place(Buffer.from(end))) - first;
    counted += count;
    pages += 1;
    const kvs = keys
      .slice(first, first + Math.min(count, limit))
      .map((key) => ({ key, value: zero }) as unknown as KeyValue);
    return Promise.resolve({ kvs, count: BigInt(count), more: kvs.length < count });
  });
  const found: Uint8Array[] = [];
  for await (const kvs of answers) for (const { key } of kvs) found.push(key);
  return { found, counted, pages };
}

const named = (length: number, name: (index: number) => string): Buffer[] =>
  Array.from({ length }, (_, index) => name(index))
    .toSorted()
    .map((each) => Buffer.from(each, 'latin1'));

const many = 500_000;
const scattered = (index: number): string => ((index * 2_654_435_761) % 2 ** 32).toString(36);

test.each([
  ['random names in a few folders', named(many, (index) => `/r/${index % 7}/${scattered(index)}`)],
  [
    'one folder among many small ones',
    named(many, (index) => `/${index < 300 ? String.fromCodePoint(index % 256) : 'k'}/${index}`),
  ],
])('reads %s in time that grows with their number', async (_what, keys) => {
  const { found, counted, pages } = await read(keys);
  expect(found.length).toBe(keys.length);
  expect(found.every((key, index) => key === keys[index])).toBe(true);
  // With pages of a single range, etcd would count every key 14 times, and twice as often for twice as many.
  expect(counted / keys.length).toBeLessThan(8);
  expect(pages).toBeLessThan(200);
});

test('reads a page that is too large again with fewer keys', async () => {
  const limits: number[] = [];
  const keys = inPages(zero, ({ limit }) => {
    limits.push(limit);
    const kvs = [{ key: zero, value: zero }] as unknown as KeyValue[];
    return Promise.resolve(limit > 7 ? undefined : { kvs, more: false, count: 1n });
  });
  for await (const [kv] of keys) expect(kv?.key).toBe(zero);
  expect(limits).toEqual([100, 25, 7]);
});

test('reads only what has the prefix, whatever its bytes', async () => {
  const names = [
    '/',
    '/a',
    '/a/',
    '/a/\0',
    '/a/b',
    '/a/\xFF',
    '/a/\xFF\xFF',
    '/a0',
    '\xFF',
    '\xFF\xFF',
  ];
  const keys = named(names.length, (index) => names[index] ?? '');
  for (const prefix of ['', '/a/', '\xFF', '/a/\xFF', 'none']) {
    const { found } = await read(keys, Buffer.from(prefix, 'latin1'));
    const texts = found.map((key) => Buffer.from(key).toString('latin1'));
    expect(texts, prefix).toEqual(
      keys.map((key) => key.toString('latin1')).filter((name) => name.startsWith(prefix)),
    );
  }
  expect(endOf(Buffer.of(0x61, 0xff))).toEqual(Buffer.from('b'));
});
