import { expect, test } from 'vitest';
import { excuse } from '../../src/assertions/time/excuses.ts';
import { writeGapWithin } from '../../src/assertions/write-gap-within.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  leaderSeen,
  load,
  memberState,
  notOk,
  put,
  runOf,
} from '../fixtures/run-builder.ts';

const assertion = writeGapWithin('500ms', { during: 'defragment' });
const aPut = { kind: 'put', key: 'k', value: 'v' } as const;

const step = (member: string, startMs: number, endMs: number): JournalEvent[] => {
  const named = { id: 'defragment', step: `shrink ${member}` };
  return [
    { type: 'step.started', t: startMs, ...named },
    { type: 'step.ended', t: endMs, ...named, outcome: 'done' },
  ];
};
/** Writes every 100 ms, each acknowledged after 5 ms. */
const steady = (fromMs: number, toMs: number) =>
  Array.from({ length: (toMs - fromMs) / 100 }, (_, nth) =>
    put('k', fromMs + nth, { at: fromMs + nth * 100 }),
  );
const events = [...step('m1', 1000, 2000), ...step('m2', 3000, 4000)];

test('passes, and measures the longest gap of each step', () => {
  const operations = [...steady(500, 1200), ...steady(1500, 5000)];
  expect(assertion.judge(runOf({ events, operations }))).toEqual({
    assertion: 'write-gap-within',
    title: 'Writes continue during planned operations',
    status: 'held',
    summary: 'Writes paused for at most 400 ms (limit 500 ms) in 2 steps',
    counts: { steps: 2, writes: 17 },
    measurements: [
      {
        name: 'write-gap.1',
        label: 'Longest write gap: shrink m1',
        value: 400,
        unit: 'ms',
        bound: 500,
      },
      {
        name: 'write-gap.2',
        label: 'Longest write gap: shrink m2',
        value: 100,
        unit: 'ms',
        bound: 500,
      },
    ],
  });
});

test('rejects a gap that starts before a step and ends in it', () => {
  const operations = [...steady(500, 900), ...steady(1400, 5000)];
  expect(assertion.judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    summary: 'No write acknowledged for 600 ms (limit 500 ms) during "shrink m1"',
  });
});

test('rejects writes that stop for good within the limit', () => {
  const patient = writeGapWithin('10s', { during: 'defragment' });
  const operations = [...steady(500, 3200), notOk('unknown', aPut, { at: 3200, tookMs: 3000 })];
  expect(patient.judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    summary:
      'Writes never resumed after "shrink m2" began: clients tried for 3.1 s after the last one at 3.1 s',
  });
});

test('rejects writes that never resume', () => {
  const operations = [...steady(500, 3200), notOk('unknown', aPut, { at: 3200, tookMs: 3000 })];
  expect(assertion.judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    violations: [{ moments: [{ t: 3000, text: 'shrink m2' }] }],
  });
});

test('rejects a step without acknowledged writes, even if there were none before', () => {
  const operations = Array.from({ length: 40 }, (_, nth) =>
    notOk('unknown', aPut, { at: 900 + nth * 100 }),
  );
  expect(assertion.judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    violations: [
      {
        message: 'No write acknowledged for 3.9 s (limit 500 ms) during "shrink m1"',
      },
      {
        message: 'No write acknowledged for 3.9 s (limit 500 ms) during "shrink m2"',
      },
    ],
  });
});

test('ignores the time after the load', () => {
  const operations = [...steady(500, 3950), put('last', 90, { at: 9000 })];
  const ended: JournalEvent = { type: 'load.ended', t: 4000, counts: {} };
  expect(assertion.judge(runOf({ events, operations })).status).toBe('violated');
  expect(assertion.judge(runOf({ events: [...events, ended], operations })).status).toBe('held');
});

test('finds steps by their titles in journals without step ids', () => {
  const old: JournalEvent[] = [
    { type: 'step.started', t: 1000, step: 'defragment m1' },
    { type: 'step.ended', t: 2000, step: 'defragment m1', outcome: 'done' },
  ];
  const { counts } = assertion.judge(runOf({ events: old, operations: steady(500, 5000) }));
  expect(counts).toEqual({ steps: 1, writes: 10 });
  const other: JournalEvent = { type: 'step.started', t: 3000, step: 'go on', id: 'rest' };
  expect(assertion.judge(runOf({ events: [...old, other] })).status).toBe('inconclusive');
});

test('is inconclusive without the step, or if no write was tried during it', () => {
  expect(assertion.judge(runOf({ operations: steady(500, 5000) }))).toMatchObject({
    status: 'inconclusive',
    summary: 'The run has no step with the id "defragment"',
  });
  expect(assertion.judge(runOf({ events, operations: steady(500, 900) }))).toMatchObject({
    status: 'inconclusive',
    summary:
      'No write was tried during "shrink m1" (1 s). No write was tried during "shrink m2" (1 s)',
  });
});

test('is inconclusive if nobody wrote in the whole run, however short the steps are', () => {
  const patient = writeGapWithin('10s', { during: 'defragment' });
  expect(patient.judge(runOf({ events })).status).toBe('inconclusive');
  expect(patient.judge(runOf({ events, operations: steady(500, 900) })).status).toBe(
    'inconclusive',
  );
  const around = [...steady(500, 900), ...steady(4500, 5000)];
  expect(patient.judge(runOf({ events, operations: around })).status).toBe('held');
});

test('a stall of the machine excuses only the gap that it was in', () => {
  const operations = [...steady(500, 1100), ...steady(1900, 5000)];
  const judged = (t: number) => {
    const stall: JournalEvent = { type: 'stall', t, where: 'drill', lastedMs: 400 };
    const run = runOf({ events: [...events, stall], operations });
    return excuse(run, assertion.judge(run)).status;
  };
  expect(judged(1800)).toBe('inconclusive');
  expect(judged(2400)).toBe('violated');
});

test('rejects writes that stop for good after the last step', () => {
  const stall: JournalEvent = { type: 'stall', t: 1800, where: 'drill', lastedMs: 600 };
  const tries = Array.from({ length: 60 }, (_, nth) =>
    notOk('unknown', aPut, { at: 5000 + nth * 100 }),
  );
  const run = runOf({
    events: [...load({ endMs: 11_000 }), ...events],
    operations: [...steady(500, 5000), ...tries],
  });
  expect(assertion.judge(run)).toMatchObject({
    status: 'violated',
    summary:
      'Writes never resumed after "shrink m2" began: clients tried for 6 s after the last one at 4.91 s',
  });
  // An earlier gap that a stall of the machine excuses does not hide it.
  const stalled = runOf({
    events: [...load({ endMs: 11_000 }), ...events, stall],
    operations: [...steady(500, 1200), ...steady(1800, 5000), ...tries],
  });
  expect(excuse(stalled, assertion.judge(stalled)).status).toBe('violated');
});

test.each([
  ['while the scenario has stopped its clients', 1500, 4000, 'held'],
  ['that began long before that', 2900, 4000, 'violated'],
  ['that goes on after that', 1500, 3000, 'violated'],
])('a gap %s', (_, beganMs, t, status) => {
  const idle = { type: 'observation', t, name: 'idle', data: { beganMs } } as const;
  const operations = [...steady(500, 1500), ...steady(4000, 5000)];
  const run = runOf({ events: [...step('m1', 1000, 4500), idle], operations });
  expect(assertion.judge(run).status).toBe(status);
});

test('says how long the load was idle, and does not pass a member that was stopped meanwhile', () => {
  const idle = { type: 'observation', t: 4000, name: 'idle', data: { beganMs: 1500 } } as const;
  const operations = [...steady(500, 1500), ...steady(4000, 5000)];
  const judged = (...more: JournalEvent[]) =>
    assertion.judge(runOf({ events: [...step('m1', 1000, 4500), idle, ...more], operations }));
  expect(judged().summary).toContain('. Not checked: 2.5 s in which the load was idle');
  expect(judged(memberState('m1', 'stopped', 2000))).toMatchObject({
    status: 'inconclusive',
    summary:
      'm1 was stopped while the load was idle or just before, so no client saw whether writes paused',
  });
});

test('is inconclusive if the load only reads', () => {
  const reads = load({ endMs: 5000 }).map((event) => ({ ...event, writesPerSecond: 0 }));
  const operations = [900, 1900, 3500, 5100].map((at) => put('k', at, { at }));
  expect(assertion.judge(runOf({ events: [...reads, ...events], operations }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('The load writes too rarely to tell'),
  });
});

test('names the option that is wrong if the step is not a second argument', () => {
  const untyped = writeGapWithin as (options: unknown) => unknown;
  expect(() => untyped({ within: '1s', during: 'restart' })).toThrow(/are wrong[^]*at within/);
});

test('counts a gap that the last action of a step causes, although a write ends just after it', () => {
  const operations = [...steady(500, 2000), put('k', 9000, { at: 1999 }), ...steady(2900, 5000)];
  const statusWith = (...more: JournalEvent[]) => {
    const all = [leaderSeen('m1', 2, 100), ...events, ...more].toSorted((a, b) => a.t - b.t);
    return assertion.judge(runOf({ events: all, operations })).status;
  };
  const expelled = (member: string, t: number) =>
    ({ type: 'membership', t, member, standing: 'out' }) as const;
  expect(statusWith(expelled('m1', 1999))).toBe('violated');
  expect(statusWith(expelled('m1', 2001))).toBe('held');
  expect(statusWith(expelled('m3', 1999), memberState('m1', 'killed', 2001))).toBe('held');
});

test.each([
  [3100, 'held'],
  [3900, 'violated'],
])('after a lost quorum until 3 s, a step in which writes resume at %i ms is %s', (ms, status) => {
  const lost = ['m2', 'm3'].flatMap((member) => [
    memberState(member, 'killed', 1000),
    memberState(member, 'running', 3000),
  ]);
  const run = runOf({
    events: [...lost, ...step('m1', 3050, 6000), ...load({ endMs: 6900 })],
    operations: [
      ...steady(0, 1000),
      notOk('unknown', aPut, { at: 1000, tookMs: 2000 }),
      ...steady(ms, 6900),
    ],
  });
  expect(assertion.judge(run).status).toBe(status);
});

test('the time under an earlier disk stall does not count for a step', () => {
  const stall = faultEvents({ name: 'disk-stall', injectedMs: 1000, healingMs: 3000 });
  const run = runOf({
    events: [...stall, ...step('m1', 3200, 6000), ...load({ endMs: 6900 })],
    operations: [
      ...steady(0, 1000),
      notOk('unknown', aPut, { at: 1000, tookMs: 2000 }),
      ...steady(3300, 6900),
    ],
  });
  expect(assertion.judge(run).status).toBe('held');
});

test.each([
  [2520, 'held'],
  [4100, 'inconclusive'],
  [9000, 'violated'],
])('a step after the leader was killed, if writes resume at %i ms: %s', (resumedMs, status) => {
  const killed = [leaderSeen('m1', 2, 10), memberState('m1', 'killed', 1000)];
  const run = runOf({
    events: [...killed, ...step('m2', 2500, 10_000), ...load({ endMs: 11_000 })],
    operations: [
      ...steady(0, 1000),
      notOk('unknown', aPut, { at: 1000, tookMs: resumedMs - 1000 }),
      ...steady(resumedMs, 11_000),
    ],
  });
  expect(assertion.judge(run).status).toBe(status);
});

test('a long election timeout makes room for a long election before the step', () => {
  const killed = [leaderSeen('m1', 2, 10), memberState('m1', 'killed', 1000)];
  const run = runOf({
    spec: { electionMs: 5000, heartbeatMs: 500 },
    events: [...killed, ...step('m2', 8000, 10_000), ...load({ endMs: 11_000 })],
    operations: [
      ...steady(0, 1000),
      notOk('unknown', aPut, { at: 1000, tookMs: 7000 }),
      ...steady(8020, 11_000),
    ],
  });
  expect(assertion.judge(run).status).toBe('held');
});

test.each([
  [
    'a kill, and the run is stopped',
    [...load(), memberState('m1', 'killed', 8950)],
    'inconclusive',
  ],
  [
    'a kill, and the run ends',
    [...load({ endMs: 19_000 }), memberState('m1', 'killed', 8950)],
    'violated',
  ],
  [
    'a later kill, and the run is stopped',
    [...load(), memberState('m1', 'killed', 11_000)],
    'inconclusive',
  ],
  ['nothing, and the run is stopped', load(), 'violated'],
])('after the last step, an outage follows %s in it', (_, loaded, status) => {
  const failed = [9000, 12_000, 15_000, 18_000].map((at) => notOk('unknown', aPut, { at }));
  const run = runOf({
    events: [...events, ...loaded],
    operations: [...steady(500, 9000), ...failed],
  });
  expect(assertion.judge(run).status).toBe(status);
});

test('a compaction that times out after the last write is no gap', () => {
  const slow = notOk('unknown', { kind: 'compact', revision: 5 }, { at: 3950, tookMs: 3000 });
  const judged = (...operations: (typeof slow)[]) => assertion.judge(runOf({ events, operations }));
  expect(judged(...steady(500, 4000), slow)).toEqual(judged(...steady(500, 4000)));
});

test.for([
  [2000, [], 'held'],
  [6000, [], 'inconclusive'],
  [6000, faultEvents({ injectedMs: 3000, revertedMs: 8000 }), 'held'],
] as const)('a gap of %i ms in the pause between two steps', ([gapMs, faults, status]) => {
  const operations = [...steady(500, 3000), ...steady(3000 + gapMs, 14_000)];
  const waiting = notOk('unknown', aPut, { at: 3000, client: 2 });
  const run = runOf({
    events: [...step('m1', 1000, 2000), ...faults, ...step('m2', 12_000, 13_000)],
    operations: [...operations, waiting].toSorted((a, b) => a.returnedMs - b.returnedMs),
  });
  expect(assertion.judge(run).status).toBe(status);
});
