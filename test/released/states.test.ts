import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readSavedState, saveState } from '../../src/cli/diagnose/saved-state.ts';
import { type Diagnosis, diagnose } from '../../src/diagnosis/diagnose.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

/** `diagnose --save` wrote NAME.json, and `--json` printed NAME.findings.json. */
const unpacked = (name: string): string =>
  gunzipSync(readFileSync(new URL(`${name}.json.gz`, import.meta.url))).toString();

function opened(name: string) {
  using folder = temporaryFolder();
  return readSavedState(written(folder.path, unpacked(name), 'state.json'));
}

const names = globSync('*/states/*.findings.json.gz', { cwd: import.meta.dirname }).map((path) =>
  path.replace('.findings.json.gz', ''),
);

test.for(names)('the state %s has the findings of its release', (name) => {
  // The table of flaws grows, and the forecast is another one.
  const comparable = ({ findings }: Diagnosis) =>
    findings
      .filter(({ rule }) => rule !== 'known-flaws' && rule !== 'growth')
      .map(({ rule, severity, member, why, commands }) => ({
        rule,
        severity,
        member,
        why,
        commands,
      }));
  const released = JSON.parse(unpacked(`${name}.findings`)) as Diagnosis;
  expect(comparable(diagnose(opened(name)))).toEqual(comparable(released));
});

test('a state keeps its values, and a rule that needs more is not checked', () => {
  const { members } = JSON.parse(unpacked('0.3/states/healthy')) as {
    members: Record<string, never>[];
  };
  const state = opened('0.3/states/healthy');
  for (const [at, { status, activity, machine }] of state.members.entries()) {
    expect(members[at]).toMatchObject({
      dbSizeBytes: status.value?.dbSizeBytes,
      activity: { syncs: activity.value?.syncs, grownBytes: activity.value?.grownBytes },
      settings: machine.value?.settings,
    });
  }
  expect(diagnose(state, ['leaked-watches'])).toMatchObject({
    passed: [],
    unseen: [{ code: 'watchGrowth' }],
  });
});

test('a state of format 2 is read whole, and its rules pass as they did', () => {
  const name = '0.4/states/healthy';
  const state = opened(name);
  expect(state).toMatchObject(JSON.parse(unpacked(name)) as object);
  const { passed } = JSON.parse(unpacked(`${name}.findings`)) as Diagnosis;
  expect(rulesOf(diagnose(state).passed)).toEqual(rulesOf(passed));
});

const rulesOf = (passed: Diagnosis['passed']): string[] => passed.map(({ rule }) => rule);

test.for(names)('the state %s is the same after it is saved again', (name) => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'state.json');
  saveState(path, opened(name));
  expect(readSavedState(path)).toEqual(opened(name));
});
