import { expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { membersSurvive } from '../../src/assertions/members-survive.ts';
import type { JournalEvent, JournalEventOf } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  flappingEvents,
  membersDown,
  load,
  membership,
  memberState,
  powerLossEvents,
  notOk,
  runOf,
  view,
} from '../fixtures/run-builder.ts';

const { judge } = membersSurvive();
const state = (
  t: number,
  is: JournalEventOf<'member.state'>['state'],
  detail?: string,
): JournalEvent => {
  const why = detail === undefined ? {} : { detail };
  return { type: 'member.state', t, member: 'm2', state: is, ...why };
};
const versionChange = (t: number, to: string): JournalEvent => ({
  type: 'observation',
  t,
  name: 'version',
  member: 'm2',
  data: { to },
});
const restart = [state(1000, 'stopped'), versionChange(1100, '3.7.3'), state(1100, 'starting')];

test('passes if members only exit when they are stopped', () => {
  expect(judge(runOf({ events: [...restart, state(1200, 'running')] }))).toEqual({
    status: 'held',
    assertion: 'members-survive',
    title: 'No member crashes',
    summary: 'No crash in 1 member start',
    counts: { starts: 1, ends: 0 },
    measurements: [],
  });
});

test('fails after a panic, and quotes it with the etcd version', () => {
  const panic = 'panic: unmarshal should never fail (proto: cannot parse invalid wire-format data)';
  const events = [...restart, state(1500, 'exited', `exit code 2: ${panic}`)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: `m2 (etcd 3.7.3) crashed: ${panic}`,
    violations: [{ moments: [{ t: 1500, member: 'm2', text: 'crashed' }] }],
    counts: { starts: 1, ends: 1 },
  });
});

test('fails after a panic that etcd logged, and reports its reason', () => {
  const line = '{"level":"panic","msg":"execute job failed","panic":"unmarshal should never fail"}';
  const events = [...restart, state(1500, 'exited', `exit code 2: ${line}`)];
  expect(judge(runOf({ events }))).toMatchObject({
    summary: 'm2 (etcd 3.7.3) crashed: execute job failed: unmarshal should never fail',
  });
});

test('fails after a fatal error, and extracts the message from the JSON log', () => {
  const line =
    '{"level":"fatal","ts":"2026-01-01","msg":"discovery failed","error":"version \\"3.7.0\\" is not supported"}';
  const events = [...restart, state(1500, 'exited', `exit code 1: ${line}`)];
  expect(judge(runOf({ events }))).toMatchObject({
    summary: 'm2 (etcd 3.7.3) crashed: discovery failed: version "3.7.0" is not supported',
  });
});

test('is inconclusive if no start of a member was recorded', () => {
  expect(judge(runOf({}))).toMatchObject({
    status: 'inconclusive',
    summary: 'No start of a member was recorded',
  });
});

test('notices a crash even if the member works again later', () => {
  const events = [
    ...restart,
    state(1200, 'running'),
    state(1500, 'exited', 'exit code 2: panic: x'),
  ];
  const again = [state(3000, 'stopped'), state(3100, 'starting'), state(3200, 'running')];
  expect(judge(runOf({ events: [...events, ...again] })).status).toBe('violated');
});

test('allows a removed member to exit', () => {
  const exit = (detail: string) => [...restart, state(2000, 'exited', detail)];
  const removed = membership('m2', 'out', 2100);
  const asked = 'exit code 2: {"level":"panic","msg":"failed to find local ID in cluster members"}';
  const starting = 'exit code 1: {"msg":"listener failed","error":"server is stopping"}';
  for (const detail of ['exit code 0: no log', asked, starting]) {
    expect(judge(runOf({ events: [...exit(detail), removed] })).status).toBe('held');
    expect(judge(runOf({ events: exit(detail) })).status).toBe('violated');
  }
  const events = [...exit('exit code 2: no log'), removed];
  expect(judge(runOf({ events })).status).toBe('violated');
});

test('is inconclusive if a new member never joined', () => {
  const exited = state(2000, 'exited', 'exit code 1: cannot fetch cluster info from peer urls');
  const events = [membership('m2', 'learner', 500), state(1000, 'starting'), exited];
  const others = { members: ['m1', 'm3'] };
  expect(judge(runOf({ ...others, events })).status).toBe('inconclusive');
  const joined = view('m2', 'm1', 2, 1500);
  expect(judge(runOf({ ...others, events: [...events, joined] })).status).toBe('violated');
});

test.each([
  ['wrong-flag', 'exit code 2: '],
  ['disk-full', 'exit code 1: {"level":"fatal","error":"no space left on device"}'],
  ['disk-errors', 'exit code 1: {"level":"fatal","error":"input/output error"}'],
  ['memory-limit', 'exit code 137: {"level":"info","msg":"applied snapshot"}'],
])('allows etcd to exit because of the fault %s, but only its target', (name, detail) => {
  const exitedWith = (target: string) => {
    const fault = faultEvents({ name, injectedMs: 1300, healingMs: 2000 }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: [target] } : event,
    );
    return judge(runOf({ events: [...restart, ...fault, state(1500, 'exited', detail)] })).status;
  };
  expect(exitedWith('m2')).toBe('held');
  expect(exitedWith('m1')).toBe('violated');
});

const outOfRange = 'panic: runtime error: index out of range [3] with length 3';

test.each([
  ['memory-limit', outOfRange],
  ['memory-limit', 'panic: tocommit(9) is out of range [lastIndex(7)]'],
  ['disk-errors', outOfRange],
  ['wrong-flag', outOfRange],
])('blames no fault %s for a mistake in etcd: %s', (name, panic) => {
  const fault = faultEvents({ name, injectedMs: 1300, healingMs: 2000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const events = [...restart, ...fault, state(1500, 'exited', `exit code 2: ${panic}`)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: `m2 (etcd 3.7.3) crashed: ${panic}`,
  });
});

test('is skipped on a cluster that drill did not start', () => {
  const { history, events } = runOf({ events: [state(1500, 'exited', 'exit code 0: no log')] });
  const start = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  expect(judge({ events, history: { ...history, began: start } }).status).toBe('not-exercised');
});

test.for([
  ['', [], 'inconclusive'],
  [', but drill had killed it', [state(1000, 'killed')], 'not-exercised'],
  [' during a fault', faultEvents({ injectedMs: 1000 }), 'not-exercised'],
] as const)('an external member without metrics refuses connections%s', ([, more, status]) => {
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const error = { code: -1, message: 'connect ECONNREFUSED 127.0.0.1:2379' };
  const read = notOk('never-sent', { kind: 'range', key: 'k' }, { at: 8000, member: 'm2' }, error);
  const { history, events } = runOf({ events: [...more], operations: [read] });
  expect(judge({ events, history: { ...history, began } }).status).toBe(status);
});

test('is inconclusive if only its metrics show that an external member restarted', () => {
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const judged = (commits: readonly number[], ...more: JournalEvent[]) => {
    const samples = commits.map((value, index): JournalEvent => {
      const values = { etcd_disk_backend_commit_duration_seconds_count: value };
      return { type: 'metrics', t: 1000 * (1 + index), member: 'm2', values };
    });
    const { history, events } = runOf({ events: [...samples, ...more] });
    return judge({ events, history: { ...history, began } });
  };
  expect(judged([2100, 2119, 10, 15])).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/^m2 restarted .* cannot tell whether it crashed/),
  });
  // Two answers may overtake each other.
  expect(judged([2100, 2119, 2118]).status).toBe('not-exercised');
  expect(judged([2100, 10], state(1500, 'exited', 'exit code 0: ')).status).toBe('not-exercised');
  // A restart by drill explains only itself.
  const byDrill = [state(1200, 'killed'), state(1800, 'running')];
  expect(judged([2100, 10, 90], ...byDrill).status).toBe('not-exercised');
  expect(judged([2100, 10, 90, 10], ...byDrill).status).toBe('inconclusive');
});

test.for<[string, JournalEvent[], string]>([
  ['SIGABRT: abort', [], 'violated'],
  ['cannot listen', [], 'inconclusive'],
  ['SIGABRT: abort', [state(8000, 'stopped')], 'not-exercised'],
  ['cannot listen', [state(9500, 'exited', 'exit code 0: ')], 'not-exercised'],
])('an external member logs %s as fatal, with %j: %s', ([message, more, status]) => {
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const line = { type: 'log', t: 9000, member: 'm2', level: 'fatal', message } as const;
  const { history, events } = runOf({ events: [line, ...more] });
  expect(judge({ events, history: { ...history, began } }).status).toBe(status);
});

test.for([
  [[500, 510, 520], 'not-exercised'],
  [[500, 10, 520], 'violated'],
  [[500, 510, 10], 'violated'],
  [[500, 510], 'violated'],
] as const)(
  'a panic in the log after the first of the commit counts %j: %s',
  ([counts, status]) => {
    const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
    const [first, ...later] = counts.map((count, index): JournalEvent => {
      const values = { etcd_disk_backend_commit_duration_seconds_count: count };
      return { type: 'metrics', t: 8500 + 1000 * index, member: 'm2', values };
    });
    const line = {
      type: 'log',
      t: 9000,
      member: 'm2',
      level: 'fatal',
      message: 'panic: x',
    } as const;
    const { history, events } = runOf({ events: [first ?? line, line, ...later] });
    expect(judge({ events, history: { ...history, began } }).status).toBe(status);
  },
);

test('fails if a member of an external cluster crashes, although its host starts it again', () => {
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const after = (detail: string, ...before: JournalEvent[]) => {
    const events = [...before, state(1500, 'exited', detail), state(2000, 'running')];
    const run = runOf({ events });
    return judge({ ...run, history: { ...run.history, began } });
  };
  const panic = '{"level":"panic","msg":"tocommit(9) is out of range"}';
  expect(after(panic)).toMatchObject({
    status: 'violated',
    summary: 'm2 (etcd 3.7.3) crashed: tocommit(9) is out of range',
  });
  expect(after('exit code 2: panic: x').status).toBe('violated');
  expect(after('no log').status).toBe('inconclusive');
  expect(after('exit code 137: the kernel killed it: out of memory')).toMatchObject({
    status: 'violated',
    summary: 'm2 (etcd 3.7.3) crashed: the kernel killed it: out of memory',
  });
  expect(after('exit code 137: no log').status).toBe('inconclusive');
  expect(after('exit code 1: no log').status).toBe('inconclusive');
  expect(after('exit code 143: no log').status).toBe('not-exercised');
  expect(after('exit code 0: no log')).toMatchObject({
    status: 'not-exercised',
    summary: 'm2 exited during the run, and drill does not know why',
  });
  const full = (healingMs: number) =>
    faultEvents({ name: 'disk-full', injectedMs: 1000, healingMs }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
    );
  const unsaved = '{"level":"panic","msg":"failed to save snapshot"}';
  expect(after(unsaved, ...full(2000)).status).toBe('not-exercised');
  expect(after(unsaved, ...full(1200)).status).toBe('violated');
  const noSpace = '{"level":"fatal","error":"no space left on device"}';
  expect(after(noSpace, ...full(1200)).status).toBe('not-exercised');
});

test.each([
  ['disk-full', 'violated'],
  ['disk-read-only', 'violated'],
  ['disk-errors', 'held'],
  ['pool-full', 'held'],
])('only a restart after a failed fsync explains lost log entries: %s', (name, afterRestart) => {
  const fault = faultEvents({ name, injectedMs: 1300, healingMs: 2000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const lost = state(
    1800,
    'exited',
    'exit code 2: panic: tocommit(9) is out of range [lastIndex(7)]',
  );
  const after = (...before: JournalEvent[]) =>
    judge(runOf({ events: [...restart, ...fault, ...before, lost] })).status;
  expect(after()).toBe('violated');
  const failed = state(
    1400,
    'exited',
    'exit code 1: {"level":"fatal","error":"input/output error"}',
  );
  expect(after(failed, state(1500, 'starting'))).toBe(afterRestart);
});

test.each([
  ['was added again', [membership('m2', 'out', 500), membership('m2', 'voter', 900)]],
  ['is removed much later', [membership('m2', 'out', 60_000)]],
])('fails if a member exits as if it was removed, although it %s', (_, changes) => {
  const events = [...changes, ...restart, state(2000, 'exited', 'exit code 0: no log')];
  expect(judge(runOf({ events })).status).toBe('violated');
});

test.each([
  [12_000, 'held'],
  [16_000, 'violated'],
])('an exit at %d ms, with lost data and a start at 15 s, is %s', (t, status) => {
  const lost = powerLossEvents(['m2'], 20_000).map((event) =>
    event.type === 'fault.injecting' ? { ...event, name: 'data-loss' } : event,
  );
  const events = [...lost, state(t, 'exited', 'exit code 1: no such file or directory')];
  expect(judge(runOf({ events })).status).toBe(status);
});

const removalTimedOut: JournalEvent[] = [
  { type: 'step.started', t: 1900, step: 'Remove m2' },
  { type: 'step.ended', t: 17_000, step: 'Remove m2', outcome: 'failed', exitCode: 1 },
  ...load({ endMs: 20_000 }),
];
const stall: JournalEvent = { type: 'stall', t: 16_000, lastedMs: 14_000, where: 'drill' };

test.each([
  ['timed out on a stalled machine', [...removalTimedOut, stall], false],
  ['was interrupted', load(), false],
  ['timed out without a stall', removalTimedOut, true],
])('a member exits as if it was removed, and its removal %s', (_, end, fails) => {
  const run = runOf({ events: [...restart, state(2000, 'exited', 'exit code 0: no log'), ...end] });
  const statuses = [judge(run), converges().judge(run)].map(({ status }) => status === 'violated');
  expect(statuses).toEqual([fails, fails]);
});

test.each([
  ['no space left on device', 'held'],
  ['input/output error', 'held'],
  ['removed all voters', 'violated'],
])('an exit with "%s" after a full storage pool is %s', (error, status) => {
  const fault = faultEvents({ name: 'pool-full' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const events = [...restart, ...fault, state(20_500, 'exited', `exit code 1: ${error}`)];
  expect(judge(runOf({ events })).status).toBe(status);
});

test('a member may exit because of files that a fault damaged, but only because of them', () => {
  const exitWith = (error: string, name = 'bit-flip') => {
    const detail = `exit code 1: {"level":"fatal","msg":"discovery failed","error":"${error}"}`;
    const events = [
      ...faultEvents({ name }),
      memberState('m1', 'starting', 21_000),
      { ...memberState('m1', 'exited', 22_000), detail },
    ];
    return membersSurvive().judge(runOf({ events })).status;
  };
  expect(exitWith('found data inconsistency with peers')).toBe('held');
  expect(exitWith('found data inconsistency with peers', 'kill')).toBe('violated');
  expect(exitWith('address already in use')).toBe('violated');
});

test('names a panic while a member is stopped', () => {
  const panic = (t: number): JournalEvent => ({
    type: 'log',
    t,
    member: 'm2',
    level: 'fatal',
    message: 'panic: close of closed channel',
  });
  expect(judge(runOf({ events: [...restart, panic(1050)] })).summary).toBe(
    'No crash in 1 member start, except while stopping: m2 logged "panic: close of closed channel"',
  );
  expect(judge(runOf({ events: [...restart, panic(1150)] })).summary).toBe(
    'No crash in 1 member start',
  );
});

test.each([
  ['wrong-flag', 'No crash'],
  ['partition', 'crashed: exit code 2'],
])('an exit under a repeated %s: %s', (fault, summary) => {
  const flaps = faultEvents({ name: 'flapping', injectedMs: 1300, healingMs: 2000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'], parameters: { fault } } : event,
  );
  const events = [...restart, ...flaps, state(1500, 'exited', 'exit code 2: ')];
  expect(judge(runOf({ events })).summary).toContain(summary);
});

test.each([
  [12_500, 'No crash'],
  [19_000, 'crashed: exit code 2'],
])('an exit at %i ms, under a repeated fault that is off from 12 s on: %s', (atMs, summary) => {
  const pauses = [{ startMs: 12_000, endMs: 30_000 }];
  const flaps = flappingEvents(membersDown([]), pauses).map((event) =>
    event.type === 'fault.injecting'
      ? { ...event, targets: ['m2'], parameters: { fault: 'disk-full' } }
      : event,
  );
  const events = [...restart, ...flaps, state(atMs, 'exited', 'exit code 2: ')];
  expect(judge(runOf({ events })).summary).toContain(summary);
});

test.each([
  ['SIGSEGV: segmentation violation', 'violated'],
  ['fatal error: concurrent map writes', 'violated'],
  ['fatal error: fault', 'held'],
])('an exit with "%s" under disk errors: %s', (said, status) => {
  const fault = faultEvents({ name: 'disk-errors', injectedMs: 1300, healingMs: 2000 }).map(
    (event) => (event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event),
  );
  const events = [...restart, ...fault, state(1500, 'exited', `exit code 2: ${said}`)];
  expect(judge(runOf({ events })).status).toBe(status);
});

test.each([
  ['the same process', [], 'held'],
  ['a new process', [state(5000, 'starting')], 'violated'],
])('an exit for a missing file, long after data loss, by %s', (_, between, status) => {
  const loss = faultEvents({ name: 'data-loss', injectedMs: 1300, healingMs: 2000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const exit = state(28_000, 'exited', 'exit code 1: open wal: no such file or directory');
  expect(judge(runOf({ events: [...restart, ...loss, ...between, exit] })).status).toBe(status);
});

test.each([
  ['disk-full', 'crashed: it was killed (SIGKILL)'],
  ['memory-limit', 'No crash'],
])('an exit by SIGKILL under %s: %s', (name, summary) => {
  const fault = faultEvents({ name, injectedMs: 1300, healingMs: 2000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const events = [...restart, ...fault, state(1500, 'exited', 'exit code 137: {"msg":"hash"}')];
  expect(judge(runOf({ events })).summary).toContain(summary);
});

test.for([
  [1050, 'saw none crash, except while stopping'],
  [1450, 'saw none crash, except while stopping'],
  [3000, 'crashed: panic'],
] as const)('a panic that the journal of a host passes on at %i: %s', ([t, said]) => {
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const panic = { type: 'log', t, member: 'm2', level: 'fatal', message: 'panic: x' } as const;
  const events = [state(1000, 'stopped'), state(1100, 'starting'), state(1200, 'running'), panic];
  const run = runOf({ events });
  expect(judge({ ...run, history: { ...run.history, began } }).summary).toContain(said);
});

test('a crash on an external cluster does not hide an exit that drill cannot explain', () => {
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const beside = (detail: string) => {
    const other = { ...state(4000, 'exited', detail), member: 'm3' };
    const run = runOf({ events: [state(1500, 'exited', 'exit code 2: panic: x'), other] });
    return judge({ ...run, history: { ...run.history, began } });
  };
  expect(beside('exit code 1: no log')).toMatchObject({
    status: 'violated',
    gaps: [expect.stringMatching(/^m3 exited with code 1/)],
  });
  expect(beside('exit code 0: no log')).not.toHaveProperty('gaps');
});
