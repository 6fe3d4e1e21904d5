import { expect, test } from 'vitest';
import { findLacking } from '../../src/etcd/compare-unhashed.ts';

/** Each member has the entry in the reads that its pattern marks, over and over. */
function lackingOf(...patterns: readonly string[]) {
  const members = patterns.map((pattern) => ({ pattern, reads: 0 }));
  return findLacking(members, async (member) =>
    member.pattern[member.reads++ % member.pattern.length] === '+' ? ['lease'] : [],
  );
}

test('a member lacks what another one has all the time', async () => {
  expect(await lackingOf('+', '-', '-+++++++')).toEqual([[], ['lease'], []]);
});

test('a lease whose id clients use again and again is no difference', async () => {
  expect(await lackingOf('+-', '-', '+++-')).toEqual([[], [], []]);
});
