import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const leaking = {
  m2: { watchGrowth: { gained: 2000, leastPerSecond: 49, memoryGrownBytes: 2 ** 23 } },
};

test.for<Case>([
  ['a steady number', {}, 'passed'],
  ['many at once', { m2: { watchGrowth: { gained: 2000 } } }, 'passed'],
  ['more all the time', leaking, 'failure leak m2'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('leaked-watches', changes)).toEqual(expected);
});

test('names the growth of watches and of memory', () => {
  expect(findingOf('leaked-watches', leaking)).toMatchObject({
    why: 'm2 gains watches steadily: 2,000 more in 40 s, while its memory grew by 8 MiB. At this rate it runs out of memory',
  });
});
