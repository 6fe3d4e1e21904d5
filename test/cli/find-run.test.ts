import { expect, test } from 'vitest';
import { findRun } from '../../src/cli/find-run.ts';
import type { RunOnEngine } from '../../src/cluster/started/list-runs.ts';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test.for(['list', 'heal --all'])('`fault %s` reads a cluster file of any name', async (words) => {
  using folder = temporaryFolder();
  const file = written(folder.path, 'members: []', 'staging');
  const { stderr } = await drillHere(['fault', ...words.split(' '), '--on', file]);
  expect(stderr).toContain(`${file}:1:10: cluster.members is []`);
});

test('suggests a run only if its name is similar', () => {
  const runs = [{ run: 'up-20261225-1a2b' }, { run: 'kill-20261224-3c4d' }] as RunOnEngine[];
  expect(() => findRun(runs, 'up-20261225')).toThrow('did you mean `up-20261225-1a2b`?');
  expect(() => findRun(runs, 'staging')).toThrow(
    'There is no run `staging`, only up-20261225-1a2b, kill-20261224-3c4d.',
  );
});
