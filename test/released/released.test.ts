import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { findCommand } from '../../src/cli/drill.ts';
import { injectFlags, settleFault } from '../../src/cli/fault/settle-fault.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { settleRun } from '../../src/cli/settle-run.ts';
import { clusterFile } from '../../src/cluster/external/cluster-file.ts';
import { findMistakes } from '../../src/gameday/find-mistakes.ts';
import { readPlan } from '../../src/gameday/read-plan.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { isControl, readResult } from '../../src/report/matrix/results.ts';
import { readRun } from '../../src/record/journal/read.ts';
import { eventsOf, type RecordedRun } from '../../src/record/journal/recorded-run.ts';
import { action } from '../../src/record/sequence.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import { loadConfig } from '../../src/run/config.ts';
import { drillHere } from '../fixtures/drill.ts';

/** What users stored with any release opens, and programs for the newest release work. */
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
  expect(versions.toSorted()).toEqual(['0.1', '0.2', '0.3']);
});

describe('programs for the newest release', { timeout: 180_000 }, () => {
  const newest = join(released, '0.3');

  test('its command lines are accepted', async () => {
    const refused: string[] = [];
    for (const line of linesOf(readFileSync(join(newest, 'command-lines.txt'), 'utf8')))
      await accept(line).catch((error: unknown) => refused.push(`${line}: ${String(error)}`));
    expect(refused).toEqual([]);
  });

  test('its scenario and configuration are accepted', async () => {
    const config = await loadConfig(newest);
    expect(config).toMatchObject({ etcd: '3.5.16', members: 5, seed: 7 });
    const flags = readFlags('run', runFlags, [join(newest, 'scenario.ts')]);
    expect((await settleRun(flags, config)).cells).toHaveLength(1);
  });
});

// The first one loads most of drill, which takes long on a busy machine.
describe.each(versions)('%s', { timeout: 180_000 }, (version) => {
  const own = (pattern: string): string[] =>
    globSync(`${version}/${pattern}`, { cwd: released }).map((path) => join(released, path));
  const saved = (pattern: string): string[] =>
    globSync(`${version}/${pattern}`, { cwd: unpacked }).map((path) => join(unpacked, path));

  test('its plans and cluster files are accepted', async () => {
    for (const plan of own('gamedays/*.yaml'))
      expect(await findMistakes(readPlan(plan).plan)).toEqual([]);
    for (const path of own('clusters/*.yaml'))
      expect(clusterFile.parse(parse(readFileSync(path, 'utf8'))).members).not.toEqual([]);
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
    for (const folder of saved('**/journal.jsonl').map(dirname)) {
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
    for (const folder of saved('**/journal.jsonl').map(dirname)) {
      const { history } = await readRun(folder);
      const { stdout } = await drillHere(['history', folder]);
      const operations = linesOf(stdout).filter((line) => 'startMs' in JSON.parse(line));
      expect(operations).toHaveLength(history.operationCount);
    }
  });
});

/** Verdicts that were wrong then: by release, or by run. */
const corrected: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // Nothing in these runs could have failed the checks.
  '0.1': { 'watch.resumable': 'not-exercised', 'watch.filter': 'not-exercised' },
  // Nobody can lead while the power of all members is cut.
  'scenario-20261220-165335-0253': { elects: 'held' },
};

/** Reads a command line as `drill` does before it asks an engine or a cluster. */
async function accept(line: string): Promise<void> {
  const found = await findCommand(line.split(' ').slice(1));
  if (found === undefined) throw new Error('no such command');
  const { name, command, rest } = found;
  readFlags(name, command.flags, rest);
  if (name === 'run') await settleRun(readFlags(name, runFlags, rest), {});
  if (name === 'fault inject') settleFault(readFlags(name, injectFlags, rest));
}

/** A report cuts longer texts. */
const shownCharacters = 200;

/** Without the folders of its runs, which are relative to it. */
const matrixOf = (path: string): object =>
  JSON.parse(readFileSync(path, 'utf8'), (key, value: unknown) =>
    key === 'folder' ? undefined : value,
  ) as object;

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
