import type Docker from 'dockerode';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  type Lease,
  revertAfter,
  endLease,
  unregisterUndo,
  holdUndo,
  keepLease,
  leaseExpired,
  registerUndo,
} from '../../../src/cluster/leases/lease.ts';
import { openSession } from '../../../src/cluster/session.ts';
import { listRuns } from '../../../src/cluster/started/list-runs.ts';
import { labelsFor } from '../../../src/cluster/started/naming.ts';
import { removeRun } from '../../../src/cluster/started/remove-run.ts';
import { revertNow, listUndos } from '../../../src/cluster/leases/undo-scripts.ts';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import {
  type LeaseHolder,
  expireLease,
  startLeaseHolder,
} from '../../fixtures/docker/lease-holder.ts';
import { leftoversOf, newRun, silently } from '../../fixtures/docker/members.ts';

const engine = await connectEngine({ env: process.env });
const runs: string[] = [];

const undo = (fault: string, script: string) => ({ fault, title: `the fault ${fault}`, script });

let renewed: LeaseHolder, left: LeaseHolder, kept: LeaseHolder;
let lost = 0;
let lease: Lease;
beforeAll(async () => {
  [renewed, left, kept] = await Promise.all([
    startLeaseHolder('renewed'),
    startLeaseHolder('left'),
    startLeaseHolder('kept'),
  ]);
  lease = await keepLease(openSession(renewed.container, 'renewed'), () => (lost += 1));
  await kept.session.must('touch /run/drill/kept');
  for (const { session } of [renewed, left])
    await registerUndo(session, undo('f1', "echo 'off' >/tmp/f1"));
  await registerUndo(left.session, undo('f2', '[ -e /tmp/allowed ]'));
  await registerUndo(left.session, undo('f3', 'echo off >/tmp/f3'));
  await registerUndo(left.session, undo('forgotten', 'echo off >/tmp/forgotten'));
  await unregisterUndo(left.session, 'forgotten');
});
afterAll(async () => {
  await lease?.[Symbol.asyncDispose]();
  for (const holder of [renewed, left, kept]) await holder?.[Symbol.asyncDispose]();
  for (const run of runs) await removeRun(engine, run);
  expect(await Promise.all(runs.map((run) => leftoversOf(engine, run)))).toEqual(
    runs.map(() => []),
  );
});

const stateOf = async ({ run }: LeaseHolder) =>
  (await listRuns(engine)).find((each) => each.run === run)?.state;

test('a run that has just started is alive', async () => {
  expect(await stateOf(left)).toBe('alive');
});

test('a run is dead, and its faults are reverted, after its last renewal', async () => {
  await expect.poll(() => leaseExpired(left.session, 'f1'), { timeout: 30_000 }).toBe(true);
  expect(await left.session.must('cat /tmp/f1')).toBe('off\n');
  expect(await stateOf(left)).toBe('dead');
});

test('a failed undo does not stop the others, and is retried', async () => {
  await expect.poll(() => leaseExpired(left.session, 'f3'), { timeout: 30_000 }).toBe(true);
  expect(await leaseExpired(left.session, 'f2')).toBe(false);
  await left.session.must('touch /tmp/allowed');
  await expect.poll(() => leaseExpired(left.session, 'f2'), { timeout: 30_000 }).toBe(true);
  expect(await left.session.run('[ -e /tmp/forgotten ]')).toMatchObject({ code: 1 });
});

test('a run that renews its lease is alive, and keeps its faults', async () => {
  expect(await stateOf(renewed)).toBe('alive');
  expect(await leaseExpired(renewed.session, 'f1')).toBe(false);
  expect(await renewed.session.run('[ -e /tmp/f1 ]')).toMatchObject({ code: 1 });
});

test('a long command does not block the renewal, which is atomic', async () => {
  const script = `file=/run/drill/runner/lease; exec 3<$file; read -r old <$file
while read -r now <$file && [ "$now" = "$old" ]; do sleep 0.1; done; cat <&3; cat $file`;
  const [old, now, ...more] = (await renewed.session.must(script)).trim().split('\n').map(Number);
  expect(now).toBeGreaterThan(old!);
  expect(more).toEqual([]);
});

test('a fault is reverted when its own owner dies, even if the run is alive', async () => {
  await registerUndo(renewed.session, undo('h1', 'echo off >/tmp/h1'), 'h1');
  expect(await renewed.session.must(listUndos)).toBe(
    'h1 h1 the fault h1\nrunner f1 the fault f1\n',
  );
  await expect
    .poll(() => leaseExpired(renewed.session, 'h1', 'h1'), { timeout: 30_000 })
    .toBe(true);
  expect(await renewed.session.must('cat /tmp/h1')).toBe('off\n');
  expect(await leaseExpired(renewed.session, 'f1')).toBe(false);
  await endLease(renewed.session, 'h1');
  expect(await renewed.session.must('ls /run/drill')).not.toContain('h1');
});

test('a fault is reverted when its time is up, even if its owner is alive', async () => {
  const own = await keepLease(openSession(renewed.container, 'renewed'), () => undefined, 'h2');
  await registerUndo(renewed.session, undo('h2', 'echo off >/tmp/h2'), 'h2');
  await registerUndo(renewed.session, undo('h3', 'echo off >/tmp/h3'), 'h2');
  await revertAfter(renewed.session, 'h2', 1, 'h2');
  await revertAfter(renewed.session, 'h3', 60, 'h2');
  await expect
    .poll(() => leaseExpired(renewed.session, 'h2', 'h2'), { timeout: 30_000 })
    .toBe(true);
  expect(await leaseExpired(renewed.session, 'h3', 'h2')).toBe(false);
  await endLease(renewed.session, 'h2');
  expect(await renewed.session.must(listUndos)).toContain('h2 h3 the fault h3\n');
  await own[Symbol.asyncDispose]();
  await unregisterUndo(renewed.session, 'h3', 'h2');
  await endLease(renewed.session, 'h2');
});

test('a manual revert waits for a running undo, which runs only once', async () => {
  const script =
    'echo begun >>/tmp/slow; until [ -e /tmp/go ]; do sleep 0.1; done; sleep 1; echo off >>/tmp/slow';
  await registerUndo(renewed.session, undo('h4', script), 'h4');
  await expireLease(renewed, 'h4');
  await expect
    .poll(() => renewed.session.run('cat /tmp/slow'), { timeout: 30_000 })
    .toMatchObject({ stdout: 'begun\n' });
  await renewed.session.must('touch /tmp/go');
  await holdUndo(renewed.session, 'h4', 'h4');
  expect(await renewed.session.must('cat /tmp/slow')).toBe('begun\noff\n');
  expect(await renewed.session.must(revertNow('h4'))).toBe('');
  await endLease(renewed.session, 'h4');
});

test('a manual revert runs the undos and reports failures', async () => {
  const own = await keepLease(openSession(renewed.container, 'renewed'), () => undefined, 'h5');
  await registerUndo(renewed.session, undo('h5', 'echo off >/tmp/h5'), 'h5');
  await registerUndo(renewed.session, undo('h6', 'echo too busy >&2; exit 1'), 'h5');
  const { code, stdout, stderr } = await renewed.session.run(
    `${revertNow('h5')}\n${revertNow('h6')}`,
  );
  expect({ code, stdout, stderr }).toEqual({
    code: 0,
    stdout: 'off h5 the fault h5\non h6 the fault h6\n',
    stderr: 'too busy\n',
  });
  expect(await leaseExpired(renewed.session, 'h5', 'h5')).toBe(false);
  await own[Symbol.asyncDispose]();
  await unregisterUndo(renewed.session, 'h6', 'h5');
  await endLease(renewed.session, 'h5');
});

test('a run whose helper does not respond is not dead', async () => {
  const run = newRun('silent');
  runs.push(run);
  const container = await engine.docker.createContainer({
    Image: await ensureToolbox({ engine, announce: silently }),
    Entrypoint: ['sleep', '300'], // has no lease
    Labels: labelsFor({ run, drill: 'silent' }, 'helper'),
    HostConfig: { NetworkMode: 'none', Init: true },
  });
  await container.start();
  const stateAt = async (inMs: number) =>
    (await listRuns(engineAt(Date.now() + inMs))).find((each) => each.run === run)?.state;
  expect(await stateAt(0)).toBe('alive');
  expect(await stateAt(3_600_000)).toBe('silent');
  await container.kill();
  expect(await stateAt(0)).toBe('alive');
  expect(await stateAt(3_600_000)).toBe('dead');
});

/** The engine with a different clock. */
function engineAt(timeMs: number): typeof engine {
  const info = async () => ({ SystemTime: new Date(timeMs).toISOString() });
  return { ...engine, docker: Object.assign(Object.create(engine.docker) as Docker, { info }) };
}

test('a run with `--keep` is kept', async () => {
  await expect.poll(() => stateOf(kept), { timeout: 30_000 }).toBe('kept');
});

test('a removed container is reported once', async () => {
  await renewed.container.remove({ force: true });
  await expect.poll(() => lost, { timeout: 30_000 }).toBe(1);
  await new Promise((resolve) => setTimeout(resolve, 1500));
  expect(lost).toBe(1);
  expect(await stateOf(renewed)).toBeUndefined();
});
