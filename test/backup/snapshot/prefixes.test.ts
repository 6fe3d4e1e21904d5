import { expect, test } from 'vitest';
import { prefixCounter } from '../../../src/backup/snapshot/prefixes.ts';
import { spanOf } from '../../../src/lib/span.ts';

const keysLike = (length: number, name: (index: number) => string): string[] =>
  Array.from({ length }, (_, index) => name(index));

function counted(keys: readonly string[], only?: readonly string[]) {
  const counter = prefixCounter(3, only);
  for (const key of keys) counter.add(spanOf(Buffer.from(key)), 2);
  return counter.counts();
}

test('names only prefixes that many keys share, because a rare one may be a secret', () => {
  expect(
    counted([
      ...keysLike(60, (index) => `/sessions/token${index}/user`),
      ...keysLike(50, (index) => `/registry/pods/p${index}`),
      ...keysLike(49, (index) => `/registry/rare/r${index}`),
      'token/user',
    ]),
  ).toEqual({
    rows: [
      { prefix: '/sessions/', keys: 60, bytes: 120 },
      { prefix: '/registry/pods/', keys: 50, bytes: 100 },
      { prefix: '/registry/', keys: 49, bytes: 98 },
    ],
    others: { keys: 1, bytes: 2 },
  });
});

test('counts the same keys alike in another order, also if there are too many prefixes to list', () => {
  const keys = [
    ...keysLike(5000, (index) => `/sessions/token${index}/user`),
    ...keysLike(2500, (index) => `/shop${index % 50}/orders/${index}`),
  ];
  const inFile = counted(keys);
  expect(inFile.rows).toHaveLength(40);
  expect(inFile.rows[0]).toEqual({ prefix: '/sessions/', keys: 5000, bytes: 10_000 });
  const listed = inFile.rows.map(({ prefix }) => prefix);
  expect(counted(keys.toReversed(), listed)).toEqual(inFile);
});
