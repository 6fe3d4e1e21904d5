import { expect, test } from 'vitest';
import { recoversWithin } from '../../../src/assertions/recovers-within.ts';
import { writeGapWithin } from '../../../src/assertions/write-gap-within.ts';
import type { Duration } from '../../../src/lib/duration.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import {
  faultEvents,
  load,
  membership,
  memberState,
  notOk,
  put,
  runOf,
} from '../../fixtures/run-builder.ts';

const aPut = { kind: 'put', key: 'k', value: 'v' } as const;
const step = { step: 'Break it', id: 'break' };

/** The verdicts of both checks, if writes fail from 10 s until `failsUntilMs` and the load is idle from `beganMs` until 25 s. */
function judged(
  strike: JournalEvent[],
  failsUntilMs: number,
  beganMs: number,
  limit: Duration = '3s',
) {
  const operations = Array.from({ length: 1500 }, (_, nth) => 20 * nth)
    .filter((at) => at < beganMs || at >= 25_000)
    .map((at) =>
      at >= 10_000 && at < failsUntilMs ? notOk('unknown', aPut, { at }) : put('k', 2, { at }),
    );
  const events: JournalEvent[] = [
    ...load({ endMs: 30_000 }),
    { type: 'step.started', t: 9000, ...step },
    { type: 'step.ended', t: 29_000, ...step, outcome: 'done' },
    { type: 'observation', t: 25_000, name: 'idle', data: { beganMs } },
    ...strike,
  ];
  const run = runOf({ events, operations });
  return [recoversWithin(limit), writeGapWithin(limit, { during: 'break' })].map(
    ({ judge }) => judge(run).status,
  );
}

const strikes = {
  stop: [memberState('m1', 'killed', 10_000)],
  fault: faultEvents({ name: 'disk-stall' }),
  removal: [membership('m1', 'out', 10_000)],
  stopAfterFault: [
    ...faultEvents({ name: 'delay', injectedMs: 2000, healingMs: 7000 }),
    memberState('m1', 'killed', 10_000),
  ],
  gracefulStopAfterFault: [
    ...faultEvents({ name: 'delay', injectedMs: 2000, healingMs: 7000 }),
    memberState('m1', 'stopped', 10_000),
  ],
  crashLoop: [
    ...faultEvents({ name: 'crash-loop', injectedMs: 2000 }),
    memberState('m1', 'killed', 10_000),
  ],
  lateSignal: [
    memberState('m1', 'killed', 9600),
    { type: 'observation', t: 10_010, name: 'ended', member: 'm1', data: {} } as const,
  ],
};

test.for([
  ['before clients saw the outage', 19_000, 10_200, 'inconclusive'],
  ['in the outage, within the limit', 12_500, 12_000, 'inconclusive'],
  ['in the outage, after the limit', 19_000, 14_000, 'violated'],
  ['just after writes went on', 10_000, 10_500, 'held'],
] as const)('a load that stops %s', ([, failsUntilMs, beganMs, status]) => {
  for (const [name, strike] of Object.entries(strikes))
    expect([name, ...judged(strike, failsUntilMs, beganMs)]).toEqual([name, status, status]);
});

test('does not report idle time as recovery time, even within the limit', () => {
  expect(judged(strikes.stop, 12_500, 12_000, '20s')).toEqual(['inconclusive', 'inconclusive']);
});
