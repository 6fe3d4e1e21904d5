import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import { crashLoop } from '../../../src/faults/process/crash-loop.ts';
import { kill } from '../../../src/faults/process/kill.ts';
import { pause } from '../../../src/faults/process/pause.ts';
import { slowStart } from '../../../src/faults/process/slow-start.ts';
import { stop } from '../../../src/faults/process/stop.ts';
import { wrongFlag } from '../../../src/faults/process/wrong-flag.ts';
import { messageOf } from '../../../src/lib/errors.ts';
import { docker } from '../../fixtures/docker/docker.ts';
import { injectAndHeal, prepareFault, runUndoScripts } from '../../fixtures/fault-phases.ts';
import { type TestMembers, healthy, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member;
beforeAll(async () => {
  started = await startMembers({ members: 1 }, { name: 'process' });
  m1 = started.cluster.member('m1');
});
afterAll(() => started?.[Symbol.asyncDispose]());

/** The state of the etcd container from the `docker` command. */
const inspectEtcd = (format: string): Promise<string> =>
  docker(['inspect', '--format', `{{${format}}}`, m1.etcdContainer]);
const statesSince = (since: number): string[] =>
  started.events
    .slice(since)
    .flatMap((event) => (event.type === 'member.state' ? [event.state] : []));

const gone = 'm1 has no etcd process and answers no request';
const back = /^m1 runs \(PID \d+\) and listens on port 2380$/;

describe.each([
  ['kill', () => kill([m1]), '137', ['killed', 'starting', 'running']],
  ['stop', () => stop([m1]), '143', ['stopped', 'starting', 'running']],
  ['slow-start', () => slowStart(m1, { delay: '1s' }), '143', ['stopped', 'starting', 'running']],
  [
    'wrong-flag',
    () => wrongFlag(m1),
    '2',
    ['stopped', 'starting', 'running', 'exited', 'starting', 'running'],
  ],
] as const)('%s', (_, make, code, states) => {
  test('stops etcd and restarts it', async () => {
    const since = started.events.length;
    const { proof, healed } = await injectAndHeal(make(), async () => {
      expect(await inspectEtcd('.State.Running')).toBe('false');
      expect(await inspectEtcd('.State.ExitCode')).toBe(code);
    });
    expect(proof).toEqual([gone]);
    expect(healed).toEqual([expect.stringMatching(back)]);
    expect(statesSince(since)).toEqual(states);
    expect(await inspectEtcd('.Config.Entrypoint')).not.toContain('perhaps');
    await healthy(m1);
  });
});

test('a kill is no longer verified after somebody starts etcd, and is reverted', async () => {
  const phases = await prepareFault(kill([m1]));
  await phases.inject();
  await phases.verify();
  await docker(['start', m1.etcdContainer]);
  // The container runs a moment before etcd does.
  await expect
    .poll(() => phases.verifyActive().then(() => 'active', messageOf), { timeout: 30_000 })
    .toMatch(/^etcd still runs on m1 \(PID \d+\)$/);
  await phases.heal();
  await phases.verifyHealed();
});

test('a kill that did not happen is not verified', async () => {
  const phases = await prepareFault(kill([m1]));
  await expect(phases.verify()).rejects.toThrow(/^etcd still runs on m1 /);
});

test('the manual commands inject and revert a wrong flag', async () => {
  const phases = await prepareFault(wrongFlag(m1));
  const byHand = async ([command = '']: readonly string[]) => execa('bash', ['-c', command]);
  await byHand(phases.commands.inject);
  await expect.poll(() => inspectEtcd('.State.ExitCode'), { timeout: 30_000 }).toBe('2');
  await byHand(phases.commands.heal);
  await healthy(m1);
  await m1.restart(); // the commands replaced the container
  await healthy(m1);
});

test('an action without effect records no state', async () => {
  const since = started.events.length;
  for (const action of ['start', 'kill', 'pause', 'resume', 'start'] as const) await m1[action]();
  await healthy(m1);
  expect(statesSince(since)).toEqual(['killed', 'starting', 'running']);
});

test('slow-start rejects a delay that is too long for the revert', () => {
  expect(() => slowStart(m1, { delay: '31s' })).toThrow(
    '`slow-start delay=31s`: expected 0 ms to 30 s.',
  );
});

describe.each(['signal', 'freezer'] as const)('pause by %s', (means) => {
  test('freezes the process and resumes it', async () => {
    const since = started.events.length;
    const pid = Number(await inspectEtcd('.State.Pid'));
    const { proof } = await injectAndHeal(pause([m1], { means }), async () => {
      expect(await inspectEtcd('.State.Running')).toBe('true');
      expect((await m1.health()).healthy).toBe(false);
    });
    expect(proof).toEqual([expect.stringMatching(/, and m1 answers no request$/)]);
    expect(Number(await inspectEtcd('.State.Pid'))).toBe(pid);
    expect(statesSince(since)).toEqual(['paused', 'running']);
    await healthy(m1);
  });

  test('is reverted by its undo script, which may run twice, and is no longer active', async () => {
    const phases = await prepareFault(pause([m1], { means }));
    await expect(phases.verify()).rejects.toThrow(FaultNotVerified);
    await phases.inject();
    await runUndoScripts(phases);
    await runUndoScripts(phases);
    await expect(phases.verifyActive()).rejects.toThrow('m1 is not paused');
    await healthy(m1);
    await phases.heal();
    await phases.verifyHealed();
  });
});

test('crash-loop kills and restarts etcd until it is reverted', async () => {
  const since = started.events.length;
  const { proof } = await injectAndHeal(crashLoop(m1, { every: '200ms' }));
  expect(proof).toEqual([expect.stringMatching(/^m1 crashed and restarted \d+ times?$/)]);
  expect(statesSince(since).filter((state) => state === 'killed').length).toBeGreaterThan(1);
  const after = started.events.length;
  await healthy(m1);
  expect(statesSince(after)).toEqual([]);
});

test('process faults reject stopped members and empty lists', async () => {
  await m1.kill();
  await expect(prepareFault(pause([m1]))).rejects.toThrow(
    'm1 is killed, but the fault needs a running etcd: start it first, or choose another member.',
  );
  await m1.start();
  await expect(prepareFault(kill([]))).rejects.toThrow(
    'The fault got no members: name at least one.',
  );
});
