import { expect, test } from 'vitest';
import { onEngine } from '../fixtures/docker/docker.ts';
import { failedChecks, runWithWatchers } from '../fixtures/docker/applications.ts';
import { drill, endingWithReasons } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';

const restore = ['snapshot-restore', '--members', '1', '--set', 'keys=100', '--set', 'after=6s'];

test('a watch that ignores a revision going back fails a plain restore', async () => {
  await using run = await runWithWatchers(...restore, '--set', 'bump=off');
  const { exitCode, stdout } = await run.ended;
  expect(exitCode, endingWithReasons(stdout)).toBe(1);
  expect(failedChecks(run.json())).toEqual(['probe-current']);
  expect(run.json().headline).toMatch(/^config: (one|two) showed an old value/);
  expect(run.read('logs/application.log')).toContain('read revision');
  expect(await onEngine(run.name)).toEqual([]);
  expect((await drill(['check', run.folder])).exitCode).toBe(1);
});

test('the same client passes a restore that raises the revision', { tags: ['long'] }, async () => {
  await using run = await runWithWatchers(...restore);
  const { stdout } = await run.ended;
  expect(passedUnlessStalled(run.json()), endingWithReasons(stdout)).toBe(true);
});
