import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const ahead = (clockAheadMs: number | undefined) => ({ metrics: { clockAheadMs } });

test.for<Case>([
  ['equal clocks', {}, 'passed'],
  ['all ahead of this machine', { all: ahead(60_000) }, 'passed'],
  ['one ahead', { m2: ahead(60_000) }, 'warning wrong-clock m2'],
  [
    'one like this machine, against a majority',
    { m2: ahead(60_000), m3: ahead(60_000) },
    'warning clocks-differ m1',
  ],
  ['one that answered too slowly', { m2: ahead(undefined) }, 'unseen slow-answer'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('clocks', changes)).toEqual(expected);
});

test('says by how much', () => {
  expect(findingOf('clocks', { m2: ahead(-59_600) })).toMatchObject({
    why: 'the clock of m2 is 60 s behind most members',
  });
});
