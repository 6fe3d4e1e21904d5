import { expect, test } from 'vitest';
import { agoMs, findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

test.for<Case>([
  ['data in volumes', {}, 'passed'],
  ['data in no volume', { m2: { machine: { hasNoVolume: true } } }, 'failure no-volume m2'],
  [
    'lost files',
    { m2: { machine: { lost: 'its data is on a tmpfs' } } },
    'failure would-not-return m2',
  ],
  ['a deleted spare log', { m2: { machine: { lacksSpareLog: true } } }, 'warning no-spare-log m2'],
  ['a doubt', { m2: { machine: { doubt: 'a mount is gone' } } }, 'unseen restart'],
  ['an image without a shell', { m2: { machine: { hidesFiles: true } } }, 'unseen hidden-files'],
  ['an edited unit', { m2: { machine: { unitChangedAtMs: agoMs(0) } } }, 'unseen unit-files'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('data-files', changes)).toEqual(expected);
});

test('says what loses the data', () => {
  expect(findingOf('data-files', { m2: { machine: { hasNoVolume: true } } })).toMatchObject({
    why: 'the data of m2 is in no named volume, so it is lost when its container is replaced',
  });
});
