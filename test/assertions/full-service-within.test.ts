import { describe, expect, test } from 'vitest';
import { fullServiceWithin } from '../../src/assertions/full-service-within.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { recoveryEvents } from '../fixtures/recovery-events.ts';
import { faultEvents, memberState, notOk, ok, put, runOf, view } from '../fixtures/run-builder.ts';

const judge = (events: readonly JournalEvent[]) => fullServiceWithin('3s').judge(runOf({ events }));
const restored = recoveryEvents('restore', 10_000, [
  ['stop', 10_500, 10_600],
  ['first write', 10_600, 12_800],
]);

const started = [['start', 10_500, 10_600]] as const;

describe('full service', () => {
  test('passes in time, and reports each phase', () => {
    const verdict = judge(restored);
    expect(verdict.status).toBe('held');
    expect(verdict.summary).toBe(
      'Full service after 2.8 s (limit 3 s): until it began 500 ms, stop 100 ms, first write 2.2 s',
    );
    expect(verdict.measurements.map(({ name, value, bound }) => [name, value, bound])).toEqual([
      ['rto.full-service', 2800, 3000],
      ['rto.phase.until-it-began', 500, undefined],
      ['rto.phase.stop', 100, undefined],
      ['rto.phase.first-write', 2200, undefined],
    ]);
  });

  test.for([
    [12_000, /^Full service after 2.8 s/],
    [13_000, /^Service without m2 after 2.8 s/],
  ] as const)('names a voter that is still down, if it is back at %i', ([backMs, summary]) => {
    const states = [memberState('m2', 'exited', 10_000), memberState('m2', 'running', backMs)];
    expect(judge([...restored, ...states]).summary).toMatch(summary);
  });

  test.for([
    [14_800, /^Full service/],
    [14_801, /^Service without m2/],
  ] as const)('names a voter that runs, but has a leader only at %i', ([backMs, summary]) => {
    const views = [view('m2', null, 2, 10_000), view('m2', 'm1', 2, backMs)];
    expect(judge([...restored, ...views]).summary).toMatch(summary);
  });

  test('fails if it is too late, counted from the outage and not from the start of the recovery', () => {
    const verdict = judge(recoveryEvents('restore', 9000, [['restore', 10_500, 12_800]]));
    expect(verdict.status).toBe('violated');
    expect(verdict.summary).toBe(
      'Full service after 3.8 s (limit 3 s): until it began 1.5 s, restore 2.3 s',
    );
  });

  test('is inconclusive if only the time to inject the fault makes it late', () => {
    const endingAt = (ms: number) =>
      judge([...faultEvents(), ...recoveryEvents('restore', 9900, [['restore', 10_500, ms]])]);
    expect(endingAt(13_100).status).toBe('inconclusive');
    expect(endingAt(13_100).summary).toMatch(/, but drill took 250 ms of that time to inject/);
    expect(endingAt(13_200).status).toBe('violated');
  });

  test.each([
    ['one after another', 10_250, '500 ms'],
    ['at the same time', 10_100, '350 ms'],
  ])('allows for faults that are injected %s', (_, injectedMs, took) => {
    const faults = [...faultEvents(), ...faultEvents({ id: 'f2', injectedMs })];
    const recovery = recoveryEvents('restore', 9900, [['restore', 10_500, 13_200]]);
    expect(judge([...faults, ...recovery]).summary).toContain(`but drill took ${took} of`);
  });

  test('fails if it is never reached', () => {
    const error = 'timed out after 10 s waiting for a leader';
    const failed = recoveryEvents('restore', 10_000, started, { error, exitCode: 1 });
    expect(judge(failed)).toMatchObject({
      status: 'violated',
      summary:
        'Recovery failed after 600 ms: until it began 500 ms, start 100 ms: timed out after 10 s waiting for a leader',
      counts: { recoveries: 1, late: 0 },
    });
  });

  test.each([2, 3, undefined])(
    'is inconclusive if the recovery failed for another reason (exit code %s)',
    (code) => {
      const error = 'the engine did not answer';
      const exitCode = code === undefined ? {} : { exitCode: code };
      const failed = recoveryEvents('restore', 10_000, started, { error, ...exitCode });
      expect(judge(failed)).toMatchObject({
        status: 'inconclusive',
        summary: '"restore" failed for another reason: the engine did not answer',
      });
    },
  );

  test('reports the phases of the slowest recovery', () => {
    const other = recoveryEvents('again', 20_000, [
      ['stop', 20_000, 22_500],
      ['elect', 22_500, 22_600],
    ]);
    const told = judge([...restored, ...other]).measurements.map(({ name, value }) => [
      name,
      value,
    ]);
    expect(told).toEqual([
      ['rto.full-service', 2800],
      ['rto.phase.until-it-began', 500],
      ['rto.phase.stop', 100],
      ['rto.phase.first-write', 2200],
    ]);
  });

  test('fails if one of several recoveries is too slow, and reports the slowest', () => {
    const slow = recoveryEvents('again', 20_000, [['stop', 20_000, 25_000]]);
    const verdict = judge([...restored, ...slow]);
    expect(verdict.status).toBe('violated');
    expect(verdict.measurements).toContainEqual(
      expect.objectContaining({ name: 'rto.full-service', value: 5000 }),
    );
  });

  test('is inconclusive if no recovery started or the run ended during one', () => {
    expect(judge([])).toMatchObject({
      status: 'inconclusive',
      summary: 'The run ended before a recovery started',
    });
    expect(judge(restored.slice(0, 2))).toMatchObject({
      status: 'inconclusive',
      summary: 'The run ended during "restore"',
    });
  });
});

describe('a recovery that ends without waiting for a write', () => {
  const events = [
    ...recoveryEvents('start', 10_000, started),
    memberState('m1', 'starting', 10_550),
  ];
  const refused = notOk('never-sent', { kind: 'put', key: 'k', value: 'v' }, { at: 10_700 });
  const judged = (...operations: ReturnType<typeof put>[]) =>
    fullServiceWithin('3s').judge(runOf({ events, operations }));

  test('lasts until clients get one acknowledged', () => {
    expect(judged(put('k', 2, { at: 10_510 }), refused, put('k', 3, { at: 14_000 }))).toMatchObject(
      {
        status: 'violated',
        summary:
          'Full service after 4 s (limit 3 s): until it began 500 ms, start 100 ms, first write 3.4 s',
      },
    );
  });

  test.each([
    ['a paused member', [memberState('m1', 'paused', 10_550)]],
    ['a fault', [{ type: 'fault.injected', t: 10_550, fault: 'f1' }] as const],
  ])('is not over with a write that was sent before %s', (_, change) => {
    const operations = [put('k', 2, { at: 10_548 }), refused, put('k', 3, { at: 14_000 })];
    const run = runOf({
      events: [...recoveryEvents('start', 10_000, started), ...change],
      operations,
    });
    expect(fullServiceWithin('3s').judge(run).status).toBe('violated');
  });

  test('is inconclusive while the load is idle, unless the scenario wrote itself', () => {
    const idle = { type: 'observation', t: 20_000, name: 'idle', data: { beganMs: 9000 } } as const;
    const withWrite = (at: number) =>
      fullServiceWithin('3s').judge(
        runOf({ events: [...events, idle], operations: [put('k', 2, { at })] }),
      );
    expect(withWrite(20_000)).toMatchObject({
      status: 'inconclusive',
      summary: '"start" ended without a write, and the load sent none. End it with `firstWrite`',
      measurements: [],
    });
    expect(withWrite(10_560).status).toBe('held');
  });

  test('is inconclusive if the load only reads', () => {
    const reads = {
      type: 'load.started',
      t: 0,
      clients: 1,
      description: '',
      writesPerSecond: 0,
    } as const;
    const run = runOf({ events: [...events, reads], operations: [put('k', 2, { at: 30_000 })] });
    expect(fullServiceWithin('3s').judge(run).status).toBe('inconclusive');
  });

  test.each([
    [12_000, 'inconclusive', /^The run ended during "start"/],
    [30_000, 'violated', /^No write was acknowledged after 20 s/],
  ])('has no end if all writes fail until %i ms', (at, status, summary) => {
    const verdict = judged(notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at }));
    expect(verdict).toMatchObject({ status, measurements: [] });
    expect(verdict.summary).toMatch(summary);
  });

  test('lasts while the database is full, although deletes succeed', () => {
    const error = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
    const full = notOk('failed', { kind: 'put', key: 'k', value: 'v' }, { at: 10_000 }, error);
    const deleted = ok(
      { kind: 'delete', key: 'k' },
      { kind: 'delete', revision: 2, deleted: 1 },
      { at: 10_560 },
    );
    expect(judged(full, deleted, refused, put('k', 3, { at: 14_000 })).status).toBe('violated');
  });

  test('does not if one was acknowledged already, or if no client waited', () => {
    const later = put('k', 3, { at: 14_000 });
    expect(judged(put('k', 2, { at: 10_560 }), refused, later).status).toBe('held');
    expect(judged(later).status).toBe('held');
  });
});

test('a late recovery and its figure name a voter that is down', () => {
  const run = runOf({ events: [...restored, memberState('m2', 'exited', 10_000)] });
  const { summary, measurements } = fullServiceWithin('2s').judge(run);
  expect(summary).toMatch(/^Service without m2 after 2.8 s \(limit 2 s\)/);
  expect(measurements[0]?.label).toBe('RTO: service without m2');
});
