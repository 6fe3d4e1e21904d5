import { expect, test } from 'vitest';
import { probeAvailable } from '../../src/assertions/probe-available.ts';
import { probeExclusive } from '../../src/assertions/probe-exclusive.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import {
  attempts,
  downBetween,
  observation,
  probedRun,
  upBetween,
} from '../fixtures/probed-run.ts';
import { heldVerdicts, violatedVerdict } from '../fixtures/verdicts.ts';

const modelOf = (...given: Parameters<typeof judgedRun>) => reportModel(judgedRun(...given));

function judgedRun(events: readonly JournalEvent[], ofEtcd: readonly Verdict[], atMostOne = false) {
  const check = atMostOne
    ? probeExclusive({ probe: 'db' })
    : probeAvailable({ probe: 'db', maxGap: '3s' });
  const verdicts = [...ofEtcd, check.judge(probedRun(events))];
  const outcome = verdicts.some(({ status }) => status === 'violated') ? 'violated' : 'held';
  const end: JournalEvent[] = [
    ...verdicts.map((verdict): JournalEvent => ({ type: 'verdict', t: 31_000, verdict })),
    { type: 'run.ended', t: 31_000, outcome, exitCode: outcome === 'held' ? 0 : 1, reasons: [] },
  ];
  return probedRun([...events, ...end], { atMostOne });
}

test('the application comes first, and the figures of etcd say whose they are', () => {
  const restart = observation('part-restarted', 30_000, { part: 'kube-scheduler', host: 'cp1' });
  const { headline, keyFigures } = modelOf([...attempts('a', () => ({})), restart], heldVerdicts);
  expect(headline).toMatch(
    /^db: never down\. These parts of Kubernetes restarted: kube-scheduler on cp1\. .* In etcd, .*no acknowledged write was lost\./,
  );
  expect(keyFigures.slice(0, 2).map(({ label }) => label)).toEqual([
    'db: longest outage',
    'Time to elect (etcd)',
  ]);
});

test('the headline names services that ended', () => {
  const ended = [
    observation('client', 0, { name: 'pg1' }),
    observation('client-ended', 30_000, { name: 'pg1' }),
    observation('client-ended', 30_000, { name: 'pg2', exitCode: 0 }),
  ];
  expect(modelOf([...attempts('a', () => ({})), ...ended], heldVerdicts).headline).toContain(
    'db: never down. pg1 restarted; pg2 exited with 0 and stayed down.',
  );
});

test('its failure comes before those of etcd, and is told once', () => {
  const { headline, probes } = modelOf(attempts('a', downBetween(12_000, 17_000)), [
    violatedVerdict,
  ]);
  expect(headline).toMatch(/^db: down for 5.01 s [^]*”\. 1 check of etcd failed\./);
  expect(headline.split('db:')).toHaveLength(2);
  expect(probes[0]?.spans.filter(({ state }) => state === 'down')).toMatchObject([
    { startMs: 12_000, endMs: 17_010 },
  ]);
});

test('the evidence of a failed probe has its lane, and its figure is marked', () => {
  const page = renderReport(judgedRun(attempts('a', downBetween(12_000, 17_000)), heldVerdicts));
  const [evidence] = /<article class="card" id="proof-1-1">.*?<\/article>/s.exec(page) ?? [];
  expect(evidence).toContain('<title>db: down</title>');
  expect(page.match(/<b class="missed">[^<]*/g)).toEqual(['<b class="missed">✗ 5.01 s']);
});

test('a probe with one holder has a lane for each place', () => {
  const events = [...attempts('a', upBetween(0, 18_000)), ...attempts('b', downBetween(0, 12_000))];
  const lanes = modelOf(events, heldVerdicts, true).probes;
  expect(lanes.map(({ name, spans }) => [name, ...spans.map(({ state }) => state)])).toEqual([
    ['db on a', 'holds', 'overlap'],
    ['db on b', 'holds', 'overlap'],
  ]);
});
