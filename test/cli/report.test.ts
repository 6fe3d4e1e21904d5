import { existsSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const saved = join(
  import.meta.dirname,
  '../released/0.2/results/steady-state-20261220-165521-e4ad',
);

test.each([
  ['missing', (path: string) => rmSync(path)],
  ['cut', (path: string) => truncateSync(path, statSync(path).size >> 1)],
])('`report` keeps the reports of a finished run whose history is %s', async (_, damage) => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  for (const name of ['journal.jsonl', 'history.bin'])
    written(folder.path, gunzipSync(readFileSync(join(saved, `${name}.gz`))), name);
  const reports = () => ['run.json', 'report.html'].map((name) => readFileSync(at(name), 'utf8'));
  await drillHere(['report', folder.path]);
  const before = reports();
  damage(at('history.bin'));
  rmSync(at('junit.xml'));
  const { exitCode, stderr } = await drillHere(['report', folder.path]);
  expect(reports()).toEqual(before);
  expect(stderr).toContain('Kept report.html and run.json');
  expect(existsSync(at('junit.xml'))).toBe(true);
  expect(exitCode).toBe(0);
});

test('`report` does not replace a result with a journal that lacks its end', async () => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  for (const name of ['journal.jsonl', 'history.bin'])
    written(folder.path, gunzipSync(readFileSync(join(saved, `${name}.gz`))), name);
  await drillHere(['report', folder.path]);
  const before = readFileSync(at('run.json'), 'utf8');
  truncateSync(at('journal.jsonl'), statSync(at('journal.jsonl')).size >> 1);
  expect((await drillHere(['report', folder.path])).stderr).toContain('lacks its end');
  expect(readFileSync(at('run.json'), 'utf8')).toBe(before);
  rmSync(at('run.json'));
  for (let times = 0; times < 2; times += 1)
    expect((await drillHere(['report', folder.path])).exitCode).toBe(2);
});
