import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const using = (share: number, inUse = share) => ({
  status: { dbSizeBytes: share * 2 ** 31, inUseBytes: inUse * 2 ** 31 },
});
const hidden = { status: { quotaBytes: undefined }, machine: { unseen: 'no `--on`' } };

test.for<Case>([
  ['room', {}, 'passed'],
  ['85%', { m2: using(0.85) }, 'warning almost-full m2'],
  ['95%', { m2: using(0.95) }, 'failure almost-full m2'],
  ['95%, but mostly free pages', { m2: using(0.95, 0.1) }, 'warning almost-full m2'],
  ['no quota', { all: { status: { quotaBytes: -1, dbSizeBytes: 2 ** 40 } } }, 'passed'],
  ['one unknown quota', { m2: hidden }, 'unseen quota'],
  ['no known quota', { all: hidden }, 'unseen hidden-quota'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('space', changes)).toEqual(expected);
});

test('names the prefix that fills it', () => {
  expect(
    findingOf('space', {
      all: using(0.95),
      prefixes: [{ prefix: '/jobs/', keys: 250, bytes: 0.9 * 2 ** 31 }],
    }),
  ).toMatchObject({
    why: 'the database of m1 uses 95% of its quota of 2 GiB (most of it is below /jobs/ if all 250 keys there are as large as the first 10): nobody can write once it is full',
    remedy: expect.stringMatching(/\. A sample of keys suggests/),
  });
});

test('raises the one small quota', () => {
  expect(findingOf('space', { m2: { status: { quotaBytes: 1100 } } })).toMatchObject({
    remedy: expect.stringContaining('restart m2 with `--quota-backend-bytes=2147483648`'),
  });
});
