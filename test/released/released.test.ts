import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { jobMetrics } from '../../src/alerts/job-metrics.ts';
import { readApplication } from '../../src/application/read-application.ts';
import { parseClusterFile } from '../../src/cluster/external/cluster-file.ts';
import { daySchema } from '../../src/gameday/day.ts';
import { findMistakes } from '../../src/gameday/find-mistakes.ts';
import { renderDay } from '../../src/gameday/page.ts';
import { readPlan } from '../../src/gameday/read-plan.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { keepFigures } from '../../src/report/matrix/releases.ts';
import { isControl, readResult } from '../../src/report/matrix/results.ts';
import { readRun } from '../../src/record/journal/read.ts';
import { eventsOf, type RecordedRun } from '../../src/record/journal/recorded-run.ts';
import { action } from '../../src/record/sequence.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import { drillHere } from '../fixtures/drill.ts';

/** What users stored with any release opens. */
const released = fileURLToPath(new URL('.', import.meta.url));
const versions = globSync('*/', { cwd: released }).map((path) => basename(path));

let unpacked: string;
beforeAll(() => {
  unpacked = mkdtempSync(join(tmpdir(), 'drill-released-'));
  for (const packed of globSync('**/*.gz', { cwd: released })) {
    const path = join(unpacked, packed.slice(0, -'.gz'.length));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, gunzipSync(readFileSync(join(released, packed))));
  }
});
afterAll(() => rmSync(unpacked, { recursive: true }));

test('there are fixtures of each released version', () => {
  expect(versions.toSorted()).toEqual(['0.1', '0.2', '0.3', '0.4']);
});

// The first one loads most of drill, which takes long on a busy machine.
describe.each(versions)('%s', { timeout: 180_000 }, (version) => {
  const own = (pattern: string): string[] =>
    globSync(`${version}/${pattern}`, { cwd: released }).map((path) => join(released, path));
  const saved = (pattern: string): string[] =>
    globSync(`${version}/${pattern}`, { cwd: unpacked }).map((path) => join(unpacked, path));
  // The report of a repair has no operations to check.
  const drills = (): string[] => saved('results/**/journal.jsonl').map(dirname);

  test('its plans, cluster files and application files are accepted', async () => {
    for (const plan of own('gamedays/*.yaml'))
      expect(await findMistakes(readPlan(plan).plan)).toEqual([]);
    for (const path of own('clusters/*.yaml')) expect(parseClusterFile(path)).toEqual(yamlIn(path));
    for (const path of own('applications/*.yaml')) {
      const names = readApplication(path).probes.map(({ name }) => name);
      expect(names).toEqual(Object.keys((yamlIn(path) as { probes: object }).probes));
    }
  });

  test('its backups are verified with their manifests', async () => {
    const backups = saved('**/backups/*.db');
    expect(backups).not.toEqual([]);
    for (const backup of backups) {
      const { exitCode, stdout } = await drillHere(['backup', 'verify', backup, '--json']);
      expect({ exitCode, stdout }).toMatchObject({ exitCode: 0 });
    }
  });

  test('`drill check` finds in its runs what it found then', async () => {
    for (const folder of drills()) {
      const then = verdictsOf(await readRun(folder));
      const { stdout } = await drillHere(['check', folder, '--json']);
      const now = JSON.parse(stdout) as { verdicts: Verdict[] };
      expect(Object.fromEntries(now.verdicts.map(stateOf))).toMatchObject({
        ...Object.fromEntries(then.map(stateOf)),
        ...corrected[version],
        ...corrected[basename(folder)],
      });
    }
  });

  // Before `drill report` writes them anew.
  test('`drill merge` reads each of its results', async () => {
    for (const path of saved('**/run.json')) {
      const { outcome } = JSON.parse(readFileSync(path, 'utf8')) as RunJson;
      const json = (await readResult(dirname(path)))?.json;
      expect(json && (isControl(json) ? outcome : json.outcome)).toBe(outcome);
    }
  });

  test('`drill report` shows all that its runs recorded', async () => {
    for (const folder of saved('**/journal.jsonl').map(dirname)) {
      const run = await readRun(folder);
      const written = JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8')) as RunJson;
      await drillHere(['report', folder, '--reporter', 'html', '--reporter', 'json']);
      expect(JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8'))).toMatchObject({
        ...written,
        headline: expect.any(String),
        // They counted the time of the revert, too.
        faults: written.faults.map((fault) => ({ ...fault, endMs: expect.any(Number) })),
        verdicts: written.verdicts.map(withUnlimitedSkipped),
      });
      const page = textOf(readFileSync(join(folder, 'report.html'), 'utf8'));
      expect(
        shownOf(run).filter((text) => !page.includes(textOf(text.slice(0, shownCharacters)))),
      ).toEqual([]);
    }
  });

  test('`drill merge` finds in its matrix results what they said', async () => {
    for (const path of saved('**/matrix.json')) {
      const merged = join(unpacked, 'merged');
      await drillHere(['merge', dirname(path), '--output', merged, '--reporter', 'json']);
      expect(matrixOf(join(merged, 'matrix.json'))).toMatchObject(matrixOf(path));
    }
  });

  test('its sequences are read whole', () => {
    for (const path of saved('**/sequence.json')) {
      const stored: unknown = JSON.parse(readFileSync(path, 'utf8'));
      expect(action.array().parse(stored)).toEqual(stored);
    }
  });

  test('`drill history` prints every operation of its runs', async () => {
    for (const folder of drills()) {
      const { history } = await readRun(folder);
      const { stdout } = await drillHere(['history', folder]);
      const operations = linesOf(stdout).filter((line) => 'startMs' in JSON.parse(line));
      expect(operations).toHaveLength(history.operationCount);
    }
  });
});

describe('other files of 0.4', () => {
  const saved = (path: string): string => join(unpacked, '0.4', path);
  const textIn = (path: string): string => readFileSync(saved(path), 'utf8');

  test('a game day is read whole, and merged', async () => {
    const folder = 'days/gameday-pause-a-follower-20270110T072400';
    const stored: unknown = JSON.parse(textIn(`${folder}/gameday.json`));
    const day = daySchema.parse(stored);
    expect(day).toMatchObject(stored as object);
    expect(renderDay(day, { nowMs: day.endedMs ?? 0 })).toContain('The dashboard showed it');
    const merged = await drillHere(['merge', saved(folder), '--output', saved('merged')]);
    expect(merged).toMatchObject({ exitCode: 0 });
  });

  test('the figures of `merge --history` are read whole', () => {
    const releases = linesOf(textIn('figures.jsonl')).map((line): unknown => JSON.parse(line));
    expect(keepFigures(saved('figures.jsonl'), [])).toEqual({ releases, notices: [] });
  });

  test('a failed backup keeps the last success in a metrics file', () => {
    const before = textIn('etcd-backup.prom');
    const after = jobMetrics({ job: 'backup', name: 'etcd-backup', exitCode: 3 }, before);
    expect(after).toBe(before.replace(/ 0\n$/, ' 3\n'));
  });

  test('`backup verify --json` prints what it printed then', async () => {
    const then = JSON.parse(textIn('verified.json')) as { summary: object };
    const { stdout } = await drillHere(['backup', 'verify', saved('backups'), '--json']);
    const summary = { ...then.summary, path: expect.stringMatching(/-r59\.db$/) };
    expect(JSON.parse(stdout)).toMatchObject({ ...then, summary });
  });
});

/** Verdicts that were wrong then: by release, or by run. */
const corrected: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // Nothing in these runs could have failed the checks.
  '0.1': { 'watch.resumable': 'not-exercised', 'watch.filter': 'not-exercised' },
  // Nobody can lead while the power of all members is cut.
  'scenario-20261220-165335-0253': { elects: 'held' },
};

/** 0.4 passed the probe `status`, which has no limit. The changelog has the step. */
const withUnlimitedSkipped = (verdict: RunJson['verdicts'][number]): object =>
  verdict.measurements.some(({ name }) => name === 'probe.outage.status')
    ? { ...verdict, status: 'not-exercised' }
    : verdict;

/** A report cuts longer texts. */
const shownCharacters = 200;

/** Without the folders of its runs, which are relative to it. */
const matrixOf = (path: string): object =>
  JSON.parse(readFileSync(path, 'utf8'), (key, value: unknown) =>
    key === 'folder' ? undefined : value,
  ) as object;

const yamlIn = (path: string): unknown => parse(readFileSync(path, 'utf8'));
const linesOf = (text: string): string[] => text.trim().split('\n');
const verdictsOf = (run: RecordedRun): Verdict[] =>
  eventsOf(run, 'verdict').map(({ verdict }) => verdict);
const stateOf = ({ assertion, status }: Verdict): [string, string] => [assertion, status];

/** Titles, evidence and results, as people read them. */
const shownOf = (run: RecordedRun): string[] => [
  ...eventsOf(run, 'step.started').map(({ step }) => step),
  ...eventsOf(run, 'fault.injecting').map(({ title }) => title),
  ...eventsOf(run, 'fault.proved').flatMap(({ evidence }) => evidence),
  ...eventsOf(run, 'fault.healed').flatMap(({ evidence }) => evidence),
  ...eventsOf(run, 'warning').map(({ message }) => message),
  ...verdictsOf(run).flatMap(({ title, summary }) => [title, summary]),
];

/** Without markup, spaces and characters that HTML escapes. */
const textOf = (html: string): string =>
  html.replaceAll(/<[^>]*>/g, '').replaceAll(/&#?\w+;|[\s&<>"'`]/g, '');
