import {
  chmodSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { refuseRetagged } from '../../../src/matrix/cell-digests.ts';
import type { SettledCell } from '../../../src/run/settled-run.ts';
import { contentDigest } from '../../../src/docker/images/from-directory.ts';
import { quoted } from '../../../src/lib/advice.ts';
import { withImports } from '../../../src/run/import-file.ts';
import { runJsonOf } from '../../../src/report/formats/run-json.ts';
import { eventsOf } from '../../../src/record/journal/recorded-run.ts';
import { matrixOf } from '../../../src/report/matrix/matrix.ts';
import { readPlans, readRuns, repeats } from '../../../src/report/matrix/results.ts';
import { reportModel } from '../../../src/report/model.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { rehearsal, rehearsedRun } from '../../fixtures/rehearsal.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';
import { runOf } from '../../fixtures/run-builder.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test('a backup that passes does not stand in for another one', async () => {
  using folder = temporaryFolder();
  const rehearse = (run: string, sha256: string, outcome: 'held' | 'inconclusive'): void => {
    const model = reportModel(rehearsedRun({ snapshot: { ...rehearsal.snapshot, sha256 } }));
    const startedAt = `2026-01-0${run}T00:00:00.000Z`;
    const json = { ...runJsonOf(model), drill: 'rehearse', seed: 0, run, startedAt, outcome };
    mkdirSync(join(folder.path, run));
    writeFileSync(join(folder.path, run, 'run.json'), JSON.stringify(json));
  };
  const merged = async () =>
    matrixOf({ planned: new Map(), runs: await readRuns([folder.path]), isWhole: true }).exitCode;
  rehearse('1', 'aa'.repeat(32), 'inconclusive');
  rehearse('2', 'bb'.repeat(32), 'held');
  expect(await merged()).toBe(2);
  rehearse('3', 'aa'.repeat(32), 'held');
  expect(await merged()).toBe(0);
});

test('a failed run counts in a folder that is hidden, or only linked', async () => {
  using folder = temporaryFolder();
  const [here, elsewhere] = [join(folder.path, 'here'), join(folder.path, 'elsewhere')];
  for (const place of [join(here, '.ci', 'run'), join(elsewhere, 'run')]) {
    mkdirSync(place, { recursive: true });
    const { json } = resultOf('kill members=3 etcd=3.7.3', { outcome: 'violated' });
    writeFileSync(join(place, 'run.json'), JSON.stringify(json));
  }
  symlinkSync(elsewhere, join(here, 'linked'));
  symlinkSync(here, join(here, 'loop'));
  expect(await readRuns([here])).toHaveLength(2);
});

// `sudo drill rehearse` makes folders that only root may read.
test('a folder that cannot be read is not a pass', async () => {
  using folder = temporaryFolder();
  const place = join(folder.path, 'rehearse');
  mkdirSync(place, { mode: 0o700 });
  chmodSync(folder.path, 0o755);
  const isRoot = process.getuid?.() === 0;
  if (!isRoot) chmodSync(place, 0);
  try {
    if (isRoot) process.seteuid?.(65_534);
    await expect(readRuns([folder.path])).rejects.toThrow(`Cannot read ${place}: EACCES`);
  } finally {
    if (isRoot) process.seteuid?.(0);
    else chmodSync(place, 0o700);
  }
});

test('a file is no folder to merge', async () => {
  const { exitCode, stderr } = await drillHere(['merge', 'package.json']);
  expect({ exitCode, stderr }).toEqual({
    exitCode: 3,
    stderr: 'drill: There is no folder package.json.',
  });
});

// On a full disk, drill leaves an empty journal and no `run.json`.
test('a run that recorded nothing is not a pass', async () => {
  using folder = temporaryFolder();
  const { json } = resultOf('kill members=3 etcd=3.7.3');
  const [passed, full] = [join(folder.path, 'kill'), join(folder.path, 'partition')];
  for (const place of [passed, full]) mkdirSync(place);
  writeFileSync(join(passed, 'run.json'), JSON.stringify(json));
  writeFileSync(join(full, 'journal.jsonl'), '');
  const words = ['merge', folder.path, '--output', join(folder.path, 'merged')];
  const merged = () => drillHere([...words, '--reporter', 'terminal']);
  const { exitCode, stdout } = await merged();
  expect(exitCode).toBe(2);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(`${full} has no result`);
  // A plan knows which runs are missing, even if they were repeated.
  const plan = { schema: 1, seed: json.seed, cells: [{ id: json.cell, runs: 1 }] };
  writeFileSync(join(folder.path, 'plan.json'), JSON.stringify(plan));
  expect((await merged()).exitCode).toBe(0);
});

test('a resumed command that names fewer runs does not hide the others', async () => {
  using folder = temporaryFolder();
  const cells = ['kill', 'partition'].map((drill) => `${drill} members=3 etcd=3.7.3`);
  const plan = (kill: number, partition: number) => {
    const planned = [kill, partition].map((runs, index) => ({ id: cells[index], runs }));
    writeFileSync(
      join(folder.path, 'plan.json'),
      JSON.stringify({ schema: 1, seed: 7, cells: planned.filter(({ runs }) => runs > 0) }),
    );
  };
  const { json } = resultOf(cells[0] ?? '', { seed: 7 });
  mkdirSync(join(folder.path, 'kill'));
  writeFileSync(join(folder.path, 'kill', 'run.json'), JSON.stringify(json));
  const resumed = async () => {
    const words = ['run', 'kill', '--etcd', '3.7.3', '--resume', folder.path];
    return (await drillHere([...words, '--reporter', 'json'])).exitCode;
  };
  plan(1, 0);
  expect(await resumed()).toBe(0);
  plan(1, 1);
  expect(await resumed()).toBe(3);
  plan(3, 0);
  expect(await resumed()).toBe(3);
  expect(readPlans([folder.path])[0]?.cells[0]?.runs).toBe(3);
});

test.for(['etcd', 'own.mts', 'limits.mts', 'rules.yaml'])(
  'a command is not resumed after %s changed',
  async (name) => {
    using folder = temporaryFolder();
    const [scenario, results] = [join(folder.path, 'own.mts'), join(folder.path, 'results')];
    const index = JSON.stringify(new URL('../../../src/index.ts', import.meta.url).href);
    writeFileSync(
      scenario,
      `import { scenario, sound } from ${index};
import './steps.mts';
export default scenario({ summary: 'Own', assertions: sound() }, async () => {});`,
    );
    writeFileSync(join(folder.path, 'steps.mts'), "import 'node:fs'; import './limits.mts';");
    writeFileSync(join(folder.path, 'limits.mts'), "import './steps.mts';");
    writeFileSync(join(folder.path, 'etcd'), 'first build');
    const rules = join(folder.path, 'rules.yaml');
    writeFileSync(rules, 'groups: []');
    const id = `own members=3 etcd=dir:${folder.path}`;
    mkdirSync(join(results, 'own'), { recursive: true });
    const plan = { schema: 1, seed: 7, cells: [{ id, runs: 1 }] };
    writeFileSync(join(results, 'plan.json'), JSON.stringify(plan));
    const { json } = resultOf(id, { seed: 7, command: `drill run own --alerts ${rules}` });
    writeFileSync(join(results, 'own', 'run.json'), JSON.stringify(json));
    const words = ['run', scenario, '--etcd', `dir:${folder.path}`, '--resume', results];
    const resume = () => drillHere([...words, '--alerts', rules, '--reporter', 'json']);
    expect((await resume()).exitCode).toBe(0);
    expect((await resume()).exitCode).toBe(0);
    writeFileSync(join(folder.path, name), '// changed', { flag: 'a' });
    const { exitCode, stderr } = await resume();
    expect(exitCode).toBe(3);
    expect(stderr).toContain('changed since');
  },
);

test.for([
  ['', '--operations 5000', '`--operations`'],
  ['--operations 50', '--operations 5000', '`--operations`'],
  ["--alerts 'our rules.yaml'", '', '`--alerts`'],
  ['--operations 50 --timeout 1m', '--operations 50 --timeout 20m --keep-data', undefined],
] as const)('runs with `%s` are reused with `%s` unless %s changed', async ([old, now, flag]) => {
  using folder = temporaryFolder();
  const id = 'kill members=3 etcd=3.7.3';
  const plan = { schema: 1, seed: 7, cells: [{ id, runs: 1 }] };
  writeFileSync(join(folder.path, 'plan.json'), JSON.stringify(plan));
  const command = `./drill run kill --set hold=2s --members 3 --etcd 3.7.3 --seed 7 ${old}`;
  const { json } = resultOf(id, { seed: 7, command });
  mkdirSync(join(folder.path, 'kill'));
  writeFileSync(join(folder.path, 'kill', 'run.json'), JSON.stringify(json));
  const words = `run kill --etcd 3.7.3 --list ${now}`.trim().split(' ');
  const { exitCode, stderr } = await drillHere([...words, '--resume', folder.path]);
  expect(exitCode).toBe(flag ? 3 : 0);
  expect(stderr).toContain(flag ? `${flag} changed since` : '');
});

test.for([
  ['kill', 'kill.mts', 3],
  ['/old/kill.mts', 'kill', 3],
  ['/old/kill.mts', 'kill.mts', 0],
] as const)('a run of %s is resumed as %s with exit code %d', async ([old, now, code]) => {
  using folder = temporaryFolder();
  const [id, own] = ['kill members=3 etcd=3.7.3', join(folder.path, 'kill.mts')];
  const builtIn = new URL('../../../src/scenarios/kill.ts', import.meta.url).href;
  writeFileSync(own, `export { default } from ${JSON.stringify(builtIn)};`);
  const plan = { schema: 1, seed: 7, cells: [{ id, runs: 1 }] };
  writeFileSync(join(folder.path, 'plan.json'), JSON.stringify(plan));
  const { json } = resultOf(id, { seed: 7, command: `./drill run ${old} --seed 7` });
  writeFileSync(join(folder.path, 'run.json'), JSON.stringify(json));
  const words = ['run', now === 'kill' ? now : own, '--etcd', '3.7.3', '--list'];
  const { exitCode, stderr } = await drillHere([...words, '--resume', folder.path]);
  expect(exitCode).toBe(code);
  expect(stderr.includes('its scenario changed')).toBe(code === 3);
});

test('an edited scenario is not resumed with another size of cluster', async () => {
  using folder = temporaryFolder();
  const [id, own] = ['own members=5 etcd=3.7.3', join(folder.path, 'own.mts')];
  const builtIn = new URL('../../../src/scenarios/kill.ts', import.meta.url).href;
  writeFileSync(own, `export { default } from ${JSON.stringify(builtIn)};`);
  const plan = { schema: 1, seed: 7, cells: [{ id, runs: 1 }] };
  writeFileSync(join(folder.path, 'plan.json'), JSON.stringify(plan));
  const scenarioSha256 = await contentDigest(withImports(own));
  const command = `drill run ${quoted(`${folder.path}/it's a/../own.mts`)}`;
  const { json } = resultOf(id, { seed: 7, scenarioSha256, command });
  const namesake = resultOf(id, {
    drill: 'own',
    scenarioSha256: 'other',
    command: 'drill run b/own.mts',
  });
  for (const each of [json, namesake.json]) {
    mkdirSync(join(folder.path, each.run));
    writeFileSync(join(folder.path, each.run, 'run.json'), JSON.stringify(each));
  }
  const resume = () => drillHere(['run', own, '--list', '--resume', folder.path]);
  expect(await resume()).toMatchObject({ exitCode: 0, stderr: '' });
  writeFileSync(own, '// changed', { flag: 'a' });
  expect((await resume()).stderr).toContain(`Cannot resume \`${id}\``);
});

test('a resumed command repeats a run that still counts as interrupted', async () => {
  using folder = temporaryFolder();
  const id = 'kill members=3 etcd=3.7.3';
  const plan = { schema: 1, seed: 7, cells: [{ id, runs: 1 }] };
  writeFileSync(join(folder.path, 'plan.json'), JSON.stringify(plan));
  const leftAfter = async (changed: Parameters<typeof resultOf>[1]) => {
    const { json } = resultOf(id, { seed: 7, durationMs: 1000, ...changed });
    mkdirSync(join(folder.path, json.run));
    writeFileSync(join(folder.path, json.run, 'run.json'), JSON.stringify(json));
    const words = ['run', 'kill', '--etcd', '3.7.3', '--resume', folder.path, '--list'];
    return (await drillHere(words)).stdout;
  };
  const startedAt = '2020-01-01T00:00:00.000Z';
  expect(await leftAfter({ startedAt, outcome: 'interrupted' })).toBe(id);
  // The run of a killed command was still removing its cluster.
  expect(await leftAfter({ startedAt })).toBe(id);
  expect(await leftAfter({})).toBe('');
});

test('a command is not resumed after its tag moved to another image', async () => {
  const [id, source] = ['kill members=3 etcd=registry:etcd:rc', 'registry:etcd:rc'];
  const cells = [{ id, etcd: [source], later: [] }] as unknown as SettledCell[];
  const members = [{ name: 'm1', id: '1', version: '3.7.3', image: 'sha256:1' }];
  const done = [resultOf(id, { members }), resultOf(id, { members: [] })];
  const resume = (reference: string) =>
    refuseRetagged(cells, done, async () => [{ source, reference, version: '3.7.3' }]);
  await resume('sha256:1');
  await expect(resume('sha256:2')).rejects.toThrow('the image registry:etcd:rc changed since');
});

/** Saves a passed run in a new subfolder, and merges everything. */
async function mergedWithRun(path: string, changed: Parameters<typeof resultOf>[1] = {}) {
  const { json } = resultOf('kill members=3 etcd=3.7.3', { seed: 7, ...changed });
  mkdirSync(join(path, json.run), { recursive: true });
  writeFileSync(join(path, json.run, 'run.json'), JSON.stringify(json));
  const words = ['merge', path, '--output', join(path, 'merged'), '--reporter', 'terminal'];
  const { exitCode, stdout } = await drillHere(words);
  return { exitCode, text: stdout.replaceAll(/\s+/g, ' ') };
}

test('an older result does not stand in for a job that ended before its first run', async () => {
  using folder = temporaryFolder();
  const words = ['run', 'kill', '--etcd', '3.7.3', '--seed', '7', '--shard', '1/1'];
  expect((await drillHere([...words, '--output', folder.path])).exitCode).toBe(3);
  const startedBefore = { startedAt: '2020-01-01T00:00:00.000Z' };
  expect((await mergedWithRun(folder.path, startedBefore)).exitCode).toBe(3);
  // A job that is killed leaves only its plan.
  for (const run of globSync(join(folder.path, 'matrix-*/kill-*')))
    rmSync(run, { recursive: true });
  const older = await mergedWithRun(folder.path, startedBefore);
  expect(older.exitCode).toBe(2);
  expect(older.text).toContain('has only older results');
  const startedAt = new Date().toISOString();
  expect((await mergedWithRun(folder.path, { startedAt })).exitCode).toBe(0);
});

test.for([
  ['passed', 'passed', 0],
  ['failed', 'failed', 1],
  ['stopped', 'stopped', 1],
  ['stopped', 'cleanup-failed', 4],
  ['inconclusive', 'inconclusive', 2],
  ['not-started', 'planned', 3],
  ['running', 'running', 2],
  ['running', 'failed', 1],
  ['running', 'cleanup-failed', 4],
] as const)(
  'a game day that is %s, with a stage that is %s, with or without drills, merges to %d',
  async ([state, ofStage, code]) => {
    using folder = temporaryFolder();
    const stages = [{ title: 'Fault stop', state: ofStage }];
    writeFileSync(join(folder.path, 'gameday.json'), JSON.stringify({ state, stages }));
    const alone = await drillHere(['merge', folder.path, '--output', join(folder.path, 'alone')]);
    expect(alone.exitCode).toBe(code);
    expect((await mergedWithRun(folder.path)).exitCode).toBe(code);
    // Only the merged result is copied.
    rmSync(join(folder.path, 'gameday.json'));
    expect((await mergedWithRun(folder.path)).exitCode).toBe(code);
    // The day itself is newer than what was merged.
    writeFileSync(join(folder.path, 'gameday.json'), JSON.stringify({ state: 'passed' }));
    expect((await mergedWithRun(folder.path)).exitCode).toBe(0);
  },
);

test('a merged result says that the runs of a cell had different versions', async () => {
  using folder = temporaryFolder();
  const withVersion = async (version: string | undefined, seed: number) => {
    const members = version ? [{ name: 'm1', id: '1', version, image: 'sha256:1' }] : [];
    const versions = { ...resultOf('kill').json.versions, etcd: version ?? 'unknown' };
    return (await mergedWithRun(folder.path, { members, versions, seed })).text;
  };
  await withVersion('3.7.3', 7);
  expect(await withVersion(undefined, 8)).not.toContain('different versions');
  expect(await withVersion('3.7.4', 9)).toContain(
    'The runs of `kill members=3 etcd=3.7.3` used different versions of etcd: 3.7.3 and 3.7.4.',
  );
});

test('a merged result says that it does not judge alert rules', async () => {
  using folder = temporaryFolder();
  const { text } = await mergedWithRun(folder.path, { command: 'drill run kill --alerts a.yaml' });
  expect(text).toContain('Alert rules are not judged here');
});

test('a failed run counts, even if only `matrix.json` was copied', async () => {
  using folder = temporaryFolder();
  const [whole, copied] = [join(folder.path, 'whole'), join(folder.path, 'copied')];
  for (const [place, outcome] of [
    [whole, 'held'],
    [copied, 'violated'],
  ] as const) {
    mkdirSync(join(place, 'run'), { recursive: true });
    const { json } = resultOf('kill members=3 etcd=3.7.3', { outcome, seed: 7 });
    writeFileSync(join(place, 'run', 'run.json'), JSON.stringify(json));
    await drillHere(['merge', place, '--output', place, '--reporter', 'json']);
  }
  const merge = () =>
    drillHere(['merge', whole, copied, '--output', whole, '--reporter', 'terminal']);
  expect((await merge()).exitCode).toBe(1);
  rmSync(join(copied, 'run'), { recursive: true });
  const { exitCode, stdout } = await merge();
  // Another run passed with the same seed.
  expect(exitCode).toBe(2);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    `${join(copied, 'matrix.json')} names 1 run whose folder is missing. Copy it, too.`,
  );
});

test('a missing run stays missing if its plan was not copied', async () => {
  using folder = temporaryFolder();
  const [first, output] = [join(folder.path, 'first'), join(folder.path, 'merged')];
  const ids = ['kill', 'partition'].map((drill) => `${drill} members=3 etcd=3.7.3`);
  const save = (id: string): void => {
    const { json } = resultOf(id, { seed: 7 });
    mkdirSync(join(first, json.run), { recursive: true });
    writeFileSync(join(first, json.run, 'run.json'), JSON.stringify(json));
  };
  const merge = async (to: string) =>
    (await drillHere(['merge', first, '--output', to, '--reporter', 'json'])).exitCode;
  save(ids[0] ?? '');
  const cells = ids.map((id) => ({ id, runs: 1 }));
  writeFileSync(join(first, 'plan.json'), JSON.stringify({ schema: 1, seed: 7, cells }));
  expect(await merge(first)).toBe(3);
  rmSync(join(first, 'plan.json'));
  expect(await merge(output)).toBe(3);
  // As `drill run` and older versions write it.
  const saved = JSON.parse(readFileSync(join(first, 'matrix.json'), 'utf8'));
  writeFileSync(join(first, 'matrix.json'), JSON.stringify({ ...saved, inputs: undefined }));
  expect(await merge(output)).toBe(2);
  expect(JSON.parse(readFileSync(join(output, 'matrix.json'), 'utf8')).gaps).toEqual([
    `${join(first, 'matrix.json')} says that a run of ${ids[1]} is missing. Repeat it.`,
  ]);
  save(ids[1] ?? '');
  expect(await merge(output)).toBe(0);
});

test('a run that is still going did not die', async () => {
  using folder = temporaryFolder();
  const startedAgo = async (ms: number) => {
    const [started] = eventsOf(runOf({}), 'run.started');
    const startedAt = new Date(Date.now() - ms).toISOString();
    writeFileSync(
      join(folder.path, 'journal.jsonl'),
      `${JSON.stringify({ ...started, startedAt })}\n`,
    );
    const words = ['merge', folder.path, '--output', join(folder.path, 'merged')];
    const { exitCode, stdout } = await drillHere([...words, '--reporter', 'terminal']);
    return { exitCode, stdout: stdout.replaceAll(/\s+/g, ' ') };
  };
  const running = await startedAgo(5000);
  expect(running.exitCode).toBe(3);
  expect(running.stdout).toContain(`${folder.path} has no end yet. Merge again when it has.`);
  expect(running.stdout).not.toContain('killed');
  expect((await startedAgo(600_000)).stdout).toContain('drill was killed');
});

test('a failed run counts below the files of another run', async () => {
  using folder = temporaryFolder();
  mkdirSync(join(folder.path, 'other'));
  for (const [place, outcome] of [
    ['.', 'held'],
    ['other', 'violated'],
  ] as const) {
    const { json } = resultOf('kill members=3 etcd=3.7.3', { outcome });
    writeFileSync(join(folder.path, place, 'run.json'), JSON.stringify(json));
  }
  expect(await readRuns([folder.path])).toHaveLength(2);
});

test('a `run.json` that was cut off is made again from the journal', async () => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'run.json'), '{ "schema": 1, "ru');
  await expect(readRuns([folder.path])).rejects.toThrow('Could not read');
  const lines = runOf({}).events.map((event) => `${JSON.stringify(event)}\n`);
  writeFileSync(join(folder.path, 'journal.jsonl'), lines.join(''));
  expect(await readRuns([folder.path])).toHaveLength(1);
});

test('a run that ended before it had members has a cell', async () => {
  using folder = temporaryFolder();
  const { json } = resultOf('kill members=3 etcd=3.7.3');
  const early = { ...json, cell: undefined, spec: {} };
  writeFileSync(join(folder.path, 'run.json'), JSON.stringify(early));
  expect(await readRuns([folder.path])).toMatchObject([
    { cell: expect.stringMatching(/ members=0 /) },
  ]);
});

test.each([
  ['a/smoke.mts', true],
  ['b/smoke.mts', false],
])('a run of %s repeats an interrupted one of a/smoke.mts: %s', (file, isRepeat) => {
  const command = 'drill run a/smoke.mts --seed 7';
  const interrupted = resultOf('smoke', { command, outcome: 'interrupted', durationMs: 1 });
  const later = resultOf('smoke', { command: `drill run ${file} --seed 7` });
  expect(repeats(later, interrupted)).toBe(isRepeat);
});

test.each([
  ['same', true],
  ['other', false],
])('a job with another checkout and the %s scenario repeats a run: %s', (content, isRepeat) => {
  const inJob = (job: string, more: object) =>
    resultOf('smoke', { command: `drill run /${job}/smoke.mts --seed 7`, ...more });
  const interrupted = inJob('a', { outcome: 'interrupted', durationMs: 1, scenarioSha256: 'same' });
  expect(repeats(inJob('b', { scenarioSha256: content }), interrupted)).toBe(isRepeat);
});

test('a figure that an older result calls a lower bound only in its label stays one', async () => {
  using folder = temporaryFolder();
  const figure = { name: 'capacity', value: 900, unit: 'per-second' } as const;
  const verdicts = ['Requests per second', 'Requests per second, at least'].map((label) =>
    verdictOf('capacity', 'held', [{ ...figure, label }]),
  );
  writeFileSync(join(folder.path, 'run.json'), JSON.stringify(resultOf('a', { verdicts }).json));
  const [run] = await readRuns([folder.path]);
  const marks = run?.json.verdicts.map(({ measurements }) => measurements[0]?.isLowerBound);
  expect(marks).toEqual([undefined, true]);
});
