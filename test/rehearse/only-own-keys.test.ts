import { expect, test } from 'vitest';
import { hasOnlyOwnKeys } from '../../src/rehearse/only-own-keys.ts';
import { prefixCounter } from '../../src/backup/snapshot/prefixes.ts';
import { spanOf } from '../../src/lib/span.ts';

const many = Array.from({ length: 40 }, (_, run) => `drill/${run}/key`);

test.for([
  ['only keys of drill', ['drill/lock', 'drill/day/beat'], true],
  ['one other key', ['drill/lock', 'drills'], false],
  ['another key beyond the listed prefixes', [...many, 'shop/order'], false],
  ['no keys', [], false],
] as const)('a backup with %s', ([, keys, isOnlyOwn]) => {
  const counter = prefixCounter(2);
  for (const key of keys) counter.add(spanOf(Buffer.from(key)), 1);
  expect(hasOnlyOwnKeys(counter.counts())).toBe(isOnlyOwn);
});
