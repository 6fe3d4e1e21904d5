import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { membersSurvive } from '../../src/assertions/members-survive.ts';
import { oneLeaderPerTerm } from '../../src/assertions/one-leader-per-term.ts';
import { DrillError } from '../../src/lib/errors.ts';
import { TimedOut } from '../../src/lib/wait.ts';
import { eventsOf } from '../../src/record/journal/recorded-run.ts';
import { createReporters } from '../../src/report/formats/create.ts';
import { conclude, correct } from '../../src/run/conclude.ts';
import { historyChecker } from '../../src/run/history-checker.ts';
import { openRecorder } from '../../src/run/recorder.ts';
import type { DrillRun } from '../../src/run/drill-run.ts';
import { ScenarioError } from '../../src/run/scenario-error.ts';
import { recordFailure } from '../../src/run/step.ts';
import { partitionRun } from '../fixtures/recorded-run.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { recordingScreen } from '../fixtures/screen.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = mkdtempSync(join(tmpdir(), 'drill-conclude-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('containers that cannot be removed are reported last, in every report, and exit with 4', async () => {
  const { screen, text } = recordingScreen();
  const names = ['terminal', 'html', 'json', 'junit'];
  const reporter = createReporters(names, { screen, environment: {} });
  const recorder = openRecorder(
    folder,
    (event) => reporter.onEvent?.(event),
    (error) => expect.unreachable(String(error)),
  );
  const [started] = partitionRun().events;
  if (started) recorder.write(started);
  // Nothing is checked without a cluster, so the other fields are not needed.
  const plan = { folder, reporter, cell: { scenario: {} } } as unknown as DrillRun;

  const concluded = await conclude(plan, recorder, historyChecker(), { kind: 'done' }, []);
  expect(concluded.outcome.exitCode).toBe(2);
  const reason = 'Could not remove the containers of r1: in use';
  const { exitCode } = await correct(plan, concluded, [reason]);

  expect(exitCode).toBe(4);
  expect(text()).toMatch(new RegExp(`\\n\\nCLEANUP FAILED {2}${reason}\\n.*\\n?$`));
  for (const report of ['journal.jsonl', 'run.json', 'junit.xml', 'report.html'])
    expect(readFileSync(join(folder, report), 'utf8')).toContain(reason);
});

const stall = (t: number, lastedMs: number) =>
  ({ type: 'stall', t, where: 'Docker host', lastedMs }) as const;

test.each([
  ['fails the run', [], 1],
  ['is inconclusive if the host was stalled for most of that time', [stall(14_000, 12_000)], 2],
  ['fails despite one stall of 3 s', [stall(9000, 3000)], 1],
  [
    'is inconclusive if the host lacked processors',
    [5000, 9000, 13_000].map((t) => stall(t, 1000)),
    2,
  ],
])('a step that did not end in time %s', async (_, stalls, exitCode) => {
  using own = temporaryFolder();
  const recorder = openRecorder(
    own.path,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  const error = 'Timed out after 15 s waiting for all members to catch up';
  recorder.write({ type: 'step.started', t: 1000, step: 'Recover' });
  for (const event of stalls) recorder.write(event);
  recorder.write({ type: 'step.ended', t: 16_000, step: 'Recover', outcome: 'failed', error });
  const plan = { folder: own.path, reporter: {}, cell: { scenario: {} } } as unknown as DrillRun;
  const end = { kind: 'failed', error: new TimedOut(error, 1) } as const;

  const { outcome } = await conclude(plan, recorder, historyChecker(), end, []);
  expect(outcome.exitCode).toBe(exitCode);
  expect(outcome.reasons[0]).toContain(error);
});

test.each([
  ['is all that is reported', [], 3],
  [
    'does not hide that etcd crashed',
    [{ type: 'member.state', t: 2, member: 'm1', state: 'exited', detail: 'panic' } as const],
    1,
  ],
])('a mistake in the scenario %s', async (_, states, exitCode) => {
  using own = temporaryFolder();
  const recorder = openRecorder(
    own.path,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  const starting = { type: 'member.state', t: 1, member: 'm1', state: 'starting' } as const;
  const started = partitionRun().events.filter(({ type }) => type === 'cluster.started');
  for (const event of [...started, starting, ...states]) recorder.write(event);
  const scenario = { kind: 'bare-scenario', definition: { assertions: [membersSurvive()] } };
  const cell = { scenario, parameters: {}, members: 3 };
  const plan = { folder: own.path, reporter: {}, cell } as unknown as DrillRun;
  const end = { kind: 'failed', error: new ScenarioError('m1 has no etcd process') } as const;

  const { outcome } = await conclude(plan, recorder, historyChecker(), end, []);
  expect(outcome.exitCode).toBe(exitCode);
});

test.each([
  ['inconclusive if it passes', 'running', 'members-survive', 2],
  ['failed if the right check fails', 'exited', 'members-survive', 1],
  ['inconclusive if only another check fails', 'exited', 'durable', 2],
] as const)('a control run is %s', async (_, state, check, exitCode) => {
  using own = temporaryFolder();
  const recorder = openRecorder(
    own.path,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  const control = { control: 'etcd crashes', mustFail: { violates: [check], alongside: [] } };
  const started = partitionRun().events.flatMap((event) => {
    if (event.type === 'run.started') return { ...event, ...control };
    return event.type === 'cluster.started' ? event : [];
  });
  const member = { type: 'member.state', member: 'm1' } as const;
  const states = [{ ...member, t: 1, state: 'starting' } as const, { ...member, t: 2, state }];
  for (const event of [...started, ...states]) recorder.write(event);
  const scenario = { kind: 'bare-scenario', definition: { assertions: [membersSurvive()] } };
  const cell = { scenario, parameters: {}, members: 3 };
  const plan = { folder: own.path, reporter: {}, cell } as unknown as DrillRun;

  const { outcome } = await conclude(plan, recorder, historyChecker(), { kind: 'done' }, []);
  expect(outcome.exitCode).toBe(exitCode);
});

test.each([
  ['is inconclusive if the host was stalled meanwhile', 25_000, 2],
  ['is not excused by a stall during an earlier step', 15_000, 1],
])('a wait outside of steps %s', async (_, t, exitCode) => {
  using own = temporaryFolder();
  const recorder = openRecorder(
    own.path,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  recorder.write({ type: 'step.started', t: 1000, step: 'Try' });
  recorder.write({
    type: 'step.ended',
    t: 16_000,
    step: 'Try',
    outcome: 'failed',
    error: 'caught',
  });
  recorder.write({ type: 'stall', t, where: 'Docker host', lastedMs: 8000 });
  const plan = { folder: own.path, reporter: {}, cell: { scenario: {} } } as unknown as DrillRun;
  const error = new TimedOut('Timed out after 10 s waiting for a leader', 1);
  recordFailure(error, { ...recorder, nowMs: () => 26_000 });
  const end = { kind: 'failed', error } as const;

  const { outcome } = await conclude(plan, recorder, historyChecker(), end, []);
  expect(outcome.exitCode).toBe(exitCode);
});

test('a moment of stall does not excuse a wrong answer in a short step', async () => {
  using own = temporaryFolder();
  const recorder = openRecorder(
    own.path,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  const error = 'The user drill-app was granted the key drill/app/ and can read drill/app/one';
  recorder.write({ type: 'step.started', t: 1000, step: 'Grant' });
  recorder.write({ type: 'stall', t: 1200, where: 'Docker host', lastedMs: 200 });
  recorder.write({ type: 'step.ended', t: 1300, step: 'Grant', outcome: 'failed', error });
  const plan = { folder: own.path, reporter: {}, cell: { scenario: {} } } as unknown as DrillRun;
  const end = { kind: 'failed', error: new DrillError(error, 1) } as const;

  const { outcome } = await conclude(plan, recorder, historyChecker(), end, []);
  expect(outcome.exitCode).toBe(1);
});

test('a history that cannot be saved does not make a restore look like two leaders in one term', async () => {
  using own = temporaryFolder();
  const recorder = openRecorder(
    own.path,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  const { events } = runOf({
    events: [
      { type: 'elected', t: 1000, member: 'm1', term: 2 },
      { type: 'observation', t: 2000, name: 'next-epoch', data: { number: 2 } },
      { type: 'elected', t: 3000, member: 'm2', term: 2 },
    ],
  });
  for (const event of events) recorder.write(event);
  await recorder.history.close();
  rmSync(join(own.path, 'history.bin'));
  const scenario = { kind: 'bare-scenario', definition: { assertions: [oneLeaderPerTerm()] } };
  const plan = { folder: own.path, reporter: {}, cell: { scenario } } as unknown as DrillRun;

  const { outcome } = await conclude(plan, recorder, historyChecker(), { kind: 'done' }, []);
  expect(outcome.exitCode).toBe(3);
  expect(eventsOf(recorder, 'verdict')).toMatchObject([{ verdict: { status: 'inconclusive' } }]);
});
