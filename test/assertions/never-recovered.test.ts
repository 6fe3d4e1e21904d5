import { expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  finalState,
  load,
  memberState,
  notOk,
  put,
  runOf,
  three,
} from '../fixtures/run-builder.ts';

const step = { step: 'Recover', id: 'recover' };
const inVain: JournalEvent[] = [
  { type: 'step.started', t: 21_000, ...step },
  { type: 'step.ended', t: 81_000, ...step, outcome: 'failed', exitCode: 2 },
];
const same = { revision: 9, hash: 37, compactRevision: 0, term: 3, leader: 'm2', healthy: true };
const withoutM3 = three.map((member) =>
  finalState(member, member === 'm3' ? { error: 'no answer within 2000 ms' } : same, 99_000),
);

/** Each member gets two writes a second; those that hang answer none after 15 s. */
const writes = (hanging: readonly string[]): Operation[] =>
  Array.from({ length: 170 }, (_, nth) => 500 * nth).flatMap((at) =>
    three.map((member) =>
      at > 15_000 && hanging.includes(member)
        ? notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at, member, tookMs: 3000 })
        : put('k', at, { at, member }),
    ),
  );

function judged(operations: readonly Operation[], ...events: JournalEvent[]) {
  const run = runOf({
    events: [...load({ endMs: 88_000 }), ...faultEvents(), ...events],
    operations,
  });
  return excuse(run, converges().judge(run));
}

test('fails if members hang for good after random faults', () => {
  expect(judged(writes(three), ...inVain).status).toBe('violated');
  expect(judged(writes(['m3']), ...inVain, ...withoutM3)).toMatchObject({
    status: 'violated',
    summary: 'm3 never recovered: no write acknowledged for 1 min after all faults',
  });
});

test('is inconclusive if the member accepted writes, or got none', () => {
  const others = writes([]).filter(({ member }) => member !== 'm3');
  for (const operations of [writes([]), others])
    expect(judged(operations, ...inVain, ...withoutM3).status).toBe('inconclusive');
});

test('is inconclusive if the machine was stalled, or drill left something broken', () => {
  const reasons: JournalEvent[][] = [
    [{ type: 'stall', t: 80_000, lastedMs: 40_000, where: 'drill' }],
    faultEvents({ id: 'f2', without: ['fault.healed'] }),
    [memberState('m1', 'stopped', 15_000), memberState('m2', 'stopped', 15_000)],
  ];
  for (const reason of reasons)
    expect(judged(writes(three), ...inVain, ...reason).status).toBe('inconclusive');
});

test('a failed step after which the drill went on excuses no outage at the end', () => {
  const wentOn: JournalEvent[] = [
    { type: 'step.started', t: 1000, step: 'Isolate m3' },
    { type: 'step.ended', t: 2000, step: 'Isolate m3', outcome: 'failed', exitCode: 2 },
    { type: 'step.started', t: 3000, ...step },
    { type: 'step.ended', t: 4000, ...step, outcome: 'done' },
  ];
  expect(judged(writes(three), ...wentOn).status).toBe('violated');
});
