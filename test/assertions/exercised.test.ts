import { describe, expect, test } from 'vitest';
import { exercised } from '../../src/assertions/exercised.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  isolate,
  membersDown,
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
import { syncSample } from '../fixtures/sync-sample.ts';

const assertion = exercised({ writesDuringFault: 500, faultLasted: '10s' });
const judge = assertion.judge;
const cut = isolate(['m1']);
const events = faultEvents({ cut });
/** One acknowledged write every 10 ms from 10 s on. */
const writes = (amount: number) =>
  Array.from({ length: amount }, (_, index) => put('k', index + 2, { at: 10_000 + index * 10 }));

test('stores its options, with durations in milliseconds', () => {
  expect(assertion.options).toEqual({ writesDuringFault: 500, faultLasted: 10_000 });
  expect(exercised().options).toEqual({ writesDuringFault: 500, faultLasted: 10_000 });
});

test('passes if the fault lasted long enough under enough load', () => {
  expect(judge(runOf({ events, operations: writes(500) }))).toMatchObject({
    status: 'held',
    summary: 'Fault active for 10 s, 500 writes acknowledged meanwhile',
    counts: { faults: 1, writes: 500, writesDuringFaults: 500 },
  });
});

test('does not call a fault active that is over at once', () => {
  const once = events.map((event) =>
    event.type === 'fault.injecting' ? { ...event, momentary: true as const } : event,
  );
  expect(judge(runOf({ events: once, operations: writes(500) }))).toMatchObject({
    summary: 'Watched for 10 s after the injection, 500 writes acknowledged meanwhile',
    measurements: [],
  });
});

describe('with too few writes', () => {
  /** The `slow` members take 128 to 256 ms for each sync during the fault, the others less than 4 ms. */
  const syncs = (slow: string[]) =>
    ['m1', 'm2', 'm3'].flatMap((member) => [
      syncSample(member, 11_000, 0, 0),
      slow.includes(member) ? syncSample(member, 19_000, 0, 50) : syncSample(member, 19_000, 50, 0),
    ]);
  const summary = (more: JournalEvent[], fault = {}) => {
    const changed = events.map((event) =>
      event.type === 'fault.injecting' ? { ...event, ...fault } : event,
    );
    const verdict = judge(runOf({ events: [...changed, ...more], operations: writes(251) }));
    expect(verdict.status).toBe('inconclusive');
    return verdict.summary;
  };

  test('names slow disks', () => {
    expect(summary(syncs(['m2', 'm3']))).toMatch(
      /\(500 required\), but the disks were slow: most members spent at least 64% of that time in slow WAL syncs$/,
    );
  });

  test('takes the share of slow syncs from the whole fault, even if its target was down', () => {
    const down = [memberState('m1', 'paused', 9000), memberState('m1', 'running', 15_000)];
    expect(
      summary([...down, ...syncs(['m2', 'm3'])], {
        name: 'clock-skew',
        targets: ['m1'],
        cut: undefined,
      }),
    ).toContain('at least 64%');
  });

  test('does not blame disks that another fault slows down', () => {
    const other = faultEvents({ id: 'f2' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, name: 'disk-throttle' } : event,
    );
    expect(summary([...other, ...syncs(['m2', 'm3'])])).not.toContain('disks were slow');
  });

  test.each([
    ['without metrics', [], {}],
    ['if most are fast', syncs(['m2']), {}],
    [
      'for one slow sync',
      three.flatMap((name) => [syncSample(name, 11_000, 0, 0), syncSample(name, 19_000, 19, 1)]),
      {},
    ],
    ['if the fault takes the CPU away', syncs(['m1', 'm2']), { name: 'cpu-quota' }],
    ['if the fault acts on them', syncs(['m1', 'm2']), { name: 'disk-throttle' }],
    ['if the fault loads the host', syncs(['m2', 'm3']), { loadsHost: true }],
  ])('does not blame the disks %s', (_, more, fault) => {
    expect(summary(more, fault)).toMatch(/\(500 required\)$/);
  });
});

test('counts a write once that was acknowledged during two faults', () => {
  const both = [...events, ...faultEvents({ id: 'f2', cut })];
  expect(judge(runOf({ events: both, operations: writes(500) })).summary).toBe(
    '2 faults active for at least 10 s, 500 writes acknowledged meanwhile',
  );
});

test('shows no limit that a long fault would exceed', () => {
  const { measurements } = judge(runOf({ events, operations: writes(500) }));
  expect(measurements).toEqual([
    { name: 'fault.lasted', label: 'Fault active', value: 10_000, unit: 'ms' },
  ]);
});

test('requires few writes while alert rules are evaluated', () => {
  const data = { rule: 'etcd#0', name: 'Down', expr: 'up == 0', forMs: 0 };
  const rule: JournalEvent = { type: 'observation', t: 1, name: 'alert-rule', data };
  const status = (...more: JournalEvent[]) =>
    judge(runOf({ events: [...events, ...more], operations: writes(9) })).status;
  expect([status(), status(rule)]).toEqual(['inconclusive', 'held']);
});

test('is inconclusive if the load ends soon after a fault that lasts until the end', () => {
  const ended: JournalEvent = { type: 'load.ended', t: 19_000, sentUntilMs: 16_000, counts: {} };
  const run = runOf({ events: [...events, ended], operations: writes(599) });
  expect(judge(run)).toMatchObject({
    status: 'inconclusive',
    summary: '"cut m1 off" lasted only 6 s (10 s required)',
  });
});

test('does not call a long fault short because less was asked for', () => {
  const run = runOf({ events, operations: writes(500), parameters: { hold: 5000 } });
  expect(judge(run).summary).toBe('Fault active for 10 s, 500 writes acknowledged meanwhile');
});

test('names the time that a scenario usually requires, if its parameter `hold` is less', () => {
  const run = runOf({ events, operations: writes(500), parameters: { hold: 5000 } });
  expect(exercised({ faultLasted: '30s' }).judge(run).summary).toContain('10 s (usually 30 s)');
});

test('passes with a shorter `--hold`, and reports it', () => {
  const short = faultEvents({ cut, healingMs: 15_000 });
  const run = runOf({ events: short, operations: writes(500), parameters: { hold: 5000 } });
  expect(judge(run)).toMatchObject({
    status: 'held',
    summary: 'Fault active for 5 s (usually 10 s), 500 writes acknowledged meanwhile',
  });
});

test.each<[string, { faultLasted?: number }, Record<string, number>]>([
  ['the option', { faultLasted: 5 }, {}],
  ['the parameter `hold`', {}, { hold: 5 }],
])('is inconclusive if %s is 5, which means 5 ms', (_, options, parameters) => {
  const judged = (healingMs: number) => {
    const short = faultEvents({ cut, healingMs });
    return exercised(options).judge(runOf({ events: short, operations: writes(500), parameters }));
  };
  expect(judged(15_000)).toMatchObject({
    status: 'inconclusive',
    summary:
      'A fault of 5 ms was enough for this check, which shows nothing. Give durations a unit, for example "5s": numbers alone are milliseconds',
  });
  // Long enough in any case.
  expect(judged(20_000).status).toBe('held');
});

test('passes without writes if there is no quorum', () => {
  const majority = faultEvents({ cut: onlyLinks([]) });
  expect(judge(runOf({ events: majority, operations: [put('k', 2, { at: 1 })] })).status).toBe(
    'held',
  );
});

test('is inconclusive with too few writes', () => {
  expect(judge(runOf({ events, operations: writes(499) }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Only 499 writes acknowledged during "cut m1 off" (500 required)',
  });
});

test('says that the machine was stalled while too few writes were acknowledged', () => {
  const stall = { type: 'stall', t: 15_000, where: 'drill', lastedMs: 2000 } as const;
  expect(judge(runOf({ events: [...events, stall], operations: writes(499) }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/required\), but the machine was stalled for 2 s of that time$/),
  });
});

test('is inconclusive if no write was acknowledged', () => {
  const operations = [notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at: 1 })];
  const majority = faultEvents({ cut: onlyLinks([]) });
  expect(judge(runOf({ events: majority, operations }))).toMatchObject({
    status: 'inconclusive',
    summary: 'No write was acknowledged in the whole run',
  });
});

test('is inconclusive if the fault was too short', () => {
  const short = faultEvents({ cut, healingMs: 19_000 });
  expect(judge(runOf({ events: short, operations: writes(900) }))).toMatchObject({
    status: 'inconclusive',
    summary: '"cut m1 off" lasted only 9 s (10 s required)',
  });
});

test.each(['long', '2 racks'])('ignores the parameter `hold` %s, which is no duration', (hold) => {
  const run = runOf({ events, operations: writes(500), parameters: { hold } });
  expect(judge(run).status).toBe('held');
});

test('is inconclusive if no fault was injected', () => {
  expect(judge(runOf({ operations: writes(1) }))).toMatchObject({
    status: 'inconclusive',
    summary: 'No fault was injected',
  });
});

test.each<[string, JournalEvent[], JournalEvent['type'][], string]>([
  [
    'its rules were removed externally',
    [{ type: 'fault.unproved', t: 15_000, fault: 'f1', reason: 'the rules of m1 are gone' }],
    [],
    '"cut m1 off" was not active: the rules of m1 are gone',
  ],
  [
    'its lease expired',
    [{ type: 'fault.lease-expired', t: 15_000, fault: 'f1' }],
    [],
    '"cut m1 off" was reverted too early, because its lease expired',
  ],
  ['it was never verified', [], ['fault.proved'], '"cut m1 off" was injected but never verified'],
  [
    'it was never fully injected',
    [],
    ['fault.injected', 'fault.proved', 'fault.healing', 'fault.healed'],
    '"cut m1 off" was never fully injected',
  ],
])('is inconclusive if %s', (_, plus, without, summary) => {
  const broken = faultEvents({ cut, plus, without });
  expect(judge(runOf({ events: broken, operations: writes(900) }))).toMatchObject({
    status: 'inconclusive',
    summary,
  });
});

describe('irreversible damage', () => {
  const { judge: judgeDamage } = exercised({ writesDuringFault: 500, faultLasted: '5s' });
  const later = Array.from({ length: 900 }, (_, index) =>
    put('k', index + 2, { at: 16_000 + index * 10 }),
  );

  test('is inconclusive if the writes came after the member restarted', () => {
    const damaged = [...powerLossEvents(['m1']), stillRunning(30_000)];
    expect(judgeDamage(runOf({ events: damaged, operations: later }))).toMatchObject({
      status: 'inconclusive',
      summary: 'Only 0 writes acknowledged during "cut the power" (500 required)',
    });
    expect(judgeDamage(runOf({ events: damaged, operations: writes(500) })).status).toBe('held');
  });

  test('is inconclusive if the member restarted immediately, while the fault was active', () => {
    const { judge: judgeLong } = exercised({ faultLasted: '6s', writesDuringFault: 0 });
    const damaged = powerLossEvents(['m1'], 29_000);
    expect(judgeLong(runOf({ events: damaged, operations: later }))).toMatchObject({
      status: 'inconclusive',
      summary: '"cut the power" lasted only 5.01 s (6 s required)',
    });
  });

  test('passes without writes if every member was down', () => {
    const damaged = [...powerLossEvents(three), stillRunning(30_000)];
    expect(judgeDamage(runOf({ events: damaged, operations: later }))).toMatchObject({
      status: 'held',
      summary: expect.stringContaining(
        'Fault active for 5 s (usually 10 s), 0 writes acknowledged meanwhile',
      ) as string,
    });
  });
});

test('passes without writes if two faults took the quorum together', () => {
  const both = [...events, ...faultEvents({ id: 'f2', cut: isolate(['m3']) })];
  expect(judge(runOf({ events: both, operations: [put('k', 2, { at: 1 })] })).status).toBe('held');
});

test('requires the usual load beside API servers, and less on an external cluster', () => {
  const start = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const statusWith = (spec: { readonly kubernetes?: true }) => {
    const run = runOf({ spec, events, operations: writes(100) });
    return judge({ ...run, history: { ...run.history, began: start } }).status;
  };
  expect(statusWith({})).toBe('held');
  expect(statusWith({ kubernetes: true })).toBe('inconclusive');
});

test('passes if the fault was shorter only by what people do not see', () => {
  const almost = faultEvents({ cut, healingMs: 19_999 });
  expect(judge(runOf({ events: almost, operations: writes(900) })).status).toBe('held');
});

test.each([
  [
    1,
    11_000,
    { status: 'inconclusive', summary: expect.stringContaining('lasted only 2 s') as string },
  ],
  [5, 1000, { status: 'held' }],
])('a flapping fault ends with the last of %i cycles', (cycles, off, verdict) => {
  const flapping = faultEvents({ name: 'flapping' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, parameters: { on: 1000, off, cycles } } : event,
  );
  expect(judge(runOf({ events: flapping, operations: writes(500) }))).toMatchObject(verdict);
});

test('does not count the time without load, even if no writes are required', () => {
  const idle = { type: 'observation', t: 30_000, name: 'idle', data: { beganMs: 12_000 } } as const;
  const lost = [...faultEvents({ cut: onlyLinks([]) }), idle];
  expect(judge(runOf({ events: lost, operations: [put('k', 2, { at: 1 })] }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('lasted only 2 s under load (10 s required)') as string,
  });
});

test.each([
  [15_100, 'inconclusive'],
  [17_000, 'held'],
])('few writes under a fault, without a quorum from 15 s to %i ms: %s', (backMs, status) => {
  const paused = ['m2', 'm3'].flatMap((member) => [
    memberState(member, 'paused', 15_000),
    memberState(member, 'running', backMs),
  ]);
  const all = [...faultEvents({ name: 'delay' }), ...paused];
  expect(judge(runOf({ events: all, operations: writes(50) })).status).toBe(status);
});

test.each([
  ['pause', ['removed'], 'lasted only 1 s'],
  ['cpu-burn', ['stopped'], 'lasted only 1 s'],
  ['disk-latency', ['paused'], 'lasted only 1 s'],
  ['disk-full', ['killed'], 'lasted only 1 s'],
  ['disk-full', ['exited'], 'Fault active for 10 s'],
  ['file-descriptors', ['killed', 'starting'], 'lasted only 7 s'],
  ['partition', ['killed'], 'Fault active for 10 s'],
] as const)('the target of %s is %j from 1 s on', (name, states, told) => {
  const changes = states.map((state, nth) => memberState('m1', state, 11_000 + nth * 3000));
  const run = runOf({ events: [...faultEvents({ name }), ...changes], operations: writes(1000) });
  expect(judge(run).summary).toContain(told);
});

test.each([
  ['kill', 'held'],
  ['pause', 'inconclusive'],
])('a member is removed 1 s after a %s', (name, status) => {
  const down = faultEvents({ name, cut: membersDown(['m1']) });
  const run = runOf({
    events: [...down, memberState('m1', 'removed', 11_000)],
    operations: writes(1000),
  });
  expect(judge(run).status).toBe(status);
});

test.each([
  ['before the disk is full', 5000, 5500, 'lasted only 0 ms'],
  ['by a wrong flag', 10_900, 11_000, 'lasted only 1 s'],
  ['before a wrong flag', 13_000, 11_000, 'at least 10 s'],
  ['after a wrong flag', 8000, 19_000, 'at least 10 s'],
])('etcd exits %s', (_, injectedMs, exitMs, told) => {
  const flag = faultEvents({
    id: 'f2',
    name: 'wrong-flag',
    injectedMs,
    healingMs: injectedMs + 10_000,
    cut: membersDown(['m1']),
  });
  const all = [...faultEvents({ name: 'disk-full' }), ...flag, memberState('m1', 'exited', exitMs)];
  expect(judge(runOf({ events: all, operations: writes(1000) })).summary).toContain(told);
});

const toM2: [string, string][] = [['m1', 'm2']];
const cutOf = (links: [string, string][]) =>
  ({ links, scope: 'peer', leader: 'm3', term: 2 }) as const;

const gone = [membership('m2', 'out', 10_500), memberState('m2', 'exited', 11_000)];

test.each([
  [{ cut: cutOf(toM2) }, [memberState('m2', 'removed', 11_000)], 'lasted only 1 s'],
  [{ flaps: cutOf(toM2) }, gone, 'lasted only 1 s'],
  [{ cut: cutOf(toM2) }, gone.slice(0, 1), 'active for 10 s'],
  [{ cut: cutOf([...toM2, ['m1', 'm3']]) }, gone, 'active for 10 s'],
  [{ shaped: toM2 }, [memberState('m2', 'killed', 11_000)], 'lasted only 1 s'],
  [{ shaped: toM2 }, [memberState('m2', 'exited', 11_000)], 'lasted only 1 s'],
  [{ shaped: toM2 }, [membership('m2', 'learner', 5000)], 'lasted only 0 ms'],
  [{ shaped: toM2 }, [memberState('m3', 'killed', 11_000)], 'active for 10 s'],
])('a fault on the links %j, and %j', (links, changes, told) => {
  const fault = faultEvents().map((event) =>
    event.type === 'fault.injecting' ? { ...event, ...links } : event,
  );
  expect(
    judge(runOf({ events: [...fault, ...changes], operations: writes(1000) })).summary,
  ).toContain(told);
});

test('a fault on a member that was stopped before counts from its start on', () => {
  const states = [memberState('m1', 'stopped', 5000), memberState('m1', 'starting', 14_000)];
  const all = [...states, ...faultEvents({ name: 'disk-latency' })];
  expect(judge(runOf({ events: all, operations: writes(1000) })).summary).toContain(
    'lasted only 6 s',
  );
});
