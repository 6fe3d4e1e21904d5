import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { plannedSeeds } from '../../../src/record/plan.ts';
import { comparisonOf } from '../../../src/report/matrix/comparison.ts';
import { keepFigures } from '../../../src/report/matrix/releases.ts';
import { matrixOf } from '../../../src/report/matrix/matrix.ts';
import { type RunResult, readPlans, readRuns } from '../../../src/report/matrix/results.ts';
import { writeMatrix } from '../../../src/report/matrix/write.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';
import { recordingScreen } from '../../fixtures/screen.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-merge-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const cells = [3, 5].map((members) => `kill members=${members} etcd=3.7.3`);

/** A shard as `drill run --shard` leaves it: the plan of all shards, and its own runs. */
function writeShard(name: string, ran: readonly RunResult[]): string {
  const place = join(folder, name);
  const write = (path: string, text: string): void => {
    mkdirSync(join(place, path, '..'), { recursive: true });
    writeFileSync(join(place, path), text);
  };
  const plan = { schema: 1, seed: 1, cells: cells.map((id) => ({ id, runs: 1 })) };
  write('plan.json', JSON.stringify(plan));
  for (const { json } of ran) {
    write(`${json.run}/run.json`, JSON.stringify(json));
    write(`${json.run}/journal.jsonl`, '');
    write(`${json.run}/report.html`, '');
  }
  return place;
}

async function merged(folders: readonly string[], output: string, environment = {}) {
  const runs = await readRuns(folders);
  const matrix = matrixOf({ planned: plannedSeeds(readPlans(folders)), runs, isWhole: true });
  const { screen, text } = recordingScreen();
  const reporters = ['html', 'json', 'junit', 'github', 'terminal'];
  await writeMatrix(matrix, output, reporters, { screen, environment });
  const read = (file: string): string => readFileSync(join(output, file), 'utf8');
  return { matrix, read, printed: text() };
}

test('an incomplete copy of a run does not replace the whole one', async () => {
  const whole = resultOf('kill members=3 etcd=3.7.3');
  const part = { ...whole, json: { ...whole.json, outcome: 'died' as const } };
  const folders = [writeShard('part', [part]), writeShard('whole', [whole])];
  for (const order of [folders, folders.toReversed()])
    expect((await readRuns(order)).map(({ json }) => json.outcome)).toEqual(['held']);
});

test('a failed run counts without its journal, too', async () => {
  const failed = resultOf('kill members=3 etcd=3.7.3', { outcome: 'violated', exitCode: 1 });
  const place = writeShard('without-journal', [failed]);
  rmSync(join(place, failed.json.run, 'journal.jsonl'));
  expect((await readRuns([place])).map(({ json }) => json.outcome)).toEqual(['violated']);
});

test('runs count that were kept in folders of the same name', async () => {
  const places = (['held', 'violated'] as const).map((outcome) => {
    const place = join(folder, outcome, 'kill');
    mkdirSync(place, { recursive: true });
    const { json } = resultOf('kill members=3 etcd=3.7.3', { outcome });
    writeFileSync(join(place, 'run.json'), JSON.stringify(json));
    return dirname(place);
  });
  expect((await readRuns(places)).map(({ json }) => json.outcome)).toEqual(['held', 'violated']);
});

test('a shard without results makes the merged result red, until it has run', async () => {
  const [three = '', five = ''] = cells;
  const first = writeShard('first', [resultOf(three)]);
  const crashed = writeShard('crashed', []);
  const output = join(folder, 'merged');
  const red = await merged([first, crashed], output, { GITHUB_ACTIONS: 'true' });
  expect(red.matrix.exitCode).toBe(3);
  expect(red.printed).toContain(
    `::error title=kill members=5 etcd=3.7.3%3A missing::1 of 1 runs without a result`,
  );
  expect(red.printed).toContain('COULD NOT RUN  2 cells: 1 missing and 1 passed.');

  const again = writeShard('again', [resultOf(five)]);
  const green = await merged([first, crashed, again], output);
  expect(green.matrix.exitCode).toBe(0);
  expect(green.printed).toContain('PASSED  2 cells: 2 passed.');
  const [found] = JSON.parse(green.read('matrix.json')).cells;
  expect(found.runs[0].folder).toBe(`../first/${found.runs[0].run}`);
  expect(green.read('report.html')).toContain(`href="../first/${found.runs[0].run}/report.html"`);
  expect(green.read('junit.xml')).toContain('<testsuite name="kill" tests="2" failures="0"');
});

test('a merged folder without results is not a pass', async () => {
  const results = writeShard('alone', [resultOf(cells[0] ?? '')]);
  rmSync(join(results, 'plan.json'));
  const empty = join(folder, 'empty');
  mkdirSync(empty);
  const words = ['merge', results, empty, '--output', join(folder, 'with-empty')];
  const { exitCode, stdout } = await drillHere([...words, '--reporter', 'terminal']);
  expect(exitCode).toBe(2);
  expect(stdout).toContain('has no results. Did its job end too early?');
  expect((await drillHere(words.toSpliced(2, 1))).exitCode).toBe(0);
});

/** The folder of a comparison in which the candidate takes twice as long to elect a leader. */
async function writeComparison(name: string, length: number, reporters = ['json']) {
  const runs = ['3.6.16', '3.7.3'].flatMap((etcd, side) =>
    Array.from({ length }, (_, seed) => {
      const value = 1000 * (1 + side) + seed;
      const time = { name: 'election.time', label: 'e', value, unit: 'ms' } as const;
      const verdicts = [verdictOf('elects', 'held', [time])];
      return resultOf(`kill members=3 etcd=${etcd}`, { seed, verdicts });
    }),
  );
  const place = writeShard(name, runs);
  rmSync(join(place, 'plan.json'));
  const comparison = comparisonOf(runs, '3.6.16', '3.7.3');
  const matrix = matrixOf({ planned: new Map(), runs, isWhole: true, comparison });
  await writeMatrix(matrix, place, reporters, {
    screen: recordingScreen().screen,
    environment: {},
  });
  return place;
}

test.each(['json', 'junit'])(
  'a figure that got worse in a comparison with the report %s fails the merged result',
  async (reporter) => {
    const place = await writeComparison(`compared-${reporter}`, 10, [reporter]);
    const { exitCode, stdout } = await drillHere([
      'merge',
      place,
      '--output',
      join(folder, 'worse'),
    ]);
    expect(stdout).toContain('Time to elect a leader got worse in kill members=3');
    expect(exitCode).toBe(1);
  },
);

test('a comparison counts in the merged result, whatever its wording', async () => {
  const place = await writeComparison('reworded', 10);
  const path = join(place, 'matrix.json');
  const text = readFileSync(path, 'utf8');
  writeFileSync(path, text.replace('compared with', 'against').replaceAll('got worse', 'rose'));
  const { exitCode } = await drillHere(['merge', place, '--output', join(folder, 'rose')]);
  expect(exitCode).toBe(1);
});

test('a comparison without enough runs makes the merged result inconclusive', async () => {
  const place = await writeComparison('few', 2);
  const { exitCode, stdout } = await drillHere(['merge', place, '--output', join(folder, 'open')]);
  expect(stdout).toContain('not enough runs');
  expect(exitCode).toBe(2);
});

test('a merged result does not replace the reports of a run', async () => {
  const place = join(folder, 'single');
  cpSync('reports/sample', place, { recursive: true });
  const { exitCode, stderr } = await drillHere(['merge', place, '--output', place]);
  expect([exitCode, stderr]).toEqual([3, expect.stringContaining('the reports of a single run')]);
});

test('a merged result does not replace the result of a comparison', async () => {
  const place = await writeComparison('replaced', 10);
  const { exitCode, stderr } = await drillHere(['merge', place, '--output', place]);
  expect(stderr).toContain('has the result of a comparison');
  expect(exitCode).toBe(3);
});

test('`drill run` does not resume a comparison, whose findings it would replace', async () => {
  const place = await writeComparison('resumed', 10);
  writeFileSync(join(place, 'plan.json'), JSON.stringify({ schema: 1, seed: 1, cells: [] }));
  const { exitCode, stderr } = await drillHere(['run', 'kill', '--list', '--resume', place]);
  expect(stderr).toContain('has the result of a comparison. Resume it with `drill compare`.');
  expect(exitCode).toBe(3);
});

test('one page shows 200 runs in less than 5 MB', async () => {
  const verdicts = Array.from({ length: 30 }, () => verdictOf('durable', 'violated'));
  const runs = Array.from({ length: 200 }, (_, index) =>
    resultOf(`drill-${index} members=3 etcd=3.7.3`, { outcome: 'violated', verdicts }),
  );
  const { read } = await merged([writeShard('many', runs)], join(folder, 'large'));
  expect(read('report.html').length).toBeLessThan(5_000_000);
});

test('figures are kept once per run', () => {
  const path = join(folder, 'history.jsonl');
  const [cell = ''] = cells;
  const runs = [resultOf(cell), resultOf(cell, { outcome: 'inconclusive' })];
  expect(keepFigures(path, runs).releases).toHaveLength(1);
  expect(keepFigures(path, runs).releases).toHaveLength(1);
  expect(keepFigures(path, [resultOf(cell)])).toMatchObject({ releases: [{}, {}], notices: [] });
});

test('the history keeps the figures of an external cluster apart', () => {
  const [cell = ''] = cells;
  const own = resultOf(cell);
  const versions = { ...own.json.versions, etcdSource: 'running cluster' };
  const { releases } = keepFigures(join(folder, 'external.jsonl'), [
    own,
    resultOf(cell, { versions }),
  ]);
  expect(releases.map((each) => each.cell)).toEqual([cell, `${cell} external`]);
});

test('a line of the history that was cut off costs only its own figures', () => {
  const path = join(folder, 'cut.jsonl');
  const [cell = ''] = cells;
  keepFigures(path, [resultOf(cell), resultOf(cell)]);
  writeFileSync(path, readFileSync(path, 'utf8').slice(0, -20));
  const notice = `Line 2 of ${path} is damaged, and its figures are left out. Delete it.`;
  const next = keepFigures(path, [resultOf(cell)]);
  expect(next.releases).toHaveLength(2);
  expect(next.notices).toEqual([notice]);
  expect(keepFigures(path, [])).toEqual(next);
});

test('a file with other content is refused as the history, and stays as it is', () => {
  const [path, text] = [join(folder, 'operations.jsonl'), '{"type":"operation"}\n'.repeat(2)];
  writeFileSync(path, text);
  expect(() => keepFigures(path, [resultOf(cells[0] ?? '')])).toThrow('it has other content');
  expect(readFileSync(path, 'utf8')).toBe(text);
});
