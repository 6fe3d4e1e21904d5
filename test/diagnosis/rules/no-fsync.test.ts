import { expect, test } from 'vitest';
import { verdict, type Case } from '../../fixtures/cluster-state.ts';

const unread = { machine: { unseen: 'no `--on`' } };

test.for<Case>([
  ['members that sync', { all: unread }, 'passed'],
  ['the flag', { m2: { commandLine: ['--unsafe-no-fsync=true'] } }, 'warning no-fsync m2'],
  ['the flag switched off', { m2: { commandLine: ['--unsafe-no-fsync=false'] } }, 'passed'],
  [
    'no syncs, and unread variables',
    { all: { ...unread, activity: { unseen: 'no watch' } } },
    'unseen machine',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('no-fsync', changes)).toEqual(expected);
});
