import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { eventsOf } from '../../../src/record/journal/recorded-run.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { resultOf } from '../../fixtures/results.ts';
import { runOf } from '../../fixtures/run-builder.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const cell = 'kill members=3 etcd=3.7.3';
const startedAt = '2026-06-01T00:00:00.000Z';

function write(path: string, content: object | string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === 'string' ? content : `${JSON.stringify(content)}\n`);
}

const run = (place: string, changed: Parameters<typeof resultOf>[1] = {}): void =>
  write(join(place, 'run', 'run.json'), resultOf(cell, { seed: 7, ...changed }).json);

const plan = (place: string, more: object): void =>
  write(join(place, 'plan.json'), { schema: 1, seed: 7, cells: [{ id: cell, runs: 1 }], ...more });

const day = (place: string, state: string, name = 'Monthly'): void =>
  write(join(place, 'day', 'gameday.json'), { plan: name, startedAt, state });

function comparison(place: string, found: object, runs: readonly object[] = []): void {
  const cells = [{ id: cell, status: 'held', finding: '', notes: [], runs }];
  const headline = 'etcd 3.7.3 compared with 3.6.16';
  const saved = { schema: 1, headline, exitCode: 0, problems: [], gaps: [], cells };
  write(join(place, 'matrix.json'), { ...saved, ...found });
}

async function merge(folders: readonly string[], output: string) {
  await drillHere(['merge', ...folders, '--output', output, '--reporter', 'json']);
  const { exitCode, headline, problems, gaps } = JSON.parse(
    readFileSync(join(output, 'matrix.json'), 'utf8'),
  );
  return { exitCode, headline, problems, gaps: gaps.toSorted() };
}

const jobs: Readonly<Record<string, readonly [code: number, make: (place: string) => void]>> = {
  'a passed run': [0, run],
  'a failed run': [1, (place) => run(place, { outcome: 'violated' })],
  'no results': [2, (place) => mkdirSync(place)],
  'an empty journal': [2, (place) => write(join(place, 'run', 'journal.jsonl'), '')],
  'a missing run': [3, (place) => plan(place, { seed: 8 })],
  'only older results': [
    2,
    (place) => plan(place, { pending: { since: startedAt, runs: [{ id: cell, seed: 7 }] } }),
  ],
  'a run that is still going': [
    3,
    (place) => {
      const [started] = eventsOf(runOf({}), 'run.started');
      write(join(place, 'journal.jsonl'), { ...started, startedAt: new Date().toISOString() });
    },
  ],
  'a failed game day': [1, (place) => day(place, 'failed')],
  'an inconclusive game day': [2, (place) => day(place, 'inconclusive')],
  'a regression': [1, (place) => comparison(place, { problems: ['X got worse in kill'] })],
  'a comparison without its result': [
    2,
    (place) => {
      run(place);
      plan(place, { isComparison: true });
    },
  ],
  'a comparison that went on after its result': [
    2,
    (place) => {
      comparison(place, {});
      run(place);
      plan(place, { isComparison: true });
    },
  ],
  'a finished comparison': [
    0,
    (place) => {
      const { json } = resultOf(cell, { seed: 7 });
      comparison(place, {}, [{ ...json, folder: 'run' }]);
      run(place, json);
      plan(place, { isComparison: true });
    },
  ],
  'an open comparison': [2, (place) => comparison(place, { gaps: ['X: not enough runs.'] })],
};

test.for(Object.entries(jobs))('merging in steps keeps %s', async ([, [code, make]]) => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  make(at('a'));
  run(at('b'));
  run(at('c'));
  // Its folder has the name of the other day's.
  day(at('c'), 'passed', 'Weekly');
  const atOnce = await merge([at('a'), at('b'), at('c')], at('abc'));
  expect(atOnce.exitCode).toBe(code);
  await merge([at('a'), at('b')], at('ab'));
  await merge([at('ab')], at('deeper/ab'));
  for (const folders of [['ab'], ['deeper'], ['ab', 'a', 'b'], ['ab', 'deeper', 'b']])
    expect(await merge([...folders, 'c'].map(at), at('out'))).toEqual(atOnce);
});

test('a failed run whose folder is gone stays missing in every later merge', async () => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  run(at('a'), { outcome: 'violated' });
  run(at('b'));
  await merge([at('a')], at('first'));
  rmSync(at('a'), { recursive: true });
  await merge([at('first'), at('b')], at('second'));
  expect((await merge([at('second'), at('b')], at('third'))).exitCode).toBe(2);
});

test('what an earlier merge missed counts only until it arrives', async () => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  const all = ['empty', 'day', 'compared'].map(at);
  const runs = [7, 8].map((seed) => ({ ...resultOf(cell, { seed }).json, folder: `${seed}` }));
  for (const json of runs) write(at(`compared/${json.folder}/run.json`), json);
  mkdirSync(at('empty'));
  day(at('day'), 'running');
  comparison(at('compared'), { gaps: ['X: not enough runs.'] }, runs.slice(0, 1));
  expect((await merge(all, at('early'))).gaps).toHaveLength(3);
  cpSync(at('day'), at('copy'), { recursive: true });
  run(at('empty'));
  day(at('day'), 'passed');
  comparison(at('compared'), {}, runs);
  expect(await merge([at('early'), at('copy'), ...all], at('late'))).toMatchObject({ exitCode: 0 });
  expect(await merge([at('early'), at('late')], at('both'))).toMatchObject({ exitCode: 0 });
});

test('a result that is named and replaced keeps its failures', async () => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  run(at('a'), { outcome: 'violated' });
  run(at('b'), { run: 'another', seed: 8 });
  await merge([at('a')], at('all'));
  expect((await merge([at('all'), at('b')], at('all'))).exitCode).toBe(1);
  expect((await merge([at('b')], at('all'))).exitCode).toBe(0);
});

test('so does one in a folder with runs, unless it knows only those', async () => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  run(at('all'));
  run(at('all/failed'), { run: 'removed', seed: 6, outcome: 'violated' });
  expect((await merge([at('all')], at('all'))).exitCode).toBe(1);
  rmSync(at('all/failed'), { recursive: true });
  expect((await merge([at('all')], at('all'))).exitCode).toBe(0);
  run(at('a'), { run: 'failed', seed: 8, outcome: 'violated' });
  run(at('b'), { run: 'passed', seed: 9 });
  for (const more of [[at('a')], [at('b')], []])
    expect((await merge([at('all'), ...more], at('all'))).exitCode).toBe(1);
  // As an older drill has saved it.
  const saved = at('all/matrix.json');
  write(saved, readFileSync(saved, 'utf8').replace('"hasOthers"', '"unknown"'));
  expect((await merge([at('all')], at('all'))).exitCode).toBe(1);
});

test.for(Object.entries(jobs))(
  'a folder with runs keeps what was added to it: %s',
  async ([, [, make]]) => {
    using folder = temporaryFolder();
    const [all, job] = [join(folder.path, 'all'), join(folder.path, 'job')];
    run(all, { run: 'own', seed: 1 });
    run(join(all, 'more'), { run: 'removed', seed: 2, outcome: 'inconclusive' });
    write(join(all, 'more', 'empty', 'journal.jsonl'), '');
    make(job);
    const alone = await merge([job, join(all, 'run')], join(folder.path, 'alone'));
    await merge([all, job], all);
    rmSync(join(all, 'more'), { recursive: true });
    for (const folders of [[all, job], [all], [all]])
      expect((await merge(folders, all)).exitCode).toBe(alone.exitCode);
  },
);

test('neither a copy of its runs nor a merged result stands in for that of a comparison', async () => {
  using folder = temporaryFolder();
  const [compared, copy] = [join(folder.path, 'b'), join(folder.path, 'a')];
  run(compared);
  cpSync(compared, copy, { recursive: true });
  plan(compared, { isComparison: true });
  for (const folders of [[copy, compared], [compared], [compared]])
    expect((await merge(folders, compared)).exitCode).toBe(2);
});

test.each([
  ['the same scenario', 'a', 1, 0],
  ['another scenario of that name, without a result', 'b', 1, 2],
  ['the built-in drill of that name, without a result', undefined, 1, 2],
  ['another scenario of that name, which passed', 'b', 2, 0],
])('a second job planned %s', async (_, digest, results, exitCode) => {
  using folder = temporaryFolder();
  const pending = { since: '2020-01-01T00:00:00.000Z', runs: [{ id: cell, seed: 7 }] };
  for (const [index, each] of ['a', digest].entries()) {
    const place = join(folder.path, 'jobs', String(index));
    plan(place, { cells: [{ id: cell, runs: 1, digest: each }], pending });
    if (index < results) run(place, { run: `run-${index}` });
  }
  const merged = await merge([join(folder.path, 'jobs')], join(folder.path, 'merged'));
  expect(merged.exitCode).toBe(exitCode);
});

test.each([
  ['the other scenario', { scenarioSha256: 'b' }, 0],
  ['the same scenario with alert rules', { command: 'drill run kill.ts --alerts rules.yaml' }, 0],
  ['the same scenario again', {}, 2],
])(
  'two jobs plan scenarios with one name, and the second result is of %s',
  async (_, second, exitCode) => {
    using folder = temporaryFolder();
    const pending = { since: '2020-01-01T00:00:00.000Z', runs: [{ id: cell, seed: 7 }] };
    for (const [digest, changed] of Object.entries({ a: {}, b: second })) {
      const place = join(folder.path, 'jobs', digest);
      plan(place, { cells: [{ id: cell, runs: 1, digest }], pending });
      run(place, { run: `run-${digest}`, scenarioSha256: 'a', ...changed });
    }
    const merged = await merge([join(folder.path, 'jobs')], join(folder.path, 'merged'));
    expect(merged.exitCode).toBe(exitCode);
  },
);

test.for([[], ['other']])(
  'a job without results in the output is missed until its folder is gone, beside %j',
  async (others) => {
    using folder = temporaryFolder();
    const at = (name: string): string => join(folder.path, name);
    run(at('all/s1'));
    run(at('other'), { run: 'other', seed: 8 });
    mkdirSync(at('all/s2'));
    await merge([at('all/s1'), at('all/s2'), ...others.map(at)], at('all'));
    expect((await merge([at('all')], at('all'))).exitCode).toBe(2);
    rmSync(at('all/s2'), { recursive: true });
    expect((await merge([at('all')], at('all'))).exitCode).toBe(0);
  },
);

test('merging a folder into itself twice does not keep the jobs that are removed later', async () => {
  using folder = temporaryFolder();
  const [all, broken] = [folder.path, join(folder.path, 'broken')];
  run(all);
  write(join(broken, 'run', 'journal.jsonl'), '');
  plan(join(broken, 'shard'), { seed: 8 });
  for (const exitCode of [3, 3]) expect(await merge([all], all)).toMatchObject({ exitCode });
  rmSync(broken, { recursive: true });
  expect((await merge([all], all)).exitCode).toBe(0);
});

test('two runs with the binaries of one job do not stand in for another job', async () => {
  using folder = temporaryFolder();
  const all = join(folder.path, 'all');
  const pending = { since: '2020-01-01T00:00:00.000Z', runs: [{ id: cell, seed: 7 }] };
  for (const [job, digest] of Object.entries({ first: 'a', again: 'a', other: 'b' }))
    plan(join(all, job), { cells: [{ id: cell, runs: 1, digest }], pending });
  for (const job of ['first', 'again']) run(join(all, job));
  expect((await merge([all], join(folder.path, 'merged'))).exitCode).toBe(2);
  run(join(all, 'other'));
  expect((await merge([all], join(folder.path, 'merged'))).exitCode).toBe(0);
});

test.each([
  ['stopped', 'A game day was stopped.'],
  ['failed', 'A game day failed.'],
])('the headline tells that a day is %s, also in a second merge', async (state, said) => {
  using folder = temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  day(at('job'), state);
  const expected = { exitCode: 1, headline: `1 game day without drills. ${said}` };
  expect(await merge([at('job')], at('first'))).toMatchObject(expected);
  expect(await merge([at('first')], at('second'))).toMatchObject(expected);
});

test.for([
  ['old', false],
  ['new', true],
] as const)('a shard with old binaries, and one with %s ones', async ([digest, isMixed]) => {
  using folder = temporaryFolder();
  const [all, output] = [join(folder.path, 'all'), join(folder.path, 'merged')];
  const ids = [cell, 'pause members=3 etcd=3.7.3'];
  for (const [index, id] of ids.entries()) {
    const cells = ids.map((each) => ({ id: each, runs: 1, digest: index === 0 ? digest : 'old' }));
    const pending = { since: '2020-01-01T00:00:00.000Z', runs: [{ id, seed: 7 }] };
    plan(join(all, `${index}`), { cells, pending });
    run(join(all, `${index}`), { cell: id });
  }
  const { exitCode, stdout } = await drillHere(['merge', all, '--output', output]);
  expect([exitCode, /earlier\s+build/.test(stdout)]).toEqual([0, isMixed]);
});
