import { expect, test } from 'vitest';
import type { Verdict } from '../../../src/record/verdict.ts';
import { reportModel } from '../../../src/report/model.ts';
import { keyFigures } from '../../../src/report/model/key-figures.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';
import { faultEvents, runOf } from '../../fixtures/run-builder.ts';
import { shownOnTerminal } from '../../fixtures/screen.ts';
import { verdictOf } from '../../fixtures/results.ts';

const recovered: Verdict = {
  assertion: 'recovers-within',
  title: 'Writes resume in time',
  status: 'held',
  summary: 'Writes resumed after 1 s (limit 5 s)',
  counts: {},
  measurements: [{ name: 'rto.cluster', label: 'RTO of the cluster', value: 1000, unit: 'ms' }],
};
const labels = (endMs: number): string[] =>
  keyFigures(
    [recovered],
    { longestWriteGap: { startMs: 10_000, endMs }, acknowledgedWrites: 9 },
    [],
  ).map(({ label }) => label);

test('shows the longest time without a write only if the recovery time is shorter', () => {
  expect(labels(11_000)).toEqual(['RTO of the cluster', 'Acknowledged writes']);
  expect(labels(30_000)).toEqual([
    'RTO of the cluster',
    'Longest time without a write',
    'Acknowledged writes',
  ]);
});

test('an incomplete history gives no count of writes and no outage', () => {
  const whole = partitionRun();
  const cut = { ...whole, history: { ...whole.history, cut: 'history.bin is cut off.' } };
  const labelsOf = (run: typeof whole) => reportModel(run).keyFigures.map(({ label }) => label);
  expect(labelsOf(whole)).toContain('Acknowledged writes');
  expect(labelsOf(cut)).not.toContain('Acknowledged writes');
  expect(reportModel(cut).outages).toEqual([]);
  expect(shownOnTerminal(cut, { verbose: true })).toContain('failed in the incomplete history');
});

test.each([
  [1000, []],
  [9000, ['RTO']],
])('a check that did not pass has measured %i ms of its 5 s: %j', (value, shown) => {
  const measurements = [
    { name: 'rto.cluster', label: 'RTO', value, unit: 'ms', bound: 5000 } as const,
  ];
  const open: Verdict = { ...recovered, status: 'inconclusive', measurements };
  expect(keyFigures([open], null, []).map(({ label }) => label)).toEqual(shown);
});

test('a momentary fault has no duration', () => {
  const events = faultEvents().map((event) =>
    event.type === 'fault.injecting' ? { ...event, momentary: true as const } : event,
  );
  const [momentary, lasting] = [events, faultEvents()].map((own) =>
    reportModel(runOf({ events: own })),
  );
  expect(lasting?.keyFigures.map(({ label }) => label)).toContain('Fault active');
  expect(momentary?.keyFigures.map(({ label }) => label)).not.toContain('Fault active');
});

test('shows the lower of two rates', () => {
  const rates = [600, 50].map((value) =>
    verdictOf('throughput', 'held', [
      { name: 'throughput', label: 'T', value, unit: 'per-second' },
    ]),
  );
  expect(keyFigures(rates, null, []).map(({ value }) => value)).toEqual([50]);
});
