import { expect, test } from 'vitest';
import { readSavedState } from '../../../src/cli/diagnose/saved-state.ts';
import { diagnose } from '../../../src/diagnosis/diagnose.ts';
import type { Obstacle } from '../../../src/diagnosis/state/repairs.ts';
import { type Case, cluster, findingOf, verdict } from '../../fixtures/cluster-state.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const space: Obstacle = { code: 'space', repairs: ['restore'], message: 'Free some space.' };
const toolbox: Obstacle = {
  code: 'toolbox',
  repairs: ['replace', 'restore'],
  message: 'Build it.',
};
const checked = (member: string, obstacles: Obstacle[], ...unchecked: string[]) => ({
  member,
  obstacles,
  unchecked,
});

test.for<Case>([
  ['no obstacle', { repairs: [checked('m1', [])] }, 'passed'],
  ['an obstacle', { repairs: [checked('m1', []), checked('m2', [space])] }, 'warning space m2'],
  ['a check that could not run', { repairs: [checked('m1', [], 'no shell')] }, 'unseen repairs'],
  [
    'both',
    { repairs: [checked('m1', [toolbox], 'no shell')] },
    'warning toolbox m1',
    'unseen repairs',
  ],
  ['a user without the role root', { lacksRoot: true }, 'warning login'],
  ['no hosts', { repairs: { unseen: 'needs `--on`' } }, 'unseen repairs'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('restorable', changes)).toEqual(expected);
});

test('members with the same obstacle share a finding', () => {
  const repairs = [checked('m1', [toolbox]), checked('m2', [toolbox, space])];
  expect(findingOf('restorable', { repairs })).toEqual({
    rule: 'restorable',
    code: 'toolbox',
    severity: 'warning',
    why: '`replace` and `restore` may fail on m1 and m2',
    remedy: 'Build it',
  });
});

test('a state that was saved without these checks opens, and does not pass', () => {
  using folder = temporaryFolder();
  const saved = JSON.stringify({ ...cluster(), repairs: undefined });
  const state = readSavedState(written(folder.path, saved, 'state.json'));
  expect(diagnose(state, ['restorable'])).toMatchObject({
    passed: [],
    unseen: [{ what: 'whether repairs would work (not in a state of an older drill)' }],
  });
});
