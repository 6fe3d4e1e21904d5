import { expect, test } from 'vitest';
import type { Assertion } from '../../../src/assertions/assertion.ts';
import { excuse } from '../../../src/assertions/time/excuses.ts';
import type { Cut, JournalEvent, JournalEventOf } from '../../../src/record/journal/events.ts';
import type { Verdict } from '../../../src/record/verdict.ts';
import { faultEvents, isolate, memberState, runOf } from '../../fixtures/run-builder.ts';

/** A run, and what a check must make of it. */
export interface Case extends Omit<Parameters<typeof runOf>[0], 'events'> {
  readonly events: readonly (JournalEvent | readonly JournalEvent[])[];
  /** Default: the check of the table. */
  readonly check?: Assertion;
  readonly status: Verdict['status'];
  /** Values of measurements by name; `undefined` if there must be none. */
  readonly figures?: Readonly<Record<string, number | undefined>>;
  /** Only in the one case that shows this message. */
  readonly summary?: string;
}

/** One test for each case. `always` are events that every run of the table has. */
export function testCases(
  usual: Assertion,
  always: readonly JournalEvent[],
  cases: Readonly<Record<string, Case>>,
): void {
  test.for(Object.entries(cases))('%s', ([, each]) => {
    const { check = usual, status, figures = {}, summary, events, ...parts } = each;
    const run = runOf({ ...parts, events: [...always, ...events.flat()] });
    const verdict = excuse(run, check.judge(run));
    expect(verdict.status, verdict.summary).toBe(status);
    const values = new Map(verdict.measurements.map(({ name, value }) => [name, value]));
    expect(Object.keys(figures).map((name) => values.get(name))).toEqual(Object.values(figures));
    if (summary !== undefined) expect(verdict.summary).toBe(summary);
    const over = verdict.measurements.filter(({ value, bound = Infinity }) => value > bound);
    if (status === 'held') expect(over).toEqual([]);
  });
}

type Injecting = JournalEventOf<'fault.injecting'>;
type Life = NonNullable<Parameters<typeof faultEvents>[0]>;

/** A fault on m1 that is active between two times. It takes 50 ms to inject, and 100 ms to revert. */
export function fault(
  title: string,
  [injectedMs, healingMs]: readonly [number, number],
  declared: Partial<Injecting> = {},
  life: Life = {},
): JournalEvent[] {
  return faultEvents({ id: title, title, injectedMs, healingMs, ...life }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, ...declared } : event,
  );
}

/** A fault that comes and goes from 9 s to 30 s, and is off in the given times. */
export const flapping = (flaps: Cut, ...pauses: (readonly [number, number])[]): JournalEvent[] =>
  fault('flap', [9000, 30_000], { flaps, traits: ['repeats'] }).map((event) =>
    event.type === 'fault.healing'
      ? { ...event, pauses: pauses.map(([startMs, endMs]) => ({ startMs, endMs })) }
      : event,
  );

export const fromClients = (...members: string[]): Cut => ({
  ...isolate([], { scope: 'client' }),
  links: members.map((member) => ['clients', member]),
});

/** Members that go down without a fault, and run again at `toMs`. */
export const down = (
  state: JournalEventOf<'member.state'>['state'],
  members: readonly string[],
  [fromMs, toMs]: readonly [number, number?],
): JournalEvent[] =>
  members.flatMap((member) => [
    memberState(member, state, fromMs),
    ...(toMs === undefined ? [] : [memberState(member, 'running', toMs)]),
  ]);

export const observation = (
  name: string,
  t: number,
  data: JournalEventOf<'observation'>['data'] = {},
  member?: string,
): JournalEvent => ({ type: 'observation', t, name, data, ...(member && { member }) });

export const stall = (t: number, lastedMs: number): JournalEvent => ({
  type: 'stall',
  t,
  where: 'drill',
  lastedMs,
});
