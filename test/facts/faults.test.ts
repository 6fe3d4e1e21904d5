import { describe, expect, test } from 'vitest';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { faultsOf } from '../../src/facts/faults.ts';
import { flappingEvents, isolate, runOf } from '../fixtures/run-builder.ts';
import { inMemoryHistory, partitionRun } from '../fixtures/recorded-run.ts';

const run = partitionRun();
const fault = 'partition-1';

function faultAfter(events: JournalEvent[]) {
  const upTo = run.events.filter((event) => event.type !== 'fault.healed');
  return faultsOf({ events: [...upTo, ...events], history: inMemoryHistory([]) })[0];
}

describe('faultsOf', () => {
  test('lasts from the injection to the revert, with the evidence of both', () => {
    expect(faultsOf(run)).toMatchObject([
      { startMs: 6400, endMs: 16_395, state: 'healed', proof: 'proved', isLasting: true },
    ]);
    expect(faultsOf(run)[0]?.evidence.map(({ about }) => about)).toEqual([
      'injection',
      'injection',
      'revert',
      'revert',
    ]);
  });

  test('is unverified if the fault stopped being active', () => {
    const found = faultAfter([
      { type: 'fault.unproved', t: 9000, fault, reason: 'rules are gone' },
    ]);
    expect(found).toMatchObject({ proof: 'unproved' });
    expect(found?.evidence.at(-1)?.text).toBe('rules are gone');
  });

  test('lasts to the end if the revert failed, and names the manual command', () => {
    const found = faultAfter([
      {
        type: 'fault.heal-failed',
        t: 17_000,
        fault,
        reason: 'no answer',
        commands: ['docker rm -f x'],
      },
    ]);
    expect(found).toMatchObject({ state: 'heal-failed', endMs: Infinity });
    expect(found?.evidence.at(-1)?.text).toBe('To revert it by hand: docker rm -f x');
  });

  test('ends when the lease expires, even if the fault is reverted again later', () => {
    const found = faultAfter([
      { type: 'fault.lease-expired', t: 9000, fault },
      { type: 'fault.healed', t: 17_000, fault, evidence: [] },
    ]);
    expect(found).toMatchObject({ state: 'lease-expired', endMs: 9000 });
    const missed = faultAfter([
      { type: 'fault.unproved', t: 9000, fault, reason: 'the rules are missing' },
      { type: 'fault.lease-expired', t: 9100, fault },
    ]);
    expect(missed?.doubts).toEqual([expect.stringContaining('its lease expired')]);
  });
});

test.each([
  ['fast', [8950, 10_000, 10_500, 12_000, 20_000, 30_000]],
  // The first pause is too short, so the backoff goes on growing.
  ['natural', [8950, 15_050, 20_000, 30_000]],
])('the times in which a flapping fault may have an effect, healed %s', (heal, times) => {
  const pauses = [
    { startMs: 10_000, endMs: 10_500 },
    { startMs: 12_000, endMs: 20_000 },
  ];
  const events = flappingEvents(isolate(['m1']), pauses).map((event) =>
    event.type === 'fault.injecting' ? { ...event, parameters: { heal } } : event,
  );
  const { spells } = faultsOf(runOf({ events }))[0]!;
  expect(spells.flatMap(({ startMs, endMs }) => [startMs, endMs])).toEqual(times);
});

test.each([
  [30_000, 19_100],
  [29_000, 30_000],
])('a flapping fault that is off from 19 s to %i ms ends at %i ms', (offUntilMs, endMs) => {
  const pauses = [
    { startMs: 12_000, endMs: 15_000 },
    { startMs: 19_000, endMs: offUntilMs },
  ];
  const events = flappingEvents(isolate(['m1']), pauses).map((event) =>
    event.type === 'fault.injecting' ? { ...event, parameters: { on: 100, off: 3000 } } : event,
  );
  expect(faultsOf(runOf({ events }))[0]?.endMs).toBe(endMs);
});
