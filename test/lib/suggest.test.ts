import { expect, test } from 'vitest';
import { suggest } from '../../src/lib/suggest.ts';

test.for([
  ['partiton', ['pause', 'partition'], 'partition'],
  ['part', ['pause', 'partition'], 'partition'],
  ['hodl', ['mode', 'hold'], 'hold'],
  ['xml', ['html', 'json'], undefined],
  ['x', [], undefined],
] as const)('for %s, of %j, suggests %s', ([word, candidates, meant]) => {
  expect(suggest(word, candidates)).toBe(meant);
});
