import { expect, test } from 'vitest';
import { excuse } from '../../../src/assertions/time/excuses.ts';
import { foreignStops } from '../../../src/facts/foreign-stops.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { outOfMemory } from '../../../src/record/journal/recorded-run.ts';
import type { Verdict } from '../../../src/record/verdict.ts';
import { faultEvents, memberState, runOf } from '../../fixtures/run-builder.ts';

const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;

test.for<[string, (number | undefined)[], string]>([
  ['exit code 0: ', [19_000], 'inconclusive'],
  ['exit code 143: ', [12_000, 21_000], 'inconclusive'],
  ['no log', [12_000], 'inconclusive'],
  ['no log', [5000], 'violated'],
  ['exit code 0: panic: x', [12_000], 'violated'],
  ['exit code 0: SIGSEGV: segmentation violation', [12_000], 'violated'],
  ['exit code 0: Handled SIGTERM: etcd has stopped', [12_000], 'inconclusive'],
  ['exit code 137: panic: x', [12_000], 'violated'],
  ['exit code 137: ', [12_000], 'inconclusive'],
  [`exit code 137: ${outOfMemory}`, [12_000], 'violated'],
  ['exit code 2: panic: ', [19_000], 'violated'],
  ['exit code 0: ', [5000], 'violated'],
  ['exit code 0: ', [60_000], 'violated'],
  ['exit code 0: ', [19_000, 5000], 'violated'],
  ['exit code 0: ', [undefined], 'violated'],
])('"%s" from 10 s to 21 s, with waits at %j, leaves a check %s', ([detail, times, status]) => {
  const stop: JournalEvent[] = [
    { type: 'view', t: 10_000, member: 'm1', reachable: false, leader: null, term: 2 },
    { type: 'member.state', t: 20_000, member: 'm1', state: 'exited', detail },
    memberState('m1', 'running', 21_000),
  ];
  const violations = times.map((t) => ({
    message: 'Late',
    ...(t && { unlessStalled: { fromMs: t, toMs: t + 1000, forMs: 1 } }),
  }));
  const verdict = { status: 'violated', summary: 'Late', violations } as Verdict;
  const { events, history } = runOf({ events: stop });
  expect(excuse({ events, history: { ...history, began } }, verdict)).toMatchObject({
    status,
    summary:
      status === 'violated'
        ? 'Late'
        : `Late, but somebody else ${/no log|137/.test(detail) ? 'may have ' : ''}stopped m1 at that time`,
  });
  expect(excuse({ events, history }, verdict)).toBe(verdict);
});

test.for([
  [19_870, 9500],
  [15_000, 19_500],
])(
  'a member that answers again at %i ms, and exits at 20 s, stops from %i ms',
  ([t = 0, startMs]) => {
    const view = { type: 'view', member: 'm1', leader: null, term: 2 } as const;
    const { events, history } = runOf({
      events: [
        { ...view, t: 10_000, reachable: false },
        { ...view, t: 12_000, member: 'm2', reachable: true },
        { ...view, t, reachable: true },
        { type: 'member.state', t: 20_000, member: 'm1', state: 'exited', detail: 'exit code 0: ' },
      ],
    });
    expect(foreignStops({ events, history: { ...history, began } })).toMatchObject([{ startMs }]);
  },
);

test.for([
  [[22_000], 26_000],
  [[45_000], 50_000],
  [[22_000, 30_000, 45_000], 26_000],
  [[], 26_000],
] as const)(
  'a start at 21 s, with answers that change at %j, excuses until %i ms',
  ([at, endMs]) => {
    const view = { type: 'view', member: 'm1', leader: null, term: 2 } as const;
    const { events, history } = runOf({
      events: [
        { ...view, t: 0, reachable: true },
        { ...view, t: 10_000, reachable: false },
        { type: 'member.state', t: 20_000, member: 'm1', state: 'exited', detail: 'exit code 0: ' },
        memberState('m1', 'running', 21_000),
        ...at.map((t, index) => ({ ...view, t, reachable: index % 2 === 0 })),
      ],
    });
    expect(foreignStops({ events, history: { ...history, began } })).toMatchObject([{ endMs }]);
  },
);

test.for([
  [1000, 19_000],
  [10_000, 9500],
])(
  'with an election timeout of %i ms, a shutdown until 40 s begins at %i ms',
  ([electionMs, startMs]) => {
    const { events, history } = runOf({
      events: [
        { type: 'view', t: 10_000, member: 'm1', reachable: false, leader: null, term: 2 },
        { type: 'member.state', t: 40_000, member: 'm1', state: 'exited', detail: 'exit code 0: ' },
      ],
    });
    const timed = events.map((each) =>
      each.type === 'run.started'
        ? { ...each, spec: { ...each.spec, electionMs: electionMs ?? 0 } }
        : each,
    );
    expect(foreignStops({ events: timed, history: { ...history, began } })).toMatchObject([
      { startMs },
    ]);
  },
);

test.for([
  ['exit code 0: ', Infinity],
  ['exit code 137: ', 25_000],
] as const)(
  'a member that stays down after "%s" at 20 s excuses until %d ms',
  ([detail, endMs]) => {
    const { events, history } = runOf({
      events: [{ type: 'member.state', t: 20_000, member: 'm1', state: 'exited', detail }],
    });
    expect(foreignStops({ events, history: { ...history, began } })).toMatchObject([{ endMs }]);
  },
);

test.for([
  ['disk-full', 0],
  ['delay', 1],
] as const)('a static pod that exits during %s counts as %i stops by others', ([name, stops]) => {
  const fault = faultEvents().map((event) =>
    event.type === 'fault.injecting' ? { ...event, name, targets: ['m1'] } : event,
  );
  const t = (fault.find(({ type }) => type === 'fault.injected')?.t ?? 0) + 1000;
  const { events, history } = runOf({
    events: [
      ...fault,
      { type: 'member.state', t, member: 'm1', state: 'exited', detail: 'no log' },
    ],
  });
  expect(foreignStops({ events, history: { ...history, began } })).toHaveLength(stops);
});
