import { expect, test } from 'vitest';
import { failedRun } from '../../src/chaos/failed-run.ts';
import type { JournalEvent, JournalEventOf } from '../../src/record/journal/events.ts';
import type { Sequence } from '../../src/record/sequence.ts';
import { runOf } from '../fixtures/run-builder.ts';

const actions: Sequence = [
  { at: 'recovery', do: 'pause', on: 'leader', for: '1s' },
  { at: 'revert', do: 'defragment', on: 'same' },
  { at: 'recovery', do: 'kill', on: 'leader', for: '1s' },
];
const sequence: JournalEvent = {
  type: 'observation',
  t: 1000,
  name: 'sequence',
  data: { actions: [...actions] },
};
const steps = [1000, 2000, 5000].map((t): JournalEvent => ({
  type: 'step.started',
  t,
  step: `at ${t}`,
  id: 'action',
}));

const violated = (assertion: string, noticedMs?: number): JournalEvent => ({
  type: 'verdict',
  t: 9000,
  verdict: {
    status: 'violated',
    assertion,
    title: '',
    summary: '',
    counts: {},
    measurements: [],
    violations: [
      {
        message: 'wrong',
        ...(noticedMs !== undefined && { moments: [{ t: noticedMs, text: 'noticed' }] }),
      },
    ],
  },
});

const spec = { members: 3, electionMs: 5000, heartbeatMs: 500, snapshotCount: 200 };

test('tries first what had begun when clients noticed, on a cluster with the same settings', () => {
  const found = failedRun(
    runOf({ spec, events: [sequence, ...steps, violated('watch.ordered', 3000)] }),
  );
  expect(found.sequence).toEqual(actions);
  expect(found.begun).toEqual(actions.slice(0, 2));
  expect(found.checks).toEqual(['watch.ordered']);
  expect(found.members).toBe(3);
  expect(found.cluster).toEqual({ electionMs: 5000, heartbeatMs: 500, snapshotCount: 200 });
});

test('does not set what a run only recorded about an external cluster', () => {
  const recorded = { assumed: ['electionMs'], shortestHeartbeatMs: 50, shortestElectionMs: 500 };
  const run = runOf({ spec: { ...spec, ...recorded }, events: [sequence, violated('converges')] });
  expect(failedRun(run).cluster).toEqual({
    electionMs: 5000,
    heartbeatMs: 500,
    snapshotCount: 200,
  });
});

const flagsOf = (changed: Partial<JournalEventOf<'run.started'>>): readonly string[] => {
  const run = runOf({ spec, events: [sequence, violated('converges')] });
  const events = run.events.map((event) =>
    event.type === 'run.started' ? { ...event, ...changed } : event,
  );
  return failedRun({ ...run, events }).flags;
};

test('replays with the size, the API servers, power cuts and the timeout of the run', () => {
  const usual = ['--members', '3', '--etcd', 'go:3.7.3'];
  expect(flagsOf({})).toEqual(usual);
  expect(flagsOf({ spec: { ...spec, kubernetes: true } })).toEqual([...usual, '--kubernetes']);
  const command = 'drill run chaos --power-cuts 5 --seed 1 --timeout 30m';
  expect(flagsOf({ command })).toEqual([...usual, '--power-cuts', '5', '--timeout', '30m']);
});

test('replays with the etcd of the run, or with its version if drill did not start the cluster', () => {
  const versions = { drill: '0.1.0', engine: '26', kernel: '6.12' };
  const etcdOf = (etcd: string, etcdSource: string) =>
    flagsOf({ versions: { ...versions, etcd, etcdSource } })[3];
  expect(etcdOf('3.7.3', 'dir:/build')).toBe('dir:/build');
  expect(etcdOf('3.7.3, 3.6.16', 'dir:/build, go:3.6.16')).toBe('dir:/build');
  expect(etcdOf('3.7.3', 'dir:/a, go:3.7.3, go:3.7.3')).toBe('dir:/a,go:3.7.3,go:3.7.3');
  expect(etcdOf('3.7.3', 'running cluster')).toBe('3.7.3');
});

test('takes everything that had begun if the failure shows only at the end', () => {
  const events = [sequence, ...steps.slice(0, 2), violated('converges')];
  expect(failedRun(runOf({ spec, events })).begun).toEqual(actions.slice(0, 2));
});

test('looks only for the check that was asked for', () => {
  const events = [sequence, ...steps, violated('watch.ordered', 3000), violated('converges')];
  const run = runOf({ spec, events });
  expect(failedRun(run).checks).toEqual(['watch.ordered', 'converges']);
  expect(failedRun(run, 'converges')).toMatchObject({ checks: ['converges'], begun: actions });
  expect(() => failedRun(run, 'durable')).toThrow('What failed: watch.ordered and converges.');
});

test('refuses runs that passed or have no sequence', () => {
  expect(() => failedRun(runOf({ events: [sequence] }))).toThrow('No check failed');
  expect(() => failedRun(runOf({ events: [violated('durable')] }))).toThrow('has no sequence');
});

test.for(['durable', 'survives-power-cuts'])(
  'keeps the actions after a write that %s misses, because one of them lost it',
  (check) => {
    const events = [sequence, ...steps, violated(check, 3000)];
    expect(failedRun(runOf({ spec, events })).begun).toEqual(actions);
  },
);
