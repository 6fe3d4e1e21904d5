import { expect, test } from 'vitest';
import { corruptionFound } from '../../src/assertions/corruption-found.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import { parseLogLine } from '../../src/cluster/parse-log.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { load, memberState, notOk, runOf } from '../fixtures/run-builder.ts';

const { judge } = corruptionFound();

/** A bit flipped in a file of m2 while m2 is down, 1 s into the run. */
const damage = (name = 'bit-flip', file = 'db'): JournalEvent[] => [
  {
    type: 'fault.injecting',
    t: 900,
    fault: 'f1',
    name,
    title: 'flip a bit in the db of m2',
    targets: ['m2'],
    undo: 'irreversible',
    parameters: { file },
  },
  { type: 'fault.injected', t: 1000, fault: 'f1' },
  { type: 'fault.proved', t: 1100, fault: 'f1', evidence: ['byte 7 reads 0x31'] },
  memberState('m2', 'starting', 2000),
];
const exited = (
  member: string,
  t: number,
  error = 'found data inconsistency with peers',
): JournalEvent => ({
  type: 'member.state',
  t,
  member,
  state: 'exited',
  detail: `exit code 1: {"level":"fatal","msg":"discovery failed","error":"${error}"}`,
});
const alarm = (member: string, t: number): JournalEvent => ({
  type: 'observation',
  t,
  name: 'alarm',
  member,
  data: { alarm: 'CORRUPT' },
});

test('passes if the damaged member refuses to start, and measures the time since its start', () => {
  expect(judge(runOf({ events: [...damage(), exited('m2', 2500)] }))).toEqual({
    status: 'held',
    assertion: 'corruption-found',
    title: 'etcd detects damaged data files',
    summary: 'Detected after 500 ms: m2 exited ("found data inconsistency with peers")',
    counts: { damaged: 1, noticed: 1 },
    measurements: [
      {
        name: 'corruption.found',
        label: 'Time to detect the damage',
        value: 500,
        unit: 'ms',
      },
    ],
  });
});

test('passes if an alarm names the damaged member', () => {
  const verdict = judge(runOf({ events: [...damage('truncate'), alarm('m2', 4000)] }));
  expect(verdict).toMatchObject({
    status: 'held',
    summary: 'Detected after 2 s: alarm CORRUPT on m2',
  });
});

test('fails without a reaction, or with one of another member or from before the damage', () => {
  for (const other of [[], [exited('m3', 2500)], [alarm('m3', 2500)], [exited('m2', 500)]]) {
    expect(judge(runOf({ events: [...damage(), ...other] }))).toMatchObject({
      status: 'violated',
      summary: 'etcd never detected "flip a bit in the db of m2"',
      counts: { damaged: 1, noticed: 0 },
    });
  }
});

test('fails if only later damage was detected', () => {
  const later = damage('truncate').map((event) => ({
    ...event,
    t: event.t + 5000,
    ...('fault' in event && { fault: 'f2' }),
  })) as JournalEvent[];
  const noticed = exited('m2', 7500);
  expect(judge(runOf({ events: [...damage(), ...later, noticed] }))).toMatchObject({
    status: 'violated',
    counts: { damaged: 2, noticed: 1 },
  });
  const atOnce = [...damage().slice(0, -1), ...later, noticed];
  expect(judge(runOf({ events: atOnce })).status).toBe('held');
});

test('is inconclusive if the damaged member was never started again', () => {
  const events = [memberState('m2', 'killed', 500), ...damage().slice(0, -1)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'm2 did not run after "flip a bit in the db of m2"',
  });
  expect(judge(runOf({ events: events.slice(1) })).status).toBe('violated');
});

test.each([
  'listen tcp 127.0.0.1:2380: bind: address already in use',
  'walpb: crc mismatch while writing: no space left on device',
])('fails if the member exits only because of its surroundings: %s', (error) => {
  const events = [...damage(), exited('m2', 2500, error)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'etcd never detected "flip a bit in the db of m2"',
  });
  expect(judge(runOf({ events: [...events, exited('m2', 4000)] })).status).toBe('held');
});

test('knows how etcd 3.7 names a record that it cannot decode', () => {
  const error = 'proto: cannot parse invalid wire-format data';
  expect(judge(runOf({ events: [...damage(), exited('m2', 2500, error)] })).status).toBe('held');
});

test('is inconclusive if the member exits for an unknown reason', () => {
  expect(
    judge(runOf({ events: [...damage(), exited('m2', 2500, 'something else')] })),
  ).toMatchObject({
    status: 'inconclusive',
    summary:
      'm2 exited, but maybe not because of "flip a bit in the db of m2": discovery failed: something else',
  });
});

test('fails if drill killed the member', () => {
  const events = [...damage(), memberState('m2', 'killed', 2500)];
  expect(judge(runOf({ events }))).toMatchObject({ status: 'violated' });
});

test('is inconclusive if the damage could not be verified', () => {
  const events = damage().map((event): JournalEvent => {
    if (event.type !== 'fault.proved') return event;
    return { type: 'fault.unproved', t: 1100, fault: 'f1', reason: 'byte 7 reads 0x30 again' };
  });
  expect(judge(runOf({ events: [...events, exited('m2', 2500)] }))).toMatchObject({
    status: 'inconclusive',
    summary: '"flip a bit in the db of m2" was not active: byte 7 reads 0x30 again',
  });
});

test('is skipped if no file was damaged', () => {
  expect(judge(runOf({ events: damage('disk-stall') }))).toMatchObject({
    status: 'not-exercised',
    summary: 'No data file was damaged',
  });
});

test('is inconclusive if the run was stopped before etcd could notice', () => {
  expect(judge(runOf({ events: [...load(), ...damage()] }))).toMatchObject({
    status: 'inconclusive',
    summary: 'etcd had not detected "flip a bit in the db of m2" when the run was stopped',
  });
  const whole = runOf({ events: [...load({ endMs: 9000 }), ...damage()] });
  expect(judge(whole).status).toBe('violated');
});

test.for([
  ['etcd had its time', 1, 100, 'violated'],
  ['the machine was stalled', 1, 9000, 'inconclusive'],
  ['Docker failed', 3, 100, 'inconclusive'],
] as const)('the drill gives up waiting, and %s', ([, exitCode, lastedMs, status]) => {
  const step = 'Start m2 with the corrupt file';
  const run = runOf({
    events: [
      ...load({ endMs: 13_000 }),
      ...damage(),
      { type: 'step.started', t: 1900, step },
      { type: 'stall', t: 11_900, where: 'drill', lastedMs },
      { type: 'step.ended', t: 12_000, step, outcome: 'failed', exitCode },
    ],
  });
  expect(excuse(run, judge(run)).status).toBe(status);
});

test('is inconclusive if etcd raised an alarm that the scenario did not record', () => {
  const error = { code: 15, message: 'etcdserver: corrupt cluster' };
  const refusedAt = (at: number) => {
    const operations = [notOk('failed', { kind: 'put', key: 'k', value: 'v' }, { at }, error)];
    return judge(runOf({ events: damage(), operations }));
  };
  expect(refusedAt(4000)).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining("observe('alarm', { alarm: 'CORRUPT' }, member)") as string,
  });
  expect(refusedAt(500).status).toBe('violated');
});

test('passes if the alarm names no member, and says so', () => {
  const data = { alarm: 'CORRUPT', namesNoMember: true };
  const unnamed: JournalEvent = { type: 'observation', t: 3000, name: 'alarm', member: 'm2', data };
  expect(judge(runOf({ events: [...damage(), unnamed] }))).toMatchObject({
    status: 'held',
    summary: 'Detected after 1 s: alarm CORRUPT, which names no member',
  });
});

test('passes if etcd rejects a damaged snapshot file and goes on', () => {
  const logged = (member: string, message: string) =>
    judge(
      runOf({ events: [...damage(), { type: 'log', t: 2300, member, level: 'warn', message }] }),
    );
  const message = 'failed to read a snap file: snap: crc mismatch';
  expect(logged('m2', message).summary).toBe(`Detected after 300 ms: m2 logged "${message}"`);
  expect(logged('m1', message).status).toBe('violated');
  expect(logged('m2', 'cluster ID mismatch').status).toBe('violated');
});

test('one exit does not count for two damaged files', () => {
  const second = damage('truncate')
    .slice(0, 3)
    .map((event) => ({ ...event, t: event.t + 500, fault: 'f2', title: 'cut the log of m2' }));
  const verdict = judge(runOf({ events: [...damage(), ...second, exited('m2', 2500)] }));
  expect(verdict.status).toBe('inconclusive');
  expect(verdict.summary).toContain('"flip a bit in the db of m2" or "cut the log of m2"');
});

test('is inconclusive if the member was rebuilt before it ran on the damage', () => {
  const removed = {
    type: 'membership',
    t: 1500,
    member: 'm2',
    standing: 'out',
    version: '3.7.3',
  } as const;
  const events = [memberState('m2', 'killed', 500), ...damage(), removed];
  expect(judge(runOf({ events })).summary).toContain('m2 did not run after');
});

test('cannot tell if a restore replaced the files before the member started', () => {
  const events = [memberState('m2', 'killed', 500), ...damage()];
  const restore = {
    kind: 'restore',
    startedMs: 2000,
    restoredRevision: 1,
    state: () => [],
  } as const;
  expect(judge(runOf({ events, epochStarts: [restore] })).summary).toMatch(/^m2 did not run after/);
});

test('takes no exit after the member was restored alone for a detection', () => {
  const restored = {
    type: 'observation',
    t: 1500,
    name: 'restored-alone',
    member: 'm2',
    data: {},
  } as const;
  const events = [memberState('m2', 'killed', 500), ...damage(), restored, exited('m2', 3000)];
  expect(judge(runOf({ events })).summary).toMatch(/^m2 did not run after/);
});

test('a further restart does not shorten the time to detect', () => {
  const events = [
    memberState('m2', 'killed', 500),
    ...damage(),
    memberState('m2', 'starting', 2000),
    memberState('m2', 'killed', 30_000),
    memberState('m2', 'starting', 31_000),
    exited('m2', 32_000),
  ];
  expect(judge(runOf({ events })).summary).toMatch(/^Detected after 30 s/);
});

test.each([
  ['wal', 'held'],
  ['db', 'violated'],
])('a repaired log after damage to the %s file: %s', (file, status) => {
  const faults = damage('truncate', file);
  const { level, message } = parseLogLine(
    '{"level":"info","msg":"repaired WAL","error":"unexpected EOF"}',
  );
  expect(level).toBe('warn');
  const logged = { type: 'log', t: 2300, member: 'm2', level: 'warn', message } as const;
  expect(judge(runOf({ events: [...faults, logged] })).status).toBe(status);
});

test.each(["snap: snapshot file doesn't exist", 'file size too small'])(
  'takes "%s" for a detection',
  (error) => {
    const events = [...damage('truncate'), exited('m2', 2400, error)];
    expect(judge(runOf({ events })).status).toBe('held');
  },
);

test('is inconclusive if the scenario recorded the alarm without a member', () => {
  const unnamed = {
    type: 'observation',
    t: 3000,
    name: 'alarm',
    data: { alarm: 'CORRUPT' },
  } as const;
  expect(judge(runOf({ events: [...damage(), unnamed] })).status).toBe('inconclusive');
});

test.each([
  ['snapshot', '3.7.3', true, 'inconclusive'],
  ['snapshot', '3.6.16', true, 'violated'],
  ['snapshot', '3.6.16', false, 'inconclusive'],
  ['wal', '3.7.3', false, 'inconclusive'],
  ['wal', '3.7.3', true, 'violated'],
])('silence about the %s file on %s; etcd logs its elections: %s', (file, to, logs, status) => {
  const events: JournalEvent[] = [
    { type: 'observation', t: 1, name: 'version', member: 'm2', data: { to } },
    { type: 'leader', t: 500, leader: 'm1', term: 2 },
    ...(logs ? [{ type: 'elected', t: 400, member: 'm1', term: 2 } as const] : []),
    ...damage('truncate', file),
  ];
  expect(judge(runOf({ events })).status).toBe(status);
});

test.for([
  [['CORRUPT of eb48'], 'inconclusive'],
  [['NOSPACE of eb48'], 'violated'],
] as const)('with the alarms %j in the final state, the check is %s', ([alarms, status]) => {
  const final: JournalEvent = {
    type: 'observation',
    t: 9000,
    name: 'final-state',
    member: 'm1',
    data: { alarms: [...alarms] },
  };
  expect(judge(runOf({ events: [...damage(), final] })).status).toBe(status);
});
