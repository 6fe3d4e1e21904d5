import { expect, onTestFinished, test } from 'vitest';
import { countFailures, failedAmong, hasFailed } from '../../src/chaos/replay.ts';
import { withLast } from '../../src/chaos/shrink.ts';
import type { Found } from '../../src/chaos/scenario-file.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { drillHere } from '../fixtures/drill.ts';
import { resultOf, verdictOf } from '../fixtures/results.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const verdict = (assertion: string, status: 'held' | 'inconclusive'): Verdict => ({
  assertion,
  status,
  title: '',
  summary: '',
  counts: {},
  measurements: [],
});
const open: Pick<RunJson, 'outcome' | 'reasons'> = { outcome: 'inconclusive', reasons: [] };
const idle = [verdict('triggered', 'inconclusive')];

test('a sequence whose actions are not possible does not fail', () => {
  expect(hasFailed({ ...open, verdicts: idle }, ['durable'])).toBe(false);
});

test('a run that broke off, or could not be judged, tells nothing', () => {
  const verdicts = [...idle, verdict('durable', 'inconclusive')];
  expect(hasFailed({ ...open, verdicts }, ['durable'])).toBeUndefined();
  expect(hasFailed({ ...open, reasons: ['late'], verdicts: idle }, ['durable'])).toBeUndefined();
});

test('a run in which only another check failed tells nothing if the wanted one could not judge', () => {
  const verdicts = [verdict('durable', 'inconclusive'), verdict('converges', 'held')];
  const violated = { outcome: 'violated' as const, reasons: [] };
  expect(hasFailed({ ...violated, verdicts }, ['durable'])).toBeUndefined();
  expect(hasFailed({ ...violated, verdicts }, ['converges'])).toBe(false);
});

test('a sequence that has failed once does not count as one that never fails', () => {
  const found: Found = {
    sequence: [],
    times: 1,
    members: 3,
    etcd: '3.7.3',
    cluster: {},
    flags: [],
    checks: ['durable'],
    runs: 3,
    failures: 1,
  };
  expect(withLast(found, { ...found, runs: 5, failures: 0 })).toMatchObject({
    runs: 8,
    failures: 1,
  });
  expect(withLast(found, { ...found, runs: 5, failures: 4 })).toMatchObject({
    runs: 5,
    failures: 4,
  });
});

test('a sequence that is always inconclusive does not end the search', async () => {
  const unclear: number[] = [];
  const onUnclear = (count: number) => unclear.push(count);
  const interrupt = new AbortController().signal;
  const replays = { runs: 4, enough: 1, workers: 2, interrupt, onUnclear };
  expect(await countFailures(async () => undefined, replays)).toEqual({ runs: 0, failures: 0 });
  expect(await countFailures(async () => false, replays)).toEqual({ runs: 4, failures: 0 });
  expect(await countFailures(async () => true, replays)).toEqual({ runs: 2, failures: 2 });
  expect(unclear).toEqual([16]);
});

test('names only the checks that failed in a replay', () => {
  const verdicts = [
    verdict('converges', 'held'),
    { ...verdict('watch.bookmarkable', 'held'), status: 'violated' as const, violations: [] },
  ];
  expect(failedAmong(verdicts, ['converges', 'watch.bookmarkable'])).toEqual([
    'watch.bookmarkable',
  ]);
});

test('a check that replays do not have is refused, and does not count as passed', () => {
  const passed = { outcome: 'held' as const, reasons: [], verdicts: [verdict('durable', 'held')] };
  expect(() => hasFailed(passed, ['recovers-within'])).toThrow('cannot fail recovers-within');
});

/** Shrinks a run of one action, with replays that all end like this. */
async function shrinkWith(end: Partial<RunJson>, ...flags: string[]) {
  using run = temporaryFolder();
  using replay = temporaryFolder();
  const actions = [{ at: 'recovery', do: 'defragment', on: 'leader' }];
  const { events } = runOf({
    events: [
      { type: 'observation', t: 1000, name: 'sequence', data: { actions } },
      { type: 'verdict', t: 9000, verdict: verdictOf('durable', 'violated') },
    ],
  });
  written(run.path, events.map((event) => `${JSON.stringify(event)}\n`).join(''), 'journal.jsonl');
  written(replay.path, JSON.stringify(resultOf('chaos', end).json), 'run.json');
  const { argv } = process;
  onTestFinished(() => void (process.argv = argv));
  const program = `process.send(${JSON.stringify(replay.path)}, () => process.disconnect())`;
  process.argv = argv.with(1, written(replay.path, program, 'drill.cjs'));
  return await drillHere(['shrink', run.path, '--output', replay.path, '--workers', '1', ...flags]);
}

test('says what a replay could not remove, with exit code 4', async () => {
  const { exitCode, stderr } = await shrinkWith({
    outcome: 'unhealed',
    reasons: ['The containers are left'],
    verdicts: [verdictOf('durable', 'violated')],
  });
  expect(stderr).toContain('The containers are left');
  expect(exitCode).toBe(4);
});

test('replays use the network that it is given', async () => {
  const flags = ['--publish', '10.0.0.1', '--subnet', '10.99.0.0/24'];
  const failed = { outcome: 'violated' as const, verdicts: [verdictOf('durable', 'violated')] };
  expect((await shrinkWith(failed, ...flags)).stdout).toContain(flags.join(' '));
});

test('says why replays could not run, instead of calling the failure not reproduced', async () => {
  const { exitCode, stdout, stderr } = await shrinkWith({
    outcome: 'error',
    reasons: ['No space left on device'],
    verdicts: [],
  });
  expect(stderr.match(/No space left on device/g)).toHaveLength(1);
  expect(stdout).toContain('No replay had a verdict');
  expect(exitCode).toBe(2);
});

test('a check that failed only before the last runs has failed with the sequence', () => {
  const best = {
    checks: ['durable', 'watch.bookmarkable'],
    runs: 2,
    failures: 2,
  } as unknown as Found;
  const last = { ...best, checks: ['watch.bookmarkable'], runs: 5, failures: 5 };
  expect(withLast(best, last).checks).toEqual(best.checks);
});
