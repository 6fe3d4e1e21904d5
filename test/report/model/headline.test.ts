import { expect, test } from 'vitest';
import { recoversWithin } from '../../../src/assertions/recovers-within.ts';
import { faultsOf } from '../../../src/facts/faults.ts';
import { formatDuration } from '../../../src/lib/duration.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import type { Measurement } from '../../../src/record/verdict.ts';
import { reportModel } from '../../../src/report/model.ts';
import { inMemoryHistory, partitionRun } from '../../fixtures/recorded-run.ts';
import {
  elected,
  faultEvents,
  isolate,
  leaderSeen,
  load,
  memberState,
  membersDown,
  notOk,
  powerLossEvents,
  put,
  runOf,
} from '../../fixtures/run-builder.ts';
import { inconclusiveVerdict, violatedVerdict } from '../../fixtures/verdicts.ts';

const headline = (...events: JournalEvent[]): string =>
  reportModel(runOf({ events: [...events, ended] })).headline;
const ended: JournalEvent = {
  type: 'run.ended',
  t: 30_000,
  outcome: 'held',
  exitCode: 0,
  reasons: [],
};

test('a passed run: the fault, its effects, and the result', () => {
  expect(reportModel(partitionRun()).headline).toBe(
    'm1 (leader) was cut off from m2 and m3 for 10 s. ' +
      'm3 took over as leader in 1.2 s, writes stopped for at most 1.26 s and no acknowledged write was lost. ' +
      '3 checks passed and 1 was skipped.',
  );
});

test('a failed run starts with the failure', () => {
  expect(reportModel(partitionRun({ verdicts: [violatedVerdict] })).headline).toBe(
    '2 of 4,812 acknowledged writes are missing at the end. ' +
      'm1 (leader) was cut off from m2 and m3 for 10 s. ' +
      'm3 took over as leader.',
  );
});

test.each([
  ['interrupted', 130, 'The run was interrupted after 30 s.'],
  ['unhealed', 4, 'Cleanup failed: m1 is still there.'],
] as const)('a run that was %s tells what had failed', (outcome, exitCode, result) => {
  const end = { ...ended, outcome, exitCode, reasons: ['m1 is still there'] } as JournalEvent;
  const found: JournalEvent = { type: 'verdict', t: 29_000, verdict: violatedVerdict };
  expect(reportModel(runOf({ events: [found, end] })).headline).toBe(
    `${result} 2 of 4,812 acknowledged writes are missing at the end. No fault was injected.`,
  );
});

test('an inconclusive run starts with the reason', () => {
  expect(reportModel(partitionRun({ verdicts: [inconclusiveVerdict] })).headline).toMatch(
    /^The partition did not bite: m1 still reached m2\. m1 \(leader\) was cut off/,
  );
});

test('a run that ended early names the reason, not the check that lacks evidence', () => {
  const reason = 'The cluster did not become steady';
  const end = { ...ended, outcome: 'inconclusive', exitCode: 2, reasons: [reason] } as JournalEvent;
  const found: JournalEvent = { type: 'verdict', t: 29_000, verdict: inconclusiveVerdict };
  expect(reportModel(runOf({ events: [found, end] })).headline).toMatch(`${reason}. No fault`);
});

test('names the longest outage, also if it came after the fault', () => {
  const run = partitionRun();
  const lost = { status: 'unknown', error: { code: -1, message: 'connection lost' } } as const;
  const isLate = (ms: number): boolean => Math.abs(run.events.at(-1)!.t - 2500 - ms) < 1500;
  const operations = [...run.history.operations()].map((operation) =>
    isLate(operation.returnedMs) ? { ...operation, outcome: lost } : operation,
  );
  const { headline: told, activity } = reportModel({
    ...run,
    history: inMemoryHistory(operations),
  });
  const { startMs, endMs } = activity.longestWriteGap ?? { startMs: 0, endMs: 0 };
  expect(endMs - startMs).toBeGreaterThan(2000);
  expect(told).toContain(`writes stopped for at most ${formatDuration(endMs - startMs)}`);
});

test('gives no upper bound for an outage that never ended', () => {
  const run = partitionRun();
  const lost = { status: 'unknown', error: { code: -1, message: 'connection lost' } } as const;
  const operations = [...run.history.operations()].map((operation) =>
    operation.returnedMs > run.events.at(-1)!.t - 9000
      ? { ...operation, outcome: lost }
      : operation,
  );
  const { headline: told, activity } = reportModel({
    ...run,
    history: inMemoryHistory(operations),
  });
  expect(activity.longestWriteGap?.isCutShort).toBe(true);
  expect(told).not.toContain('at most');
});

test('counts every election since the first fault', () => {
  const again = faultEvents({ id: 'f2', injectedMs: 24_000, healingMs: 26_000 });
  const elections = [
    elected('m1', 2, 500),
    elected('m2', 3, 11_000),
    elected('m3', 4, 21_000),
    elected('m1', 5, 25_000),
  ];
  expect(headline(...faultEvents(), ...again, ...elections)).toContain('There were 3 elections.');
  const upgrade = [
    ...load({ endMs: 30_000 }),
    memberState('m1', 'stopped', 5000),
    memberState('m1', 'running', 6000),
  ];
  const withEarlier = [...elections.slice(1), elected('m3', 2, 5100)];
  expect(headline(...upgrade, ...faultEvents(), ...again, ...withEarlier)).toContain(
    'There were 4 elections.',
  );
});

test('does not give an election the time of one before the first fault', () => {
  const run = partitionRun();
  const { t } = run.events.find(({ type }) => type === 'fault.injecting')!;
  const events = [...run.events, elected('m1', 2, t - 1)].toSorted((a, b) => a.t - b.t);
  expect(reportModel({ ...run, events }).headline).toContain('m3 took over as leader, ');
});

test('tells no time of an election that no check measured', () => {
  const events = [leaderSeen('m1', 2, 0), ...faultEvents(), elected('m2', 3, 19_500)];
  expect(headline(...events)).toContain('m2 took over as leader. ');
});

test('does not time a transfer of leadership from a fault', () => {
  const transfer: JournalEvent = {
    type: 'observation',
    t: 17_000,
    name: 'transfer',
    member: 'm2',
    data: {},
  };
  expect(
    headline(leaderSeen('m1', 2, 0), ...faultEvents(), transfer, elected('m2', 3, 17_010)),
  ).toContain('Leadership was transferred to m2.');
});

test('counts faults with the same effect', () => {
  const kills = [1, 2, 3].flatMap((round) =>
    faultEvents({
      id: `f${round}`,
      injectedMs: round * 5000,
      healingMs: round * 5000 + 1000,
      effect: 'm3 was killed',
    }),
  );
  expect(headline(...kills)).toBe('m3 was killed 3 times. No check ran.');
});

test('uses the title of a fault without an effect, from an older journal', () => {
  expect(headline(...faultEvents({ title: 'pause m1 (signal)' }))).toBe(
    'The fault “pause m1 (signal)” was active for 10 s. No check ran.',
  );
});

test('claims no effect of a fault that was not verified', () => {
  const unproved: JournalEvent = { type: 'fault.unproved', t: 10_100, fault: 'f1', reason: 'x' };
  const events = faultEvents({
    effect: 'm1 was paused',
    without: ['fault.proved'],
    plus: [unproved],
  });
  expect(headline(...events, elected('m2', 3, 11_000))).toBe(
    'The fault “cut m1 off” could not be verified. No check ran.',
  );
});

test('describes a drill without faults by the effects of its steps', () => {
  const steps = ['defragment m1', 'defragment m2'].flatMap((step, t): JournalEvent[] => [
    { type: 'step.started', t, step, effect: 'members were defragmented' },
    { type: 'step.ended', t, step, outcome: 'done' },
  ]);
  expect(headline(...steps)).toBe('Members were defragmented. No check ran.');
  expect(headline()).toBe('No fault was injected. No check ran.');
  const data = { atMs: 5000, revision: 7, reached: 7 };
  const cut: JournalEvent = { type: 'observation', t: 9000, name: 'power-cut', data };
  expect(headline(cut, cut)).toBe('2 power cuts were simulated. No check ran.');
});

test('claims no effect of a step that was skipped', () => {
  const step = 'Transfer leadership to m1';
  const events: JournalEvent[] = [
    { type: 'step.started', t: 1000, step, effect: 'leadership was transferred' },
    { type: 'observation', t: 1100, name: 'skipped', data: { action: step, reason: 'it leads' } },
    { type: 'step.ended', t: 1100, step, outcome: 'done' },
  ];
  expect(headline(...events)).toBe('No fault was injected. No check ran.');
  const again = events.flatMap((event) =>
    event.type === 'observation' ? [] : { ...event, t: event.t + 5000 },
  );
  expect(headline(...events, ...again)).toBe('Leadership was transferred. No check ran.');
});

test('claims no effect of a step that failed', () => {
  const step = 'Transfer leadership to m1';
  expect(
    headline(
      { type: 'step.started', t: 1000, step, effect: 'leadership was transferred' },
      { type: 'step.ended', t: 1100, step, outcome: 'failed', error: 'no answer' },
    ),
  ).toBe('The step “Transfer leadership to m1” did not finish. No check ran.');
});

test('names the election of an external cluster whose logs drill cannot read', () => {
  const events = [leaderSeen('m1', 2, 500), ...faultEvents(), leaderSeen('m2', 3, 11_500), ended];
  const run = runOf({ events });
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  expect(reportModel({ ...run, history: { ...run.history, began } }).headline).toContain(
    'm2 took over as leader',
  );
});

test('names the members that a scenario itself took down', () => {
  const events = [
    leaderSeen('m1', 2, 0),
    ...load({ endMs: 25_000 }),
    memberState('m1', 'killed', 5000),
    memberState('m2', 'paused', 10_000),
    memberState('m3', 'killed', 15_000),
    memberState('m1', 'killed', 20_000),
  ];
  expect(headline(...events)).toBe('m1 and m3 were killed and m2 was paused. No check ran.');
  const cleanup = [...load({ endMs: 25_000 }), memberState('m1', 'stopped', 26_000)];
  expect(headline(...cleanup)).toBe('No fault was injected. No check ran.');
});

test('neither denies nor claims a fault whose injection broke off', () => {
  const told = 'The fault “cut m1 off” was not fully injected. No check ran.';
  const events = faultEvents({
    effect: 'm1 was cut off',
    without: ['fault.injected', 'fault.proved'],
  });
  expect(headline(...events)).toBe(told);
  expect(headline(...events.slice(0, 1))).toBe(told);
});

test('gives no length of an outage that never ended', () => {
  const events = [...load({ endMs: 25_000 }), memberState('m1', 'killed', 5000)];
  const operations = [
    put('k', 2, { at: 4900 }),
    notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at: 5000, tookMs: 20_000 }),
  ];
  const verdict = recoversWithin('2s').judge(runOf({ events, operations }));
  events.push({ type: 'verdict', t: 29_000, verdict });
  events.push({ ...ended, outcome: 'violated', exitCode: 1 });
  expect(reportModel(runOf({ events, operations })).headline).toMatch(
    /^Writes never resumed .* m1 was killed\.$/,
  );
});

test('says if the time of an election counts from the return of the quorum', () => {
  const run = partitionRun();
  const events = run.events.map((event) =>
    event.type === 'verdict'
      ? {
          ...event,
          verdict: {
            ...event.verdict,
            measurements: event.verdict.measurements.map((each) => ({
              ...each,
              isAfterQuorum: true as const,
            })),
          },
        }
      : event,
  );
  expect(reportModel({ ...run, events }).headline).toContain(
    'as leader 1.2 s after the quorum returned',
  );
});

test.each([
  ['another member', memberState('m2', 'killed', 12_000), '; m2 was killed'],
  ['the same member later', memberState('m1', 'paused', 25_000), '; m1 was paused'],
  ['the member of the fault', memberState('m1', 'killed', 9990), ''],
])('tells what took down %s beside a fault', (_, stop, more) => {
  expect(headline(...faultEvents({ effect: 'm1 was hit' }), stop)).toBe(
    `m1 was hit for 10 s${more}. No check ran.`,
  );
});

test('tells how many writes were lost if the failure names only the first', () => {
  const summary = 'Lost put #897: not in the restored cluster (and 20 more)';
  const measurements: Measurement[] = [
    { name: 'rpo.writes', label: 'RPO', value: 595, unit: 'count' },
    { name: 'rpo.time', label: 'RPO in time', value: 11_000, unit: 'ms', bound: 10_000 },
  ];
  const model = reportModel(
    partitionRun({ verdicts: [{ ...violatedVerdict, summary, measurements }] }),
  );
  expect(model.headline).toContain('595 acknowledged writes were lost');
  expect(model.keyFigures.filter(({ missedBound }) => missedBound)).toMatchObject([
    { value: 11_000 },
  ]);
});

test('says that the time of an election is only an upper bound', () => {
  const summary = 'New leader in at most 2.1 s (limit 4.2 s): m3, term 3';
  const measurements: Measurement[] = [
    { name: 'election.time', label: 'Time to elect', value: 2100, unit: 'ms', isUpperBound: true },
  ];
  const verdict = { ...violatedVerdict, status: 'held', summary, measurements } as const;
  expect(reportModel(partitionRun({ verdicts: [verdict] })).headline).toContain(
    'as leader in at most 2.1 s',
  );
});

test('counts the election after a kill that came before the first fault', () => {
  const run = partitionRun();
  const t = (faultsOf(run)[0]?.injectingMs ?? NaN) - 1000;
  const kill = [memberState('m2', 'killed', t), elected('m1', 3, t + 500)];
  const events = [...run.events, ...kill].toSorted((one, other) => one.t - other.t);
  expect(reportModel({ ...run, events }).headline).toContain(
    'm2 was killed. There were 2 elections',
  );
});

test('names a kill during a cut, and a stop that lasts into it', () => {
  const cut = faultEvents({ effect: 'm2 was cut off', cut: isolate(['m2']) }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m1', 'm2', 'm3'] } : event,
  );
  const stop = memberState('m3', 'stopped', 5000);
  expect(headline(...cut, memberState('m1', 'killed', 12_000))).toContain('m1 was killed');
  expect(headline(...cut, stop)).toContain('m3 was stopped');
  expect(headline(...cut, stop, memberState('m3', 'running', 6000))).not.toContain('stopped');
});

test('counts each of the faults that it does not name', () => {
  const faults = ['a', 'b', 'c', 'd', 'd'].flatMap((effect, nth) =>
    faultEvents({
      id: `f${nth}`,
      injectedMs: 5000 * (nth + 1),
      healingMs: 5000 * nth + 6000,
      effect,
    }),
  );
  expect(headline(...faults)).toContain('2 more faults were injected');
});

test('a kill that belongs to a recovery is not part of the damage', () => {
  const step = { step: 'Restore', role: { kind: 'recovery', sinceMs: 10_000 } } as const;
  const recovery: JournalEvent[] = [
    { type: 'step.started', t: 12_000, ...step },
    memberState('m1', 'killed', 12_100),
    { type: 'step.ended', t: 13_000, step: 'Restore', outcome: 'done' },
  ];
  expect(headline(...faultEvents(), ...recovery)).not.toContain('killed');
});

test.for([
  [1300, 'in at most 1.3 s'],
  [5000, 'in 5 s'],
] as const)(
  'an election of %i ms, which is longer than the pause of writes, took place %s',
  ([value, said]) => {
    const run = partitionRun();
    const events = run.events.map((event) => {
      if (event.type !== 'verdict') return event;
      const measurements = event.verdict.measurements.map((each) =>
        each.name === 'election.time' ? { ...each, value, bound: 4200 } : each,
      );
      return { ...event, verdict: { ...event.verdict, measurements } };
    });
    expect(reportModel({ ...run, events }).headline).toContain(`took over as leader ${said},`);
  },
);

test.for([
  [9990, 20_050, 'for 10 s'],
  [9990, 22_000, 'for at least 10 s'],
] as const)(
  'a member that is killed at %d and started at %d stayed down %s',
  ([downMs, backMs, told]) => {
    const fault = faultEvents({ cut: membersDown(['m1']), effect: 'm1 stayed down' });
    const states = [memberState('m1', 'killed', downMs), memberState('m1', 'starting', backMs)];
    expect(headline(...fault, ...states)).toContain(`stayed down ${told}`);
  },
);

test('names a kill of a member that had started again after its damage', () => {
  const damage = powerLossEvents(['m1'], 29_000);
  expect(headline(...damage)).not.toContain('killed');
  expect(headline(...damage, memberState('m1', 'killed', 20_000))).toContain('; m1 was killed');
});

test('names an upgrade together with a fault or a kill', () => {
  const data = { from: '3.6.16', to: '3.7.3' };
  const upgrade = { type: 'observation', t: 1000, name: 'version', member: 'm1', data } as const;
  const upgraded = 'm1 was changed from etcd 3.6.16 to 3.7.3';
  const cut = faultEvents({ effect: 'm2 was cut off' });
  expect(headline(upgrade, ...cut)).toContain(`${upgraded}; m2 was cut off`);
  expect(headline(upgrade, memberState('m2', 'killed', 5000))).toContain(
    `${upgraded}; m2 was killed`,
  );
});

test.each([
  [1500, 'The leader was replaced.'],
  [5000, 'The leader was replaced; m2 was killed.'],
])('a step with an effect lasts from 1 s to 2 s, and m2 is killed at %i ms', (t, told) => {
  const step: JournalEvent[] = [
    { type: 'step.started', t: 1000, step: 'Replace', effect: 'the leader was replaced' },
    { type: 'step.ended', t: 2000, step: 'Replace', outcome: 'done' },
  ];
  expect(headline(...step, memberState('m2', 'killed', t))).toContain(told);
});

test('does not name a kill that is part of an upgrade', () => {
  const step = { id: 'change-version', step: 'Upgrade m1' };
  const data = { from: '3.6.16', to: '3.7.3' };
  const told = headline(
    { type: 'step.started', t: 1000, ...step },
    memberState('m1', 'killed', 1100),
    { type: 'observation', t: 1200, name: 'version', member: 'm1', data },
    { type: 'step.ended', t: 2000, ...step, outcome: 'done' },
  );
  expect(told).toContain('m1 was changed from etcd 3.6.16 to 3.7.3.');
});

test('a fault does not last beyond the removal of its member', () => {
  const paused = faultEvents({ name: 'pause', effect: 'm1 was paused' });
  expect(headline(...paused, memberState('m1', 'removed', 11_000))).toContain('paused for 1 s');
});

test.for([
  [1200, 'took over as leader.'],
  [5000, 'took over as leader in 5 s.'],
] as const)('after `elects` failed, an election of %i ms reads "%s"', ([value, said]) => {
  const measurements: Measurement[] = [
    { name: 'election.time', label: 'Time to elect', value, unit: 'ms', bound: 4200 },
  ];
  const verdicts = [
    { ...violatedVerdict, assertion: 'elects', summary: 'No leader', measurements },
  ];
  expect(reportModel(partitionRun({ verdicts })).headline).toContain(said);
});

test('names the fault with the most targets, even if it came last', () => {
  const faults = ['a', 'b', 'c', 'all lost power'].flatMap((effect, nth) =>
    faultEvents({
      id: `f${nth}`,
      injectedMs: 5000 * (nth + 1),
      healingMs: 5000 * nth + 6000,
      effect,
    }),
  );
  const widened = faults.map((event) =>
    event.type === 'fault.injecting' && event.fault === 'f3'
      ? { ...event, targets: ['m1', 'm2', 'm3'] }
      : event,
  );
  expect(headline(...widened)).toMatch(/all lost power.*1 more fault was injected/);
});
