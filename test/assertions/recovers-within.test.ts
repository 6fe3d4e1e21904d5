import { describe, expect, test } from 'vitest';
import { excuseStalls } from '../../src/assertions/evidence/stalls.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import type { Cut, JournalEvent } from '../../src/record/journal/events.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import {
  elected,
  faultEvents,
  flappingEvents,
  isolate,
  leaderSeen,
  learnerFromStart,
  notOk,
  ok,
  onlyLinks,
  powerLossEvents,
  put,
  runOf,
  load,
  membersDown,
  memberState,
  membership,
  stillRunning,
  three,
} from '../fixtures/run-builder.ts';

const assertion = recoversWithin('5s');
const judge = assertion.judge;
const aPut = { kind: 'put', key: 'k', value: 'v' } as const;

/** A write acknowledged on `member` every 100 ms, 5 ms after it was sent. */
function steady(member: string, fromMs: number, toMs: number): Operation[] {
  const steps = Math.round((toMs - fromMs) / 100);
  return Array.from({ length: steps }, (_, step) =>
    put('k', fromMs + step, { at: fromMs + step * 100, member }),
  );
}

test('stores its limit in milliseconds', () => {
  expect(assertion.options).toEqual({ within: 5000 });
});

describe('with a quorum', () => {
  const events = faultEvents({ cut: isolate(['m1']) });
  const stuck = notOk('unknown', aPut, { at: 9950, tookMs: 7000 });

  test('passes, and measures the cluster and each endpoint', () => {
    const operations = [
      ...steady('m1', 8000, 9900),
      stuck,
      ...steady('m1', 21_000, 22_000),
      ...steady('m2', 8000, 10_000),
      notOk('unknown', aPut, { at: 9950, tookMs: 1000, member: 'm2' }),
      ...steady('m2', 11_200, 22_000),
    ];
    expect(judge(runOf({ events, operations }))).toEqual({
      assertion: 'recovers-within',
      title: 'Writes resume in time',
      status: 'held',
      summary: 'Writes resumed after 1.3 s (limit 5 s)',
      counts: { faults: 1 },
      measurements: [
        { name: 'rto.cluster', label: 'RTO of the cluster', value: 1300, unit: 'ms', bound: 5000 },
        { name: 'rto.endpoint.m1', label: 'RTO of m1', value: 11_200, unit: 'ms' },
        {
          name: 'rto.endpoint.m1.after-heal',
          label: 'Recovery of m1 after the revert',
          value: 1005,
          unit: 'ms',
        },
        { name: 'rto.endpoint.m2', label: 'RTO of m2', value: 1300, unit: 'ms' },
      ],
    });
  });

  test.for([
    ['its longest pause', steady('m1', 21_000, 22_000), [10_600]],
    ['nothing if it never returns', [], []],
  ] as const)(
    'measures of a member that fails some time after the injection %s',
    ([, later, values]) => {
      const operations = [
        ...steady('m1', 8000, 10_500),
        notOk('unknown', aPut, { at: 10_450, tookMs: 7000 }),
        ...later,
        ...steady('m2', 8000, 22_000),
      ];
      const { measurements } = judge(runOf({ events, operations }));
      const own = measurements.filter(({ name }) => name === 'rto.endpoint.m1');
      expect(own.map(({ value }) => value)).toEqual(values);
    },
  );

  test('fails if the second outage under the same fault is too long', () => {
    const operations = [
      ...steady('m2', 8000, 10_000),
      ...steady('m2', 11_000, 12_000),
      ...steady('m2', 18_000, 22_000),
    ];
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'violated',
      summary: 'Writes resumed after 6.1 s (limit 5 s): "cut m1 off"',
    });
  });

  test('fails if writes never resume', () => {
    const operations = [...steady('m2', 8000, 10_000), notOk('unknown', aPut, { at: 25_000 })];
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'violated',
      summary:
        'Writes never resumed after "cut m1 off": clients tried for 15.1 s after the last one at 9.9 s',
    });
  });

  test('fails if writes resume, but then stop for good', () => {
    const operations = [
      ...steady('m2', 8000, 12_000),
      notOk('unknown', aPut, { at: 25_000, member: 'm2' }),
    ];
    expect(judge(runOf({ events, operations })).status).toBe('violated');
  });

  test('fails if writes stop for good within the limit', () => {
    const attempts = [14, 17, 20].map((s) =>
      notOk('unknown', aPut, { at: 1000 * s, member: 'm2', tookMs: 100 }),
    );
    const operations = [...steady('m2', 8000, 14_000), ...attempts];
    const summary =
      'Writes never resumed after "cut m1 off": clients tried for 6.2 s after the last one at 13.9 s';
    const patient = recoversWithin('10s');
    expect(patient.judge(runOf({ events, operations }))).toMatchObject({
      status: 'violated',
      summary,
    });
    // Clients were still trying when somebody stopped the run.
    const started: JournalEvent = { type: 'load.started', t: 0, clients: 10, description: '' };
    expect(patient.judge(runOf({ events: [...events, started], operations }))).toMatchObject({
      status: 'inconclusive',
      summary: `${summary.replace('6.2', '6.09')}, until the run was stopped`,
    });
  });

  test.for([
    [1, 15_000, 0, 'violated'],
    [1, 15_000, 900, 'inconclusive'],
    [2, 15_000, 0, 'inconclusive'],
    [2, 30_000, 0, 'violated'],
  ] as const)(
    'a step fails with %i at %i ms, after a stall of %i ms, and writes stay away: %s',
    ([exitCode, t, lastedMs, status]) => {
      const attempts = [14, 17, 20].map((s) =>
        notOk('unknown', aPut, { at: 1000 * s, member: 'm2' }),
      );
      const more: JournalEvent[] = [
        ...load({ endMs: 21_000 }),
        { type: 'step.started', t: t - 1000, step: 'Wait' },
        { type: 'stall', t, where: 'drill', lastedMs },
        { type: 'step.ended', t, step: 'Wait', outcome: 'failed', error: 'Timed out', exitCode },
      ];
      const operations = [...steady('m2', 8000, 14_000), ...attempts];
      expect(
        recoversWithin('10s').judge(runOf({ events: [...events, ...more], operations })).status,
      ).toBe(status);
    },
  );

  test('is inconclusive if the load stopped before the fault', () => {
    expect(judge(runOf({ events, operations: steady('m2', 8000, 10_000) }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No write was tried after "cut m1 off" was injected',
    });
  });

  test('is inconclusive if no write was acknowledged', () => {
    expect(judge(runOf({ events, operations: [stuck] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No write was acknowledged before "cut m1 off"',
    });
  });

  test('is inconclusive if the fault was never active', () => {
    const never = faultEvents({
      cut: isolate(['m1']),
      without: ['fault.injected', 'fault.proved'],
    });
    expect(judge(runOf({ events: never })).status).toBe('inconclusive');
  });
});

describe('without a quorum', () => {
  const events = faultEvents({ cut: onlyLinks([]), title: 'cut all' });

  test('passes, and measures from the revert', () => {
    const stuck = notOk('unknown', aPut, { at: 9950, tookMs: 7000, member: 'm2' });
    const operations = [...steady('m2', 8000, 10_000), stuck, ...steady('m2', 22_000, 23_000)];
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'held',
      summary: 'Writes resumed 2 s after the fault was reverted (limit 5 s)',
      measurements: [
        { name: 'rto.cluster', label: 'RTO of the cluster', value: 12_100, unit: 'ms' },
        { name: 'rto.cluster.after-heal', value: 2005, bound: 5000 },
        { name: 'rto.endpoint.m2', value: 12_100 },
        { name: 'rto.endpoint.m2.after-heal', value: 2005 },
      ],
    });
  });

  test('tells a second pause from the recovery', () => {
    const slow = faultEvents({ cut: onlyLinks([]), title: 'cut all', revertedMs: 27_000 });
    const operations = [
      ...steady('m2', 8000, 10_000),
      ...steady('m2', 21_000, 22_000),
      ...steady('m2', 25_000, 30_000),
    ];
    const { summary, measurements } = judge(runOf({ events: slow, operations }));
    expect(summary).toBe('Writes stopped again for 3.1 s after the fault was reverted (limit 5 s)');
    expect(measurements).toContainEqual({
      name: 'rto.cluster.after-heal',
      label: 'Recovery of the cluster after the revert',
      value: 1005,
      unit: 'ms',
      bound: 5000,
    });
  });

  test('fails if writes resume too late after the revert', () => {
    const operations = [...steady('m2', 8000, 10_000), ...steady('m2', 26_000, 27_000)];
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'violated',
      summary: 'Writes resumed 6 s after the fault was reverted (limit 5 s): "cut all"',
    });
  });

  test('fails if writes never resume after the revert', () => {
    const operations = [...steady('m2', 8000, 10_000), notOk('unknown', aPut, { at: 25_000 })];
    expect(judge(runOf({ events, operations })).status).toBe('violated');
  });

  test('is inconclusive if no write was tried after the revert', () => {
    const operations = [...steady('m2', 8000, 10_000), notOk('unknown', aPut, { at: 12_000 })];
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No write was tried after "cut all" was reverted',
    });
  });
});

describe('a fault that lasts until the end of the run', () => {
  const events = (sentUntilMs: number): JournalEvent[] => [
    ...faultEvents({ cut: isolate(['m1']), healingMs: 50_000 }),
    { type: 'load.ended', t: 44_000, sentUntilMs, counts: {} },
  ];
  const last = put('last', 999, { at: 45_000, member: 'm2' });
  /** Of a client that was waiting for the isolated member. */
  const late = put('late', 998, { at: 37_000, member: 'm2' });

  test('passes if only the load ends', () => {
    const operations = [...steady('m2', 8000, 19_600), late, last];
    expect(judge(runOf({ events: events(19_600), operations }))).toMatchObject({
      status: 'held',
      summary: 'Writes resumed after 100 ms (limit 5 s)',
    });
  });

  test('fails if writes stop before the load, until the final write or for good', () => {
    const operations = [...steady('m2', 8000, 15_000), last];
    expect(judge(runOf({ events: events(19_600), operations }))).toMatchObject({
      status: 'violated',
      summary: 'Writes resumed after 30.1 s (limit 5 s): "cut m1 off"',
    });
    const never = [...steady('m2', 8000, 15_000), notOk('unknown', aPut, { at: 45_000 })];
    expect(judge(runOf({ events: events(19_600), operations: never }))).toMatchObject({
      status: 'violated',
      summary: expect.stringMatching(/^Writes never resumed/),
    });
  });
});

describe('irreversible damage', () => {
  const events = [
    ...powerLossEvents(['m2']),
    { type: 'load.ended', t: 30_000, counts: {} } as const,
  ];
  const through = steady('m1', 8000, 20_000);

  test('passes if an outage starts after the fault or after the load', () => {
    const later = steady('m1', 29_000, 30_000);
    expect(judge(runOf({ events, operations: [...through, ...later] })).status).toBe('held');
    const last = put('last', 999, { at: 60_000 });
    const unheld = faultEvents({ without: ['fault.healing', 'fault.healed'] });
    const all = [...unheld, ...events.filter(({ type }) => type === 'load.ended')];
    const operations = [...steady('m1', 8000, 29_900), last];
    expect(judge(runOf({ events: all, operations })).status).toBe('held');
  });

  test('fails if an outage starts during the fault', () => {
    const operations = [...steady('m1', 8000, 14_000), ...steady('m1', 20_000, 30_000)];
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'violated',
      summary: 'Writes resumed after 6.1 s (limit 5 s): "cut the power"',
    });
  });
});

test('is skipped without a fault', () => {
  expect(judge(runOf({ operations: steady('m1', 1000, 2000) }))).toMatchObject({
    status: 'not-exercised',
    summary: 'No fault was injected',
  });
});

describe('without a fault, but with a leader that the scenario killed', () => {
  const events = [
    ...load({ endMs: 30_000 }),
    ...three.map((member) => memberState(member, 'running', 0)),
    memberState('m1', 'killed', 10_000),
  ];
  const unanswered = notOk('unknown', aPut, { at: 10_000, tookMs: 500 });
  const judged = (resumedMs: number, more: readonly JournalEvent[] = []) => {
    const operations = [
      ...steady('m2', 8000, 10_000),
      unanswered,
      ...steady('m2', resumedMs, 30_000),
    ];
    return judge(runOf({ events: [...events, ...more], operations }));
  };

  test('judges the time without writes', () => {
    const summary = 'Writes resumed after 1.1 s (limit 5 s)';
    expect(judged(11_000)).toMatchObject({ status: 'held', summary });
    expect(judged(18_000)).toMatchObject({
      status: 'violated',
      summary: 'Writes resumed after 8.1 s (limit 5 s): m1 was killed',
    });
  });

  test('does not count the time in which the scenario stopped its clients', () => {
    const operations = [...steady('m2', 8000, 12_000), ...steady('m2', 20_000, 30_000)];
    expect(judge(runOf({ events, operations })).status).toBe('held');
  });

  test.each(['paused', 'stopped', 'removed'] as const)(
    'judges a member that was %s, too',
    (state) => {
      const operations = [
        ...steady('m2', 8000, 10_000),
        unanswered,
        ...steady('m2', 18_000, 30_000),
      ];
      const down = [...events.slice(0, -1), memberState('m1', state, 10_000)];
      expect(judge(runOf({ events: down, operations }))).toMatchObject({
        status: 'violated',
        summary: `Writes resumed after 8.1 s (limit 5 s): m1 was ${state}`,
      });
    },
  );

  test('excuses the time without a majority', () => {
    const back = [memberState('m3', 'killed', 10_000), memberState('m3', 'running', 17_000)];
    expect(judged(18_000, back)).toMatchObject({
      status: 'held',
      summary: 'Writes resumed 1 s after a majority ran again (limit 5 s)',
    });
    expect(judged(23_000, back).status).toBe('violated');
  });

  test('fails if writes never resume', () => {
    const tried = Array.from({ length: 190 }, (_, nth) =>
      notOk('unknown', aPut, { at: 11_000 + nth * 100 }),
    );
    const run = runOf({ events, operations: [...steady('m2', 8000, 10_000), ...tried] });
    expect(judge(run).status).toBe('violated');
  });
});

describe('writes stop after the fault, and never resume', () => {
  const events = faultEvents({ cut: isolate(['m1']) });
  const operations = [
    ...steady('m2', 8000, 10_000),
    ...steady('m2', 11_000, 24_000),
    ...Array.from({ length: 60 }, (_, nth) => notOk('unknown', aPut, { at: 24_000 + nth * 100 })),
  ];
  const judged = (endMs: number) =>
    judge(runOf({ events: [...load({ endMs }), ...events], operations }));

  test('fails, because clients cannot write at the end', () => {
    expect(judged(30_000)).toMatchObject({
      status: 'violated',
      summary:
        'Writes never resumed after "cut m1 off": clients tried for 6 s after the last one at 23.9 s',
    });
  });

  test('passes if clients did not try for long enough', () => {
    expect(judged(28_000).status).toBe('held');
  });

  test('leaves it to the last fault', () => {
    const last = faultEvents({
      id: 'f2',
      title: 'cut m3 off',
      injectedMs: 21_000,
      healingMs: 22_000,
    });
    const run = runOf({ events: [...load({ endMs: 30_000 }), ...events, ...last], operations });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      violations: [{ message: expect.stringContaining('"cut m3 off"') }],
    });
  });
});

describe('writes stop after a fault, and resume by themselves', () => {
  const failing = (fromMs: number, toMs: number) =>
    Array.from({ length: (toMs - fromMs) / 100 }, (_, nth) =>
      notOk('unknown', aPut, { at: fromMs + nth * 100, member: 'm2' }),
    );
  const again = { id: 'f2', title: 'cut m3 off', injectedMs: 60_000, healingMs: 70_000 };
  const one = faultEvents({ cut: isolate(['m1']) });
  const lost = faultEvents({ cut: membersDown(['m1', 'm3']) });
  const operations = [
    ...steady('m2', 8000, 10_000),
    ...failing(10_000, 21_000),
    ...steady('m2', 21_000, 25_000),
    ...failing(25_000, 50_000),
    ...steady('m2', 50_000, 80_000),
  ];
  const judged = (events: readonly JournalEvent[], within = '5s') =>
    recoversWithin(within).judge(
      runOf({ events: [...load({ endMs: 80_000 }), ...events], operations }),
    );

  test.each([
    ['between two faults', [...one, ...faultEvents({ ...again, cut: isolate(['m3']) })]],
    ['after the last one', one],
  ])('fails %s', (_, events) => {
    expect(judged(events, '20s')).toMatchObject({
      status: 'violated',
      summary:
        'No write acknowledged for 25 s (limit 20 s) from 25 s on, while no fault was active',
      measurements: [{ name: 'rto.cluster', value: 25_005 }, {}],
    });
  });

  test('is measured and named if it is within the limit, but longer than the recovery', () => {
    expect(judged(one, '30s')).toMatchObject({
      status: 'held',
      summary:
        'Writes resumed after 11.1 s (limit 30 s), and stopped for 25 s while no fault was active',
      measurements: [{ name: 'rto.cluster', value: 25_005 }, {}],
    });
  });

  test.each([
    [3000, /, and stopped for 3(\.\d+)? s while no fault was active$/],
    [6000, /^No write acknowledged for 6(\.\d+)? s/],
  ])('for %d ms, less than without a quorum, which does not lower the mean', (forMs, summary) => {
    const shorter = [
      ...operations.filter(({ invokedMs }) => invokedMs < 25_000 + forMs || invokedMs >= 50_000),
      ...steady('m2', 25_000 + forMs, 50_000),
    ];
    const events = [...load({ endMs: 80_000 }), ...lost];
    const verdict = recoversWithin('5s').judge(runOf({ events, operations: shorter }));
    expect(verdict.summary).toMatch(summary);
    expect(verdict.measurements.at(-1)).toMatchObject({ name: 'outage', value: forMs + 5 });
    const rto = verdict.measurements.find(({ name }) => name === 'rto.cluster');
    expect(rto?.mean ?? rto?.value).toBeGreaterThan(11_000);
  });

  test('fails even if writes resume while the next fault is being injected', () => {
    const next = { id: 'f2', title: 'cut m3 off', injectedMs: 50_020, healingMs: 70_000 };
    expect(judged([...one, ...faultEvents({ ...next, cut: isolate(['m3']) })], '20s').status).toBe(
      'violated',
    );
  });

  test('fails if a client waited all the time, but others got the next answers', () => {
    const waiting = notOk('unknown', aPut, { at: 25_050, tookMs: 26_000, member: 'm2' });
    const others = [...steady('m2', 8000, 25_000), ...steady('m2', 50_000, 80_000)];
    const events = [...load({ endMs: 80_000 }), ...one];
    expect(judge(runOf({ events, operations: others })).status).toBe('held');
    expect(judge(runOf({ events, operations: [...others, waiting] })).status).toBe('violated');
  });

  test('fails after the quorum had returned', () => {
    expect(judged(lost)).toMatchObject({
      status: 'violated',
      violations: [
        { message: expect.stringContaining('No write acknowledged for 25 s') as string },
      ],
    });
  });

  test('counts from when a majority runs again that the drill itself had stopped, and passes if nobody wrote', () => {
    const stopped = ['m1', 'm3'].flatMap((member) => [
      memberState(member, 'stopped', 26_000),
      memberState(member, 'starting', 48_000),
    ]);
    expect(judged([...lost, ...stopped]).status).toBe('held');
    expect(judged([...lost, ...stopped]).summary).toContain(
      'stopped for 2 s after a majority ran again, while no fault was active',
    );
    const sooner = stopped.map((event) => (event.t === 48_000 ? { ...event, t: 40_000 } : event));
    expect(judged([...lost, ...sooner])).toMatchObject({
      status: 'violated',
      summary: 'No write acknowledged for 10 s (limit 5 s) from 40 s on, while no fault was active',
    });
    const idle = operations.filter(({ invokedMs }) => invokedMs < 25_000 || invokedMs >= 50_000);
    const events = [...load({ endMs: 80_000 }), ...lost];
    expect(judge(runOf({ events, operations: idle })).status).toBe('held');
  });
});

describe('writes never resume', () => {
  const tries = (fromMs: number, toMs: number) =>
    Array.from({ length: (toMs - fromMs) / 100 }, (_, nth) =>
      notOk('unknown', aPut, { at: fromMs + nth * 100 }),
    );
  const judged = (events: readonly JournalEvent[], stopMs: number, endMs = 40_000) => {
    const operations = [...steady('m2', 8000, stopMs), ...tries(stopMs, endMs)];
    return judge(runOf({ events: [...load({ endMs }), ...events], operations })).status;
  };

  test('is inconclusive if one of two faults leaves no quorum until the end', () => {
    const majority = { cut: membersDown(['m1', 'm3']), injectedMs: 12_000, healingMs: 41_000 };
    const other = { id: 'f2', cut: isolate(['m2']), injectedMs: 15_000, healingMs: 20_000 };
    expect(judged([...faultEvents(majority), ...faultEvents(other)], 12_000)).toBe('inconclusive');
  });

  test('fails after another fault had given the quorum back', () => {
    const first = faultEvents({ cut: membersDown(['m3']), healingMs: 17_000 });
    const down = [memberState('m3', 'killed', 9970), memberState('m3', 'running', 17_050)];
    const last = { id: 'f2', cut: isolate(['m1']), injectedMs: 12_000, healingMs: 41_000 };
    expect(judged([...first, ...down, ...faultEvents(last)], 28_000)).toBe('violated');
  });

  test('fails after a fault that may not have been active, because it is reverted', () => {
    const doubtful = faultEvents({ cut: isolate(['m1']), without: ['fault.proved'] });
    expect(judged(doubtful, 24_000)).toBe('violated');
    expect(judged(doubtful, 12_000, 22_000)).toBe('inconclusive');
  });
});

test('fails if etcd crashes on a majority after a fault, and is started again late', () => {
  const crashed = ['m1', 'm3'].flatMap((member) => [
    memberState(member, 'exited', 25_000),
    memberState(member, 'starting', 34_000),
  ]);
  const events = [...load({ endMs: 40_000 }), ...faultEvents({ cut: isolate(['m1']) }), ...crashed];
  const operations = [
    ...steady('m2', 8000, 25_000),
    ...Array.from({ length: 100 }, (_, nth) => notOk('unknown', aPut, { at: 25_000 + nth * 100 })),
    ...steady('m2', 35_000, 40_000),
  ];
  expect(judge(runOf({ events, operations })).status).toBe('violated');
});

test('counts from when the quorum is back, if two faults took it together', () => {
  const down = (id: string, member: string, injectedMs: number, healingMs: number) =>
    faultEvents({
      id,
      cut: membersDown([member], 'm3'),
      injectedMs,
      healingMs,
      plus: [
        memberState(member, 'killed', injectedMs - 30),
        memberState(member, 'starting', healingMs + 50),
      ],
    });
  const events = [...down('f1', 'm1', 10_000, 40_000), ...down('f2', 'm2', 15_000, 30_000)];
  const judged = (backMs: number) => {
    const operations = [...steady('m3', 8000, 15_000), ...steady('m3', backMs, 50_000)];
    return judge(runOf({ events, operations }));
  };
  const { status, measurements } = judged(31_000);
  expect(status).toBe('held');
  expect(measurements.filter(({ value, bound = Infinity }) => value > bound)).toEqual([]);
  expect(judged(36_000).status).toBe('violated');
});

test('counts rare writes only from when a client waited for an answer', () => {
  const rare = (from: number, to: number, tookMs = 5): Operation[] =>
    Array.from({ length: (to - from) / 4000 }, (_, index) =>
      put('k', from + index, { at: from + index * 4000, tookMs }),
    );
  const runWith = (operations: Operation[]) =>
    runOf({ events: faultEvents({ cut: isolate(['m3']) }), operations });
  const judged = (...operations: Operation[]) => recoversWithin('2s').judge(runWith(operations));
  expect(judge(runWith(rare(0, 40_000))).status).toBe('held');
  // An outage of 3 s fits between two writes.
  expect(judged(...rare(0, 40_000))).toMatchObject({
    status: 'inconclusive',
    summary:
      'The load writes too rarely to tell: up to 4 s between two writes (limit 2 s). Add writes to `load`',
  });
  const late = [...rare(0, 12_000), ...rare(12_000, 16_000, 3000), ...rare(16_000, 40_000)];
  expect(judged(...late)).toMatchObject({
    status: 'violated',
    summary: 'Writes resumed after 3 s (limit 2 s): "cut m1 off"',
  });
  const refused = notOk('unknown', aPut, { at: 16_000, tookMs: 5000 });
  expect(judged(...rare(0, 16_000), refused).status).toBe('violated');
});

test('a stall of the machine excuses only the gap that it was in', () => {
  const events = faultEvents({ cut: isolate(['m1']), healingMs: 60_000 });
  const operations = [...steady('m2', 8000, 12_000), ...steady('m2', 20_000, 62_000)];
  const judged = (t: number) => {
    const stall: JournalEvent = { type: 'stall', t, where: 'drill', lastedMs: 4000 };
    const run = runOf({ events: [...events, stall], operations });
    return excuseStalls(run, judge(run)).status;
  };
  expect(judged(19_000)).toBe('inconclusive');
  expect(judged(50_000)).toBe('violated');
});

test('a stall of the machine does not hide a shorter gap that is also too long', () => {
  const stall: JournalEvent = { type: 'stall', t: 19_000, where: 'drill', lastedMs: 4000 };
  const judged = (backMs: number, revertedMs: number) => {
    const operations = [
      ...steady('m2', 8000, 12_000),
      ...steady('m2', 20_000, 50_000),
      ...steady('m2', backMs, 70_000),
    ];
    const cut = faultEvents({ cut: isolate(['m1']), healingMs: revertedMs });
    const run = runOf({ events: [...load({ endMs: 70_000 }), ...cut, stall], operations });
    return excuseStalls(run, judge(run)).status;
  };
  expect(judged(52_000, 60_000)).toBe('inconclusive');
  expect(judged(56_000, 60_000)).toBe('violated');
});

test('many short stalls, which explain more than their length, do not hide a shorter gap', () => {
  const cut = faultEvents({ cut: isolate(['m1']), healingMs: 60_000 });
  const stalls = [14, 17, 20, 23, 26, 29].map((seconds): JournalEvent => ({
    type: 'stall',
    t: seconds * 1000,
    where: 'drill',
    lastedMs: 1000,
  }));
  const judged = (backMs: number) => {
    const operations = [
      ...steady('m2', 8000, 12_000),
      ...steady('m2', 32_000, 50_000),
      ...steady('m2', backMs, 70_000),
    ];
    const run = runOf({ events: [...load({ endMs: 70_000 }), ...cut, ...stalls], operations });
    return excuseStalls(run, judge(run)).status;
  };
  expect(judged(52_000)).toBe('inconclusive');
  expect(judged(56_000)).toBe('violated');
});

test('a stall of the machine at the end does not hide an earlier gap that is too long', () => {
  const cut = faultEvents({ cut: isolate(['m1']), healingMs: 60_000 });
  const stall: JournalEvent = { type: 'stall', t: 39_000, where: 'drill', lastedMs: 8000 };
  const judged = (backMs: number) => {
    const operations = [
      ...steady('m2', 8000, 12_000),
      ...steady('m2', backMs, 30_000),
      notOk('unknown', aPut, { at: 40_000, member: 'm2' }),
    ];
    const run = runOf({ events: [...load({ endMs: 40_000 }), ...cut, stall], operations });
    return excuseStalls(run, judge(run)).status;
  };
  expect(judged(13_000)).toBe('inconclusive');
  expect(judged(19_000)).toBe('violated');
});

test('a short stall does not explain that writes never resumed, even within a long limit', () => {
  const cut = faultEvents({ cut: isolate(['m1']) });
  const operations = [
    ...steady('m2', 8000, 10_000),
    notOk('unknown', aPut, { at: 34_000, member: 'm2' }),
  ];
  const judged = (lastedMs: number) => {
    const stall: JournalEvent = { type: 'stall', t: 30_000, where: 'drill', lastedMs };
    const run = runOf({ events: [...load({ endMs: 15_000 }), ...cut, stall], operations });
    return excuseStalls(run, recoversWithin('30s').judge(run)).status;
  };
  expect(judged(300)).toBe('violated');
  expect(judged(13_000)).toBe('inconclusive');
});

test('is inconclusive if the run was stopped right after the quorum returned', () => {
  const events = faultEvents({ cut: membersDown(['m1', 'm2']), healingMs: 18_000 });
  const operations = (untilMs: number) => [
    ...steady('m3', 8000, 10_000),
    ...Array.from({ length: (untilMs - 10_000) / 100 }, (_, nth) =>
      notOk('unknown', aPut, { at: 10_000 + nth * 100 }),
    ),
  ];
  const stopped = (untilMs: number) =>
    judge(runOf({ events: [...load(), ...events], operations: operations(untilMs) })).status;
  expect(stopped(19_000)).toBe('inconclusive');
  expect(stopped(25_000)).toBe('violated');
});

test('a majority that is missing because voters were added explains no outage', () => {
  const killed = [
    ...faultEvents({ title: 'kill m1 and delete the data', healingMs: 50_000 }),
    memberState('m1', 'killed', 9960),
    membership('m4', 'voter', 12_000),
    memberState('m4', 'starting', 30_000),
  ];
  const operations = [...steady('m2', 8000, 12_000), ...steady('m2', 31_000, 52_000)];
  expect(judge(runOf({ events: killed, operations })).status).toBe('violated');
});

test('the restart of a forced cluster does not split the outage after a loss of data', () => {
  const events: JournalEvent[] = [
    ...load({ endMs: 40_000 }),
    ...powerLossEvents(['m1', 'm3'], 30_000).filter(({ t }) => t !== 15_010),
    memberState('m2', 'killed', 11_000),
    memberState('m2', 'starting', 12_000),
    membership('m1', 'out', 13_000),
    membership('m3', 'out', 13_050),
    memberState('m2', 'stopped', 13_100),
    memberState('m2', 'starting', 15_000),
    { type: 'observation', t: 17_000, name: 'epoch', data: { startedMs: 12_000 } },
  ];
  const operations = [...steady('m2', 8000, 10_000), ...steady('m2', 17_000, 40_000)];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    summary: 'Writes resumed after 7.1 s (limit 5 s): "cut the power"',
  });
});

test.each([
  [16_000, 'held'],
  [21_000, 'violated'],
])('if a majority has power again at 15 s, writes from %i ms on: %s', (fromMs, status) => {
  const events = [...load({ endMs: 40_000 }), ...powerLossEvents(['m1', 'm3'], 30_000)];
  const operations = [...steady('m2', 8000, 10_000), ...steady('m2', fromMs, 40_000)];
  expect(judge(runOf({ events, operations })).status).toBe(status);
});

test('a member that is paused and then killed beside a cut leaves no quorum until it starts', () => {
  const events = [
    ...load({ endMs: 40_000 }),
    ...faultEvents({ cut: isolate(['m2']), healingMs: 30_000 }),
    memberState('m3', 'paused', 13_000),
    memberState('m3', 'killed', 13_100),
    memberState('m3', 'starting', 17_000),
  ];
  const operations = [...steady('m1', 8000, 13_000), ...steady('m1', 19_000, 40_000)];
  expect(judge(runOf({ events, operations })).status).toBe('held');
});

test('a step that stops a member excuses an outage at once, a crash never', () => {
  const cut = faultEvents({ cut: isolate(['m2']), injectedMs: 32_600, healingMs: 37_600 });
  const operations = [put('k', 0, { at: 32_000 }), put('k', 1, { at: 34_300 })];
  const judged = (state: 'stopped' | 'exited') =>
    judge(
      runOf({
        events: [
          ...cut,
          memberState('m1', state, 34_400),
          memberState('m1', 'running', 37_700),
          stillRunning(44_000),
        ],
        operations: [...operations, put('k', 2, { at: 39_900 }), put('k', 3, { at: 43_900 })],
      }),
    ).status;
  expect([judged('stopped'), judged('exited')]).toEqual(['held', 'violated']);
});

test.each([
  ['lost', membersDown(['m1', 'm3']), 12_000, '48 s (limit 5 s) from 12 s'],
  ['kept', isolate(['m1']), 50_000, '50 s (limit 5 s) from 9.9 s'],
])(
  'fails if writes resume only after a second fault; quorum under the first: %s',
  (_, cut, healingMs, outage) => {
    const last = { cut: membersDown(['m1', 'm3']), injectedMs: 60_000, healingMs: 62_000 };
    const faults = [...faultEvents({ cut, healingMs }), ...faultEvents({ id: 'f2', ...last })];
    const operations = [
      ...steady('m2', 8000, 10_000),
      ...Array.from({ length: 530 }, (_each, nth) =>
        notOk('unknown', aPut, { at: 10_000 + nth * 100 }),
      ),
      ...steady('m2', 63_000, 80_000),
    ];
    const run = runOf({ events: [...load({ endMs: 80_000 }), ...faults], operations });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      summary: `No write acknowledged for ${outage} on, although a majority could accept one`,
    });
  },
);

test('a learner that is stopped with the leader does not excuse an outage', () => {
  const stopped = ['m1', 'm4'].flatMap((member) => [
    memberState(member, 'stopped', 9990),
    memberState(member, 'starting', 20_010),
  ]);
  const events = [
    learnerFromStart('m4'),
    ...faultEvents({ name: 'stop', cut: membersDown(['m1', 'm4']) }),
    ...stopped,
  ];
  const operations = [...steady('m2', 8000, 10_000), ...steady('m2', 20_500, 30_000)];
  expect(judge(runOf({ members: [...three, 'm4'], events, operations })).status).toBe('violated');
});

describe('two faults take the quorum together, and only the first one ends', () => {
  const events = [
    ...faultEvents({ cut: membersDown(['m1'], 'm2') }),
    memberState('m1', 'killed', 9970),
    memberState('m1', 'running', 20_050),
    ...faultEvents({
      id: 'f2',
      title: 'cut m3 off',
      cut: isolate(['m3'], { leader: 'm2' }),
      injectedMs: 15_000,
      healingMs: 50_000,
    }),
    ...load({ endMs: 40_000 }),
  ];
  const judged = (stopMs: number) =>
    judge(
      runOf({
        events,
        operations: [
          ...steady('m2', 8000, 15_000),
          ...steady('m2', 21_000, stopMs),
          ...steady('m2', 35_000, 40_000),
        ],
      }),
    );

  test('passes if writes resume then', () => {
    expect(judged(35_000)).toMatchObject({
      status: 'held',
      summary: 'Writes resumed 955 ms after the quorum returned (limit 5 s) (slowest of 2 faults)',
    });
  });

  test('fails if they stop again', () => {
    expect(judged(25_000)).toMatchObject({
      status: 'violated',
      summary: 'Writes resumed after 10.1 s (limit 5 s): "cut m3 off"',
    });
  });
});

test('a member that starts again brings no majority back while two others are missing', () => {
  const events = [
    ...faultEvents({ cut: membersDown(['m2']), healingMs: 24_000 }),
    memberState('m2', 'killed', 10_000),
    ...faultEvents({ id: 'f2', cut: isolate(['m3']), injectedMs: 12_000, healingMs: 32_000 }),
    memberState('m1', 'stopped', 14_000),
    memberState('m1', 'running', 20_000),
    memberState('m2', 'running', 24_050),
    ...load({ endMs: 40_000 }),
  ];
  const operations = [
    ...steady('m1', 8000, 11_900),
    notOk('unknown', aPut, { at: 12_000, tookMs: 13_400 }),
    ...steady('m1', 25_500, 40_000),
  ];
  expect(judge(runOf({ events, operations })).status).toBe('held');
});

test('fails if an outage was too long before a fault that may not have been active', () => {
  const doubtful = faultEvents({
    cut: isolate(['m1']),
    injectedMs: 20_000,
    healingMs: 30_000,
    without: ['fault.proved'],
  });
  const judged = (stopMs: number) => {
    const operations = [
      ...steady('m2', 8000, stopMs),
      notOk('unknown', aPut, { at: stopMs, tookMs: 3000 }),
      ...steady('m2', 21_000, 35_000),
    ];
    return judge(runOf({ events: [...load({ endMs: 35_000 }), ...doubtful], operations }));
  };
  expect(judged(16_000).status).toBe('inconclusive');
  expect(judged(12_000)).toMatchObject({
    status: 'violated',
    summary: 'No write acknowledged for 8.04 s (limit 5 s) before "cut m1 off" was injected',
  });
});

describe('the scenario takes members down itself', () => {
  const later = faultEvents({ name: 'delay', injectedMs: 30_000, healingMs: 40_000 });
  const judged = (more: readonly JournalEvent[], fromMs: number, resumedMs: number) => {
    const operations = [
      ...steady('m3', 1000, fromMs),
      notOk('unknown', aPut, { at: fromMs, tookMs: 500 }),
      ...steady('m3', resumedMs, 50_000),
    ];
    return judge(runOf({ events: [...load({ endMs: 50_000 }), ...more], operations })).status;
  };
  const down = (members: readonly string[], fromMs: number, toMs: number) =>
    members.flatMap((name) => [
      memberState(name, 'killed', fromMs),
      memberState(name, 'starting', toMs),
    ]);

  test('a later fault does not hide the outage', () => {
    const events = [...down(['m1'], 10_000, 20_000), ...later];
    expect(judged(events, 10_000, 18_000)).toBe('violated');
    expect(judged(events, 10_000, 11_000)).toBe('held');
    expect(judged([...down(['m1', 'm2'], 10_000, 17_000), ...later], 10_000, 18_000)).toBe('held');
  });

  test('judges the removal of a member', () => {
    const removed = membership('m1', 'out', 10_000);
    for (const events of [[removed], [removed, ...later]]) {
      expect(judged(events, 10_000, 18_000)).toBe('violated');
      expect(judged(events, 10_000, 11_000)).toBe('held');
    }
  });

  test('a later stop of the majority does not hide the outage', () => {
    const events = [...down(['m1'], 10_000, 25_000), ...down(['m2'], 18_000, 25_000)];
    expect(judged(events, 10_000, 26_000)).toBe('violated');
    expect(judged(events, 14_000, 26_000)).toBe('held');
  });

  test('a majority that it kills under a fault excuses the outage', () => {
    const events = [...down(['m2', 'm3'], 31_000, 38_000), ...later];
    expect(judged(events, 31_000, 39_000)).toBe('held');
    expect(judged(events, 31_000, 44_000)).toBe('violated');
  });
});

describe('a load that only reads', () => {
  const reads = {
    type: 'load.started',
    t: 0,
    clients: 1,
    writesPerSecond: 0,
    description: '1 get',
  } as const;
  const ended = { type: 'load.ended', t: 30_000, sentUntilMs: 30_000, counts: {} } as const;
  const statusOf = (events: readonly JournalEvent[], operations: Operation[]) =>
    judge(runOf({ events: [reads, ...events, ended], operations })).status;
  const cut = faultEvents({ cut: isolate(['m3']) });
  const few = [9000, 13_000, 30_100].map((at, nth) => put('k', nth + 2, { at }));

  test('shows no outage between a few writes of the scenario', () => {
    expect(statusOf(cut, few)).toBe('inconclusive');
    expect(statusOf([memberState('m3', 'killed', 10_000)], few)).toBe('inconclusive');
  });

  test('shows none by a write that the isolated member refuses', () => {
    const refused = notOk('unknown', aPut, { at: 14_000, tookMs: 6000, member: 'm3' });
    expect(statusOf(cut, [...few.slice(0, 2), refused, ...few.slice(2)])).toBe('inconclusive');
  });

  test('passes if others write often enough', () => {
    expect(statusOf(cut, steady('m2', 8000, 30_000))).toBe('held');
  });
});

describe('a small load', () => {
  const judged = (
    clients: number,
    writesPerSecond: number,
    resumedMs: number,
    cut = isolate(['m1'], { leader: 'm2' }),
  ) => {
    const events: JournalEvent[] = [
      { type: 'load.started', t: 0, clients, writesPerSecond, description: '1 put' },
      ...faultEvents({ cut }),
      { type: 'load.ended', t: 30_000, sentUntilMs: 30_000, counts: {} },
    ];
    const operations = [
      ...steady('m1', 8000, 10_000),
      notOk('unknown', aPut, { at: 10_000, tookMs: 1000 }),
      ...(resumedMs < 30_000
        ? steady('m1', resumedMs, 30_000)
        : [notOk('unknown', aPut, { at: 29_000 })]),
    ];
    return recoversWithin('1s').judge(runOf({ events, operations }));
  };

  test('shows no outage if its only client waits for an isolated member', () => {
    expect(judged(1, 70, 20_000)).toMatchObject({
      status: 'inconclusive',
      summary:
        'The load reaches too few members to tell whether a pause of 10.1 s was an outage. Set `load.clients` to 2 or more',
    });
    expect(judged(2, 70, 20_000).status).toBe('violated');
    expect(judged(1, 70, Infinity).status).toBe('violated');
    expect(judged(1, 70, 10_500).status).toBe('held');
  });

  test('needs a client more for each member that they are cut off from', () => {
    const cut: Cut = { links: [['clients', 'm1']], scope: 'client', leader: 'm2', term: 2 };
    expect(judged(2, 70, 20_000, cut).summary).toContain('`load.clients` to 3 or more');
    expect(judged(3, 70, 20_000, cut).status).toBe('violated');
  });

  test('shows no outage by a few missing writes', () => {
    expect(judged(10, 3, 12_000)).toMatchObject({
      status: 'inconclusive',
      summary:
        'The load writes too rarely to tell whether a pause of 2.1 s was an outage. Add writes to `load`',
    });
    expect(judged(10, 3, 15_000).status).toBe('violated');
  });
});

test.each([
  [
    16_000,
    { status: 'held', summary: 'Writes resumed at most 2.1 s after each cycle (limit 5 s)' },
  ],
  [19_500, { status: 'inconclusive' }],
])('under a majority that flaps for 4 s, writes resume at %i', (resumedMs, verdict) => {
  const events = faultEvents({ name: 'flapping' }).map((event) =>
    event.type === 'fault.injecting'
      ? { ...event, flaps: membersDown(['m2', 'm3']), parameters: { on: 4000, off: 6000 } }
      : event,
  );
  const operations = [...steady('m1', 5000, 10_000), ...steady('m1', resumedMs, 25_000)];
  expect(judge(runOf({ events, operations }))).toMatchObject(verdict);
});

test('deletes that find no key are no outage', () => {
  const deletes = Array.from({ length: 150 }, (_, step) =>
    ok({ kind: 'delete', key: 'k' }, { kind: 'delete', revision: 2, deleted: 0 } as never, {
      at: 10_000 + 100 * step,
    }),
  );
  const operations = [...steady('m2', 5000, 10_000), ...deletes];
  expect(judge(runOf({ events: faultEvents(), operations })).status).toBe('inconclusive');
});

describe('what happened while the scenario had stopped its clients', () => {
  const idle = (beganMs: number, t: number) =>
    ({ type: 'observation', t, name: 'idle', data: { beganMs } }) as const;
  const judged = (events: readonly JournalEvent[], idleMs: [number, number], resumedMs: number) =>
    judge(
      runOf({
        events: [...load({ endMs: 40_000 }), ...events, idle(...idleMs)],
        operations: [...steady('m2', 8000, idleMs[0]), ...steady('m2', resumedMs, 40_000)],
      }),
    );
  const cut = faultEvents({ cut: isolate(['m1']) });

  test.each([
    ['an injection', cut],
    ['a revert that returns the quorum', faultEvents({ cut: onlyLinks([]) })],
    ['a killed member', [memberState('m1', 'killed', 10_000)]],
  ])('%s is not judged', (_, events) => {
    expect(judged(events, [9000, 30_000], 30_000)).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('while the load was idle') as string,
      measurements: expect.not.arrayContaining([expect.objectContaining({ name: 'rto.cluster' })]),
    });
  });

  test('a write of the scenario in that time ends no outage', () => {
    const own = put('own', 15_000, { at: 19_000, member: 'm2' });
    const operations = [...steady('m2', 8000, 12_000), own, ...steady('m2', 30_000, 40_000)];
    const events = [...load({ endMs: 40_000 }), ...cut, idle(12_000, 30_000)];
    expect(judge(runOf({ events, operations })).status).toBe('held');
  });

  test('an outage that outlasts it fails, and a later rest does not matter', () => {
    expect(judged(cut, [9000, 11_000], 18_000).status).toBe('violated');
    expect(judged(cut, [12_000, 30_000], 30_000).status).toBe('held');
  });
});

test('has no recovery after a revert if the quorum was back before', () => {
  const events = [
    ...load({ endMs: 30_000 }),
    memberState('m3', 'stopped', 9000),
    ...faultEvents({ cut: membersDown(['m1']) }),
    memberState('m3', 'running', 13_000),
  ];
  const operations = [...steady('m2', 8000, 10_000), ...steady('m2', 14_000, 30_000)];
  const { status, measurements } = judge(runOf({ events, operations }));
  expect(status).toBe('held');
  expect(measurements.map(({ name }) => name)).not.toContain('rto.cluster.after-heal');
});

describe('clients that reach no member with a quorum', () => {
  const fromClients = (...members: string[]): Cut => ({
    ...isolate([], { scope: 'client' }),
    links: members.map((member) => ['clients', member]),
  });
  const judged = (cut: Cut, backMs: number) =>
    judge(
      runOf({
        events: [
          ...faultEvents({ cut: fromClients('m1', 'm2'), injectedMs: 9000, healingMs: 30_000 }),
          ...faultEvents({ id: 'f2', cut }),
        ],
        operations: [
          ...steady('m3', 8000, 10_000),
          notOk('unknown', aPut, { at: 10_050, tookMs: 7000, member: 'm3' }),
          ...steady('m3', backMs, 32_000),
        ],
      }),
    );

  describe.for([
    ['cut off from clients', fromClients('m3')],
    ['isolated', isolate(['m3'])],
    ['down', membersDown(['m3'])],
  ] as const)('because the last one is %s', ([, cut]) => {
    test('count from the revert', () => {
      expect(judged(cut, 21_000)).toMatchObject({ status: 'held' });
    });

    test('must resume in time after it', () => {
      expect(judged(cut, 26_000).summary).toContain('after 6 s (limit 5 s)');
      expect(judged(cut, 26_000).status).toBe('violated');
    });
  });

  test.each([
    [13_200, 14_500, 'held', fromClients('m1', 'm2', 'm3')],
    [13_200, 17_000, 'inconclusive', fromClients('m1', 'm2', 'm3')],
    [13_200, 17_000, 'inconclusive', isolate(['m2'])],
    [15_000, 19_000, 'held', isolate(['m2'])],
  ])('from 13 s to %i ms, in an outage until %i ms: %s', (healingMs, backMs, status, cut) => {
    const all = { id: 'f2', cut, injectedMs: 13_000, healingMs };
    const events = [...faultEvents({ cut: membersDown(['m1']) }), ...faultEvents(all)];
    const operations = [...steady('m3', 8000, 10_000), ...steady('m3', backMs, 32_000)];
    expect(judge(runOf({ events, operations })).status).toBe(status);
  });

  test('excuse nothing while one is left', () => {
    expect(judged(isolate(['m2']), 21_000).status).toBe('violated');
  });
});

describe.for<[string, Cut]>([
  ['its peers', isolate(['m2'])],
  [
    'clients',
    {
      ...isolate([], { scope: 'client' }),
      links: [
        ['clients', 'm2'],
        ['clients', 'm3'],
      ],
    },
  ],
])('m1 is down, and a flapping fault cuts m2 off from %s', ([, flaps]) => {
  test.for([
    [9500, 'violated'],
    [17_000, 'held'],
  ] as const)('until %i ms: an outage until 18 s is %s', ([startMs, status]) => {
    const events = [
      ...flappingEvents(flaps, [{ startMs, endMs: 30_000 }]),
      ...faultEvents({ id: 'f2', cut: membersDown(['m1']) }),
    ];
    const stuck = notOk('unknown', aPut, { at: 10_050, tookMs: 7000, member: 'm3' });
    const operations = [...steady('m3', 8000, 10_000), stuck, ...steady('m3', 18_000, 32_000)];
    expect(judge(runOf({ events, operations })).status).toBe(status);
  });
});

test.each([
  ['disk-read-only', 'held', 'Writes resumed 505 ms after the quorum returned'],
  ['clock-skew', 'violated', 'Writes resumed after 8.6 s'],
])('an exit under %s, which takes the quorum together with a kill: %s', (name, status, summary) => {
  const kill = { id: 'f2', cut: membersDown(['m2']), injectedMs: 12_000, healingMs: 20_000 };
  const events = [
    ...load({ endMs: 30_000 }),
    ...faultEvents({ name, healingMs: 25_000 }),
    memberState('m1', 'exited', 10_500),
    ...faultEvents(kill),
    memberState('m1', 'running', 25_050),
  ];
  const operations = [...steady('m3', 8000, 12_000), ...steady('m3', 20_500, 30_000)];
  const verdict = judge(runOf({ events, operations }));
  expect([verdict.status, verdict.summary]).toEqual([status, expect.stringContaining(summary)]);
});

test('a majority that exits because of a full disk excuses no outage', () => {
  const targets = ['m1', 'm2'];
  const events = [
    ...load({ endMs: 30_000 }),
    ...faultEvents({ name: 'disk-full' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets } : event,
    ),
    ...targets.flatMap((member) => [
      memberState(member, 'exited', 10_200),
      memberState(member, 'starting', 20_050),
    ]),
  ];
  const operations = [...steady('m3', 8000, 10_000), ...steady('m3', 21_000, 30_000)];
  expect(judge(runOf({ events, operations })).status).toBe('violated');
});

test('steps that pause a second member for a moment do not divide an outage', () => {
  const events = [
    ...load({ endMs: 30_000 }),
    memberState('m1', 'killed', 10_000),
    memberState('m2', 'paused', 13_000),
    memberState('m2', 'running', 13_100),
  ];
  const operations = [
    ...steady('m3', 8000, 10_000),
    notOk('unknown', aPut, { at: 10_050, tookMs: 6000, member: 'm3' }),
    ...steady('m3', 17_000, 30_000),
  ];
  expect(judge(runOf({ events, operations })).status).toBe('inconclusive');
});

describe('an outage of 7 s after a kill, which cuts from clients divide,', () => {
  const cut: Cut = {
    ...isolate([], { scope: 'client' }),
    links: ['m2', 'm3'].map((member) => ['clients', member]),
  };
  const kill = faultEvents({ cut: membersDown(['m1']), healingMs: 40_000 });
  const early = [...steady('m3', 8000, 10_000), ...steady('m3', 17_000, 20_000)];

  test('is not hidden by a longer pause that a cut explains', () => {
    const events = [
      ...kill,
      ...faultEvents({ id: 'f2', cut, injectedMs: 13_000, healingMs: 13_200 }),
      ...faultEvents({ id: 'f3', cut, injectedMs: 20_000, healingMs: 35_000 }),
    ];
    const operations = [...early, ...steady('m3', 35_100, 42_000)];
    expect(judge(runOf({ events, operations })).summary).toContain(
      'No write acknowledged for 7.1 s',
    );
  });

  test('is not explained by a backoff that TCP may have had', () => {
    const pauses = [{ startMs: 15_000, endMs: 18_000 }];
    const flapping = flappingEvents(cut, pauses).map((event) =>
      event.type === 'fault.injecting' ? { ...event, parameters: { heal: 'natural' } } : event,
    );
    const operations = [...steady('m3', 8000, 9000), ...steady('m3', 17_000, 42_000)];
    const run = runOf({ events: [...kill, ...flapping], operations });
    expect(recoversWithin('1500ms').judge(run).status).toBe('inconclusive');
  });
});

test('an outage that outlasts its fault counts from the return of the quorum', () => {
  const events = [
    ...load({ endMs: 40_000 }),
    ...three.map((member) => memberState(member, 'running', 0)),
    memberState('m1', 'killed', 5000),
    ...faultEvents({ cut: isolate(['m3'], { leader: 'm2' }), healingMs: 30_000 }),
    memberState('m1', 'running', 15_000),
  ];
  const stuck = notOk('unknown', aPut, { at: 10_050, tookMs: 20_000, member: 'm2' });
  const operations = [...steady('m2', 4000, 10_000), stuck, ...steady('m2', 31_000, 40_000)];
  expect(judge(runOf({ events, operations })).summary).toMatch(
    /^Writes resumed 16\S* s after the quorum/,
  );
});

test.each([
  ['disk-read-only', 'held'],
  ['clock-skew', 'violated'],
])('an exit under %s while a step has stopped another member: %s', (name, status) => {
  const events = [
    ...load({ endMs: 30_000 }),
    memberState('m2', 'killed', 6000),
    ...faultEvents({ name }),
    memberState('m1', 'exited', 10_100),
    memberState('m1', 'running', 20_050),
    memberState('m2', 'running', 22_000),
  ];
  const stuck = notOk('unknown', aPut, { at: 10_050, tookMs: 10_000, member: 'm3' });
  const operations = [...steady('m3', 4000, 10_000), stuck, ...steady('m3', 21_000, 30_000)];
  expect(judge(runOf({ events, operations })).status).toBe(status);
});

describe('no write from 10 s to 21 s, while m1 is hindered until 20 s,', () => {
  const pauses = [{ startMs: 20_000, endMs: 30_000 }];
  const faults = {
    'a flapping cut': flappingEvents(isolate(['m1']), pauses),
    'a stalled disk': faultEvents({ name: 'disk-stall' }),
  };
  const stuck = notOk('unknown', aPut, { at: 10_050, tookMs: 10_000, member: 'm3' });
  const operations = [...steady('m3', 4000, 10_000), stuck, ...steady('m3', 21_000, 35_000)];
  const judged = (...events: JournalEvent[]) =>
    judge(runOf({ events: [...load({ endMs: 35_000 }), ...events], operations })).status;

  test.each(Object.entries(faults))('is explained by %s only beside a stop', (_, fault) => {
    expect(judged(...fault, memberState('m2', 'killed', 6000))).toBe('held');
    expect(judged(...fault)).toBe('violated');
  });

  test('fails if the disks of a majority are stalled', () => {
    const both = faults['a stalled disk'].map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: ['m1', 'm2'] } : event,
    );
    expect(judged(...both)).toBe('violated');
  });
});

describe('no write from 10 s to 29 s is explained if', () => {
  const stuck = notOk('unknown', aPut, { at: 10_050, tookMs: 18_000, member: 'm3' });
  const operations = [...steady('m3', 4000, 10_000), stuck, ...steady('m3', 29_000, 40_000)];
  const pair = ['m1', 'm2'];
  const judged = (fault: JournalEvent[], ...states: JournalEvent[]) => {
    const events = [
      ...load({ endMs: 40_000 }),
      ...fault.map((event) =>
        event.type === 'fault.injecting' ? { ...event, targets: pair } : event,
      ),
      ...states,
      ...pair.map((member) => memberState(member, 'running', 28_000)),
    ];
    return judge(runOf({ events, operations }));
  };

  test('a step killed a paused majority, and started it late', () => {
    const pause = faultEvents({ name: 'pause', cut: membersDown(pair) });
    const paused = pair.map((member) => memberState(member, 'paused', 9990));
    const killed = pair.map((member) => memberState(member, 'killed', 15_000));
    expect(judged(pause, ...paused, ...killed)).toMatchObject({
      status: 'held',
      summary: 'Writes resumed 1 s after the quorum returned (limit 5 s)',
    });
    const stopped = pair.map((member) => memberState(member, 'stopped', 15_000));
    expect(judged(pause, ...paused, ...stopped).status).toBe('held');
    expect(judged(pause, ...paused).status).toBe('violated');
  });

  test('a member was stopped, but not if a new cluster repairs the loss of the others', () => {
    const states = [
      memberState('m3', 'stopped', 6000),
      memberState('m1', 'killed', 9960),
      memberState('m2', 'killed', 9970),
    ];
    const epoch = {
      type: 'observation',
      t: 28_500,
      name: 'epoch',
      data: { startedMs: 28_000 },
    } as const;
    const loss = faultEvents({ name: 'data-loss' });
    expect(judged(loss, ...states).status).toBe('held');
    expect(judged(loss, ...states, epoch).status).toBe('violated');
    // Members without files run until the restore ends them.
    const later = pair.map((member) => memberState(member, 'killed', 10_200));
    expect(judged(loss, ...later, epoch).status).toBe('violated');
  });

  test('steps kept a majority down that a fault had killed first', () => {
    const kill = faultEvents({ name: 'kill', cut: membersDown(pair) });
    const killed = [
      ...pair.map((member) => memberState(member, 'killed', 9990)),
      memberState('m3', 'killed', 15_000),
      memberState('m1', 'running', 20_050),
      memberState('m1', 'killed', 20_200),
    ];
    expect(judged(kill, ...killed, memberState('m3', 'running', 28_000)).status).toBe('held');
  });

  test('a member was stopped before the others had to exit', () => {
    const full = faultEvents({ name: 'disk-full', healingMs: 27_900 });
    const exits = [memberState('m1', 'exited', 10_100), memberState('m2', 'exited', 10_200)];
    expect(judged(full, memberState('m3', 'stopped', 6000), ...exits).status).toBe('held');
    expect(judged(full, ...exits).status).toBe('violated');
  });
});

test.for([
  ['m1', 'held'],
  ['m2', 'violated'],
] as const)(
  'clients reach only m3, which is cut off from m1, while %s leads',
  ([leader, status]) => {
    const links = ['m1', 'm2'].map((member): [string, string] => ['clients', member]);
    const bridge = onlyLinks([
      ['m1', 'm2'],
      ['m2', 'm3'],
    ]);
    const events = [
      leaderSeen(leader, 2, 1100),
      ...load({ endMs: 35_000 }),
      ...faultEvents({ id: 'f0', cut: { ...bridge, leader }, healingMs: 25_000 }),
      ...faultEvents({ cut: { links, scope: 'client', leader, term: 2 }, injectedMs: 12_000 }),
    ];
    const refused = Array.from({ length: 8 }, (_, index) =>
      notOk('unknown', aPut, { at: 12_000 + 1000 * index, tookMs: 990, member: 'm3' }),
    );
    const operations = [...steady('m1', 2000, 12_000), ...refused, ...steady('m1', 20_100, 35_000)];
    expect(judge(runOf({ events, operations })).status).toBe(status);
  },
);

test('a member that is cut off twice recovers after the second revert', () => {
  const cut = isolate(['m3']);
  const later = { id: 'f2', injectedMs: 15_000, healingMs: 30_000 };
  const events = [...faultEvents({ cut }), ...faultEvents({ cut, ...later })];
  const operations = [
    ...steady('m2', 8000, 32_000),
    ...steady('m3', 8000, 9900),
    ...steady('m3', 31_000, 32_000),
  ];
  expect(judge(runOf({ events, operations })).measurements).toContainEqual(
    expect.objectContaining({ name: 'rto.endpoint.m3.after-heal', value: 1005 }),
  );
});

test('a lost quorum does not hide the recovery from another fault', () => {
  const later = { id: 'f2', cut: isolate(['m1']), injectedMs: 30_000, healingMs: 45_000 };
  const events = [...faultEvents({ cut: onlyLinks([]) }), ...faultEvents(later)];
  const operations = [
    ...steady('m2', 8000, 10_000),
    notOk('unknown', aPut, { at: 9950, tookMs: 7000, member: 'm2' }),
    ...steady('m2', 21_000, 30_000),
    notOk('unknown', aPut, { at: 29_950, tookMs: 7000, member: 'm2' }),
    ...steady('m2', 38_000, 47_000),
  ];
  expect(judge(runOf({ events, operations })).measurements).toContainEqual(
    expect.objectContaining({ name: 'outage', value: 8100, bound: 5000 }),
  );
});

test.for([
  ['no client asks the new leader', 11_200, [], 'inconclusive'],
  [
    'a client asks it in vain',
    11_200,
    [notOk('unknown', aPut, { at: 12_000, member: 'm2' })],
    'violated',
  ],
  [
    'a client asks the dead member',
    11_200,
    [notOk('never-sent', aPut, { at: 12_000 })],
    'inconclusive',
  ],
  [
    'the new leader compacts',
    11_200,
    [
      ok(
        { kind: 'compact', revision: 2 },
        { kind: 'compact', revision: 9 },
        { at: 12_000, member: 'm2' },
      ),
    ],
    'inconclusive',
  ],
  [
    'the new leader refuses a put with a lease that is gone',
    11_200,
    [
      {
        ...notOk('failed', aPut, { at: 12_000, member: 'm2' }),
        outcome: { status: 'failed', error: { code: 5, message: 'requested lease not found' } },
      },
    ],
    'inconclusive',
  ],
  ['the election is late, too', 12_600, [], 'violated'],
] as const)(
  'writes pause until the deadline of their clients, and %s',
  ([, electedMs, more, status]) => {
    const events = [
      ...faultEvents({ cut: isolate(['m1'], { leader: 'm1' }) }),
      elected('m2', 3, electedMs),
    ];
    const operations = [
      ...steady('m2', 8000, 10_000),
      ...more,
      notOk('unknown', aPut, { at: 10_000, tookMs: 3000, member: 'm2' }),
      ...steady('m2', 13_000, 30_000),
    ];
    const verdict = recoversWithin('2.5s').judge(runOf({ events, operations }));
    expect(verdict.status).toBe(status);
    expect(verdict.measurements.map(({ name }) => name)).toContain('rto.cluster');
    const reported = [...events.slice(0, -1), leaderSeen('m2', 3, electedMs)];
    const unlogged = runOf({ events: reported, operations });
    expect(recoversWithin('2.5s').judge(unlogged).status).toBe(status);
  },
);

test('two pauses that prove nothing, each for its own reason, do not fail together', () => {
  const events: JournalEvent[] = [
    { type: 'load.started', t: 0, clients: 9, writesPerSecond: 3.5, description: '1 put' },
    ...faultEvents({ cut: isolate(['m1'], { leader: 'm1' }) }),
    elected('m2', 3, 11_200),
  ];
  const operations = [
    ...steady('m2', 8000, 10_000),
    notOk('unknown', aPut, { at: 10_000, tookMs: 3000, member: 'm2' }),
    ...steady('m2', 13_000, 40_000),
    notOk('unknown', aPut, { at: 40_000, tookMs: 2000, member: 'm2' }),
    ...steady('m2', 42_600, 50_000),
  ];
  expect(recoversWithin('2.5s').judge(runOf({ events, operations }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('too rarely'),
  });
});

test.for([
  ['no client asks after the revert', 11_000, [], 'inconclusive'],
  [
    'a client asks in vain',
    11_000,
    [notOk('unknown', aPut, { at: 12_000, member: 'm2' })],
    'violated',
  ],
  ['the cut outlasts the limit', 12_500, [], 'violated'],
] as const)(
  'clients wait for their deadline after a cut without an election, and %s',
  ([, healingMs, more, status]) => {
    const events = faultEvents({ cut: isolate(['m1'], { leader: 'm1' }), healingMs });
    const operations = [
      ...steady('m2', 8000, 10_000),
      ...more,
      notOk('unknown', aPut, { at: 10_000, tookMs: 3000, member: 'm2' }),
      ...steady('m2', 13_000, 30_000),
    ];
    expect(recoversWithin('2.5s').judge(runOf({ events, operations })).status).toBe(status);
  },
);

test('clients may also wait for their deadline after one cycle of a flapping cut', () => {
  const pauses = [
    { startMs: 10_000, endMs: 19_000 },
    { startMs: 20_000, endMs: 30_000 },
  ];
  const events = flappingEvents(isolate(['m1'], { leader: 'm1' }), pauses);
  const waiting = notOk('unknown', aPut, { at: 9000, tookMs: 3000, member: 'm2' });
  const operations = [...steady('m2', 8000, 9000), waiting, ...steady('m2', 12_000, 30_000)];
  expect(recoversWithin('2s').judge(runOf({ events, operations })).status).toBe('inconclusive');
});

test.each([
  ['no fault', []],
  ['an earlier fault', faultEvents({ cut: isolate(['m1']), injectedMs: 3000, healingMs: 5000 })],
])('counts the time in which clients are held back for a restore, with %s', (_, faults) => {
  const events = [
    ...load({ endMs: 40_000 }),
    ...faults,
    ...three.flatMap((member) => [
      memberState(member, 'killed', 10_000),
      memberState(member, 'starting', 14_000),
      memberState(member, 'running', 14_000),
    ]),
  ];
  const epochStarts = [
    { kind: 'restore', startedMs: 14_000, restoredRevision: 5, state: () => [] } as const,
  ];
  const judged = (backMs: number) => {
    const operations = [...steady('m2', 1000, 10_000), ...steady('m2', backMs, 40_000)];
    return judge(runOf({ events, operations, epochStarts }));
  };
  expect(judged(20_000).status).toBe('violated');
  expect(judged(16_000)).toMatchObject({
    status: 'held',
    summary: expect.stringContaining('2 s after a majority ran again'),
  });
});

test('does not blame the clients for a pause in which they were held back after an election', () => {
  const events = [
    ...load({ endMs: 40_000 }),
    ...three.flatMap((member) => [
      memberState(member, 'killed', 10_000),
      memberState(member, 'running', 11_000),
    ]),
    elected('m2', 3, 12_000),
  ];
  const epochStarts = [
    { kind: 'restore', startedMs: 11_000, restoredRevision: 5, state: () => [] } as const,
  ];
  const operations = [...steady('m2', 1000, 10_000), ...steady('m2', 20_000, 40_000)];
  expect(judge(runOf({ events, operations, epochStarts }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/while drill still held its clients back[^.]*$/),
  });
});
