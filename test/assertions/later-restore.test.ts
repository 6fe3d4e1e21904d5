import { expect, test } from 'vitest';
import { elects } from '../../src/assertions/elects.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  election,
  faultEvents,
  isolate,
  leaderSeen,
  load,
  membership,
  memberState,
  notOk,
  onlyLinks,
  powerLossEvents,
  put,
  runOf,
  stillRunning,
  three,
} from '../fixtures/run-builder.ts';

const startAll = (t: number) =>
  three.flatMap((each) => [
    memberState(each, 'starting', t),
    memberState(each, 'running', t + 300),
  ]);
const epoch = { kind: 'restore', startedMs: 42_000, restoredRevision: 1 } as const;

/** A run that is restored at 40 s, and whose writes fail in these further spans. */
const restored = (events: JournalEvent[], ...outages: [fromMs: number, toMs: number][]) =>
  runOf({
    events: [
      ...election('m1', 2, 50),
      ...load({ endMs: 70_000 }),
      stillRunning(71_000),
      ...three.map((member) => memberState(member, 'killed', 40_000)),
      leaderSeen(null, 3, 40_050),
      ...startAll(42_000),
      ...election('m3', 2, 42_900),
      { type: 'observation', t: 43_100, name: 'epoch', data: { ...epoch, number: 2 } },
      ...events,
    ],
    epochStarts: [{ ...epoch, state: () => [] }],
    operations: Array.from({ length: 1400 }, (_, nth) => 50 * nth).map((at) =>
      [[40_000, 43_100] as const, ...outages].some(([fromMs, toMs]) => fromMs <= at && at < toMs)
        ? notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at })
        : put('k', 2, { at }),
    ),
  });

test('a later restore does not repair a power loss after which the cluster served again', () => {
  const { judge } = recoversWithin('5s');
  const loss = powerLossEvents(three, 10_400);
  const back = [...loss, ...election('m2', 3, 16_200)];
  expect(judge(restored(back, [9950, 16_300])).status).toBe('held');
  const staysOff = loss.filter(({ t }) => t < 15_000);
  expect(judge(restored(staysOff, [9950, 43_100])).status).toBe('violated');
});

test('the leader of a restored cluster is not the old one that leads again', () => {
  const cut = [
    ...faultEvents({ cut: onlyLinks([]) }),
    leaderSeen(null, 2, 12_000),
    ...election('m2', 3, 25_100),
  ];
  expect(elects().judge(restored(cut, [10_000, 25_200])).summary).toMatch(
    /^New leader 5 s after quorum returned/,
  );
});

test('an election before a restore does not stand for one of the same term after it', () => {
  const events = [
    ...faultEvents({ cut: isolate(['m1']) }),
    ...election('m2', 3, 11_500),
    membership('m3', 'out', 50_000),
    ...election('m1', 3, 55_300),
  ];
  expect(elects().judge(restored(events, [10_000, 11_600], [50_000, 55_400]))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('5.3 s (limit 4.2 s): m1, term 3'),
  });
});

test.for(['power-loss', 'data-loss'])(
  'a restore repairs a %s of one member, unless that was removed before',
  (name) => {
    const loss = powerLossEvents(['m3'], 45_000)
      .filter(({ t }) => t !== 15_010)
      .map((event) => (event.type === 'fault.injecting' ? { ...event, name } : event));
    const judged = (...events: JournalEvent[]) =>
      recoversWithin('2s').judge(restored(events)).status;
    expect(judged(...loss)).toBe('violated');
    expect(
      judged(...loss, membership('m3', 'out', 12_000), membership('m3', 'voter', 13_000)),
    ).toBe('held');
  },
);
