import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

async function withoutEnd(command: string, pid: number | undefined, silentMs = 0) {
  using folder = temporaryFolder();
  const journal = join(folder.path, 'journal.jsonl');
  writeFileSync(journal, `${JSON.stringify({ ...runOf({}).events[0], pid })}\n`);
  const written = new Date(Date.now() - silentMs);
  utimesSync(journal, written, written);
  return { ...(await drillHere([command, folder.path])), files: readdirSync(folder.path) };
}

test('`report` writes no result for a run that is still going', async () => {
  const { exitCode, stderr, files } = await withoutEnd('report', process.ppid);
  expect(stderr).toContain('is still running');
  expect({ exitCode, files }).toEqual({ exitCode: 2, files: ['journal.jsonl'] });
});

test('`check` does not call it killed', async () => {
  const { exitCode, stdout } = await withoutEnd('check', process.ppid);
  expect(stdout).toContain('The run has not ended yet');
  expect(exitCode).toBe(2);
});

test.each([
  ['its process is gone', spawnSync('true').pid, 0],
  ['its process id was reused later', process.ppid, 600_000],
  ['`report` itself has its process id', process.pid, 0],
  ['an older drill recorded it', undefined, 0],
])('a run without an end died if %s', async (_, pid, silentMs) => {
  expect((await withoutEnd('report', pid, silentMs)).stdout).toContain('DIED');
});

test('`report` fails if it cannot write a report', async () => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'journal.jsonl'), `${JSON.stringify(runOf({}).events[0])}\n`);
  mkdirSync(join(folder.path, 'run.json'));
  const { exitCode, stdout } = await drillHere(['report', folder.path]);
  expect(stdout).toContain('the json reporter failed: EISDIR');
  expect(exitCode).toBe(3);
});
