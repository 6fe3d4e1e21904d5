import { expect, test } from 'vitest';
import { countFailures, failedAmong, hasFailed, withLast } from '../../src/cli/shrink.ts';
import type { Found } from '../../src/chaos/scenario-file.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';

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
  const replays = { runs: 4, enough: 1, workers: 2, interrupt: new AbortController().signal };
  expect(await countFailures(async () => undefined, replays)).toEqual({ runs: 0, failures: 0 });
  expect(await countFailures(async () => false, replays)).toEqual({ runs: 4, failures: 0 });
  expect(await countFailures(async () => true, replays)).toEqual({ runs: 2, failures: 2 });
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
