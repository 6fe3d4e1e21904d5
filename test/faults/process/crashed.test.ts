import { expect, onTestFinished, test, vi } from 'vitest';
import { injectFault } from '../../../src/cluster/inject-fault.ts';
import type { Member, MemberState } from '../../../src/cluster/member.ts';
import { type HealableFault, StateNotRestored } from '../../../src/cluster/fault.ts';
import { kill } from '../../../src/faults/process/kill.ts';
import { pause } from '../../../src/faults/process/pause.ts';
import { crashLoop } from '../../../src/faults/process/crash-loop.ts';
import { slowStart } from '../../../src/faults/process/slow-start.ts';
import { memoryLimit } from '../../../src/faults/resources/memory-limit.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import { UndoStack } from '../../../src/lib/undo-stack.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { prepareFault } from '../../fixtures/fault-phases.ts';

/** Kills a member whose etcd exits as soon as it is started again, and reverts that. */
async function killForGood(
  more: Partial<Member> = {},
  back: 'together' | 'in-turn' = 'together',
): Promise<JournalEvent[]> {
  let state: MemberState = 'running';
  const member = {
    name: 'm1',
    get state() {
      return state;
    },
    kill: async () => void (state = 'killed'),
    start: async () => void (state = 'exited'),
    session: { must: async () => '' },
    admin: { status: () => Promise.reject(new Error('connection refused')) },
    ...more,
  };
  const events: JournalEvent[] = [];
  const fault = await injectFault(kill([member as unknown as Member], { back }), {
    nowMs: () => 0,
    write: (event) => void events.push(event),
    undo: new UndoStack(),
    nextId: () => 'f1',
    leader: () => ({ leader: 'm2', term: 2 }),
  });
  await fault.heal();
  return events;
}

test.each(['together', 'in-turn'] as const)(
  'a kill is over if etcd crashes when it is started again (%s)',
  async (back) => {
    const events = await killForGood({}, back);
    expect(events.map(({ type }) => type)).toContain('fault.healed');
    expect(events).toContainEqual({
      type: 'warning',
      t: 0,
      message: '"Kill m1" was reverted, but not everything is as before: etcd of m1 has crashed',
    });
  },
);

test('a kill is not over on a cluster that drill did not start, where somebody must look after it', async () => {
  const scripts = { start: 'start', stop: 'stop', kill: 'kill' };
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ended = killForGood({ scripts }).catch((error: unknown) => error);
  // It may take a while to start.
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await ended).toMatchObject({ code: exitCode.notRemoved });
});

/** Why the revert is not verified, if etcd has exited after it. */
async function afterExit(fault: (member: Member) => HealableFault, outOfMemory = false) {
  const member = {
    name: 'm1',
    state: 'running',
    session: { must: async () => '7 S' },
    tools: async () => ({ session: { must: async () => '2\n/cg/m1' } }),
    process: async () => ({ containerId: 'c1' }),
    ending: async () => ({ exitCode: 2, outOfMemory }),
  };
  const phases = await prepareFault(fault(member as unknown as Member));
  member.state = 'exited';
  return phases.verifyHealed().catch((error: unknown) => error);
}

test.each<[string, (member: Member) => HealableFault]>([
  ['pause', (member) => pause([member])],
  ['crash-loop', (member) => crashLoop(member)],
  ['slow-start', (member) => slowStart(member)],
  ['memory-limit', (member) => memoryLimit(member)],
])('%s is over if etcd crashes afterwards', async (_, fault) => {
  expect(await afterExit(fault)).toBeInstanceOf(StateNotRestored);
});

test('memory-limit is not over if the kernel kills etcd again', async () => {
  const error = await afterExit((member) => memoryLimit(member), true);
  expect(error).toMatchObject({ message: 'etcd of m1 has crashed' });
  expect(error).not.toBeInstanceOf(StateNotRestored);
});

test('a member that drill did not start may listen for its peers on any port', async () => {
  const member = {
    name: 'm1',
    state: 'running',
    isUp: async () => true,
    session: { must: async (script: string) => (script.startsWith('ps ') ? '7 S' : '') },
    admin: { status: async () => ({}) },
  };
  const phases = await prepareFault(kill([member as unknown as Member]));
  expect(await phases.verifyHealed()).toEqual(['m1 runs (PID 7)']);
}, 30_000); // it may take a while to start
