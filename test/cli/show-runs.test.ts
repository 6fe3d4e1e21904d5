import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { listRuns } from '../../src/cli/show/runs.ts';
import { serveReports } from '../../src/cli/show/serve-reports.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('a damaged result is marked, and all others are listed', async () => {
  using folder = temporaryFolder();
  cpSync('reports/sample', join(folder.path, 'whole'), { recursive: true });
  cpSync('reports/sample', join(folder.path, 'wrong'), { recursive: true });
  writeFileSync(join(folder.path, 'wrong', 'run.json'), '{"schema": 1}');
  mkdirSync(join(folder.path, 'merged'));
  writeFileSync(join(folder.path, 'merged', 'matrix.json'), '{"schema": 1');
  const runs = await listRuns(folder.path);
  const found = runs.map(({ name, look, finding }) => [name, look.word, finding]);
  expect(found).toContainEqual(['whole', expect.not.stringMatching('Damaged'), expect.any(String)]);
  expect(found).toContainEqual([
    'wrong',
    'Damaged',
    expect.stringMatching(/Could not read .*run.json/),
  ]);
  expect(found).toContainEqual([
    'merged',
    'Damaged',
    expect.stringMatching(/^Could not read matrix.json: /),
  ]);
});

test('other work goes on while the runs are read', async () => {
  using folder = temporaryFolder();
  for (const name of ['a', 'b']) {
    mkdirSync(join(folder.path, name));
    writeFileSync(join(folder.path, name, 'matrix.json'), '{');
  }
  const listing = listRuns(folder.path);
  expect(await Promise.race([listing, setImmediate('other work')])).toBe('other work');
  expect(await listing).toHaveLength(2);
});

test.for([
  ['held', 'Passed, but had to fail'],
  ['violated', 'Failed as expected'],
] as const)('a control run that is %s is listed as "%s"', async ([outcome, word]) => {
  using folder = temporaryFolder();
  const sample = JSON.parse(readFileSync('reports/sample/run.json', 'utf8'));
  cpSync('reports/sample', join(folder.path, 'control'), { recursive: true });
  const control = {
    ...sample,
    command: `${sample.command} --control`,
    outcome,
    reasons: [],
  };
  writeFileSync(join(folder.path, 'control', 'run.json'), JSON.stringify(control));
  const [run] = await listRuns(folder.path);
  expect(run?.look.word).toBe(word);
});

test('the folder of a single run links to its report, not to the list', async () => {
  const [run] = await listRuns('reports/sample');
  expect(run?.href).toMatch(/^\.\/.*\/reports\/sample\/report\.html$/);
});

test.for([
  ['its process is gone', spawnSync('true').pid, 4, 'Died'],
  ['it checks the history', process.ppid, 60, 'Running'],
  ['another machine, whose clock is ahead, writes it', spawnSync('true').pid, -60, 'Running'],
] as const)('a run without an end, if %s', async ([, pid, silentSeconds, word]) => {
  using folder = temporaryFolder();
  const journal = join(folder.path, 'journal.jsonl');
  writeFileSync(journal, `${JSON.stringify({ ...runOf({}).events[0], pid })}\n`);
  const written = new Date(Date.now() - silentSeconds * 1000);
  utimesSync(journal, written, written);
  expect(await listRuns(folder.path)).toMatchObject([{ look: { word } }]);
  await using server = await serveReports(folder.path, 0);
  const page = await fetch(`${server.url}${folder.path.slice(1)}/report.html`);
  expect(await page.text()).toContain(`<title>${word}: `);
});

test('lists a run once, also without its journal', async () => {
  using folder = temporaryFolder();
  cpSync('reports/sample', join(folder.path, 'whole'), { recursive: true });
  cpSync('reports/sample/run.json', join(folder.path, 'kept', 'run.json'));
  const runs = await listRuns(folder.path);
  expect(runs.map(({ name }) => name).toSorted()).toEqual(['kept', 'whole']);
});

test('a journal with an end wins over a result that says `died`', async () => {
  using folder = temporaryFolder();
  cpSync('reports/sample', folder.path, { recursive: true });
  const sample = JSON.parse(readFileSync('reports/sample/run.json', 'utf8'));
  const [whole] = await listRuns(folder.path);
  writeFileSync(join(folder.path, 'run.json'), JSON.stringify({ ...sample, outcome: 'died' }));
  expect(await listRuns(folder.path)).toMatchObject([{ look: whole?.look }]);
});

test('lists a game day with its own result', async () => {
  using folder = temporaryFolder();
  const day = {
    plan: 'Lose the leader',
    startedAt: '2026-12-20T10:00:00.000Z',
    drillVersion: '1.0.0',
    state: 'failed',
    reason: 'The hypothesis did not hold',
    roles: {},
    stages: [],
    hypothesis: [],
    notes: [],
    gaps: [],
  };
  writeFileSync(join(folder.path, 'gameday.json'), JSON.stringify(day));
  expect(await listRuns(folder.path)).toMatchObject([
    { href: `.${folder.path}/report.html`, look: { word: 'Failed' }, finding: day.reason },
  ]);
  const killed = { ...day, state: 'running', stages: [{ title: 'Drill kill', state: 'failed' }] };
  writeFileSync(join(folder.path, 'gameday.json'), JSON.stringify(killed));
  expect(await listRuns(folder.path)).toMatchObject([{ look: { word: 'Failed' } }]);
});
