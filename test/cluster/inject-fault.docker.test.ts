import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Lease, keepLease, leaseExpired } from '../../src/cluster/leases/lease.ts';
import { type Session, openSession } from '../../src/cluster/session.ts';
import {
  type FaultTarget,
  FaultNotVerified,
  type HealableFault,
  StateNotRestored,
  type PreparedFault,
} from '../../src/cluster/fault.ts';
import { type FaultContext, injectFault } from '../../src/cluster/inject-fault.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { UndoStack } from '../../src/lib/undo-stack.ts';
import {
  type LeaseHolder,
  expireLease,
  startLeaseHolder,
} from '../fixtures/docker/lease-holder.ts';

let holder: LeaseHolder;
let lease: Lease;
/** Used only by the faults. The tests use the session of the holder. */
let own: Session;
beforeAll(async () => {
  holder = await startLeaseHolder('lifecycle');
  lease = await keepLease(openSession(holder.container, 'the holder'), () => undefined);
  own = await openSession(holder.container, 'the sidecar of m1');
});
afterAll(async () => {
  await lease?.[Symbol.asyncDispose]();
  await holder?.[Symbol.asyncDispose]();
});

/** A fault that creates a file. Tests can replace its phases. */
function fileFault(phases: Partial<PreparedFault> = {}): HealableFault {
  const target: FaultTarget = { name: 'm1', address: '', container: 'box', session: own };
  return {
    name: 'file',
    title: 'a file in the way',
    effect: 'a file was in the way',
    undo: 'leased',
    targets: [target],
    parameters: { size: 0 },
    async prepare(id) {
      const file = `/tmp/${id}`;
      return {
        undoScripts: new Map([[target, `rm -f ${file}`]]),
        inject: async () => void (await own.must(`touch ${file}`)),
        verify: async () => [await own.must(`ls ${file}`)],
        verifyActive: async () => void (await own.must(`ls ${file}`)),
        heal: async () => void (await own.must(`rm -f ${file}`)),
        verifyHealed: async () => [await own.must(`[ ! -e ${file} ] && echo gone`)],
        commands: { inject: [], heal: ['docker exec box rm it'] },
        ...phases,
      };
    },
  };
}

interface TestContext {
  readonly context: FaultContext;
  readonly undo: UndoStack;
  readonly events: JournalEvent[];
  /** The types of the written events. */
  types(): string[];
}

let contexts = 0;
function createTestContext(settings: Partial<FaultContext> = {}): TestContext {
  const events: JournalEvent[] = [];
  const undo = new UndoStack();
  const id = `f${++contexts}`;
  const context = {
    nowMs: () => performance.now(),
    write: (event: JournalEvent) => void events.push(event),
    undo,
    nextId: () => id,
    leader: () => ({ leader: null, term: 0 }),
    ...settings,
  };
  return { context, undo, events, types: () => events.map(({ type }) => type) };
}

const whole = ['injecting', 'injected', 'proved', 'healing', 'healed'].map(
  (type) => `fault.${type}`,
);
const registeredUndos = (): Promise<string> => holder.session.must('ls /run/drill/runner/undo');

describe('a fault', () => {
  test('registers its undo before the injection, and removes it after the revert', async () => {
    const { context, undo, types } = createTestContext();
    let before = '';
    const inject = async (): Promise<void> => {
      before = await registeredUndos();
      await own.must(`touch /tmp/${context.nextId()}`);
    };
    const fault = await injectFault(fileFault({ inject }), context);
    expect(before).toBe(`${fault.id}\n`);
    await fault.heal();
    await fault.heal();
    expect(types()).toEqual(whole);
    expect(await registeredUndos()).toBe('');
    expect(await undo.unwind(1000)).toEqual([]);
  });

  test('is reverted when the run ends, at the latest', async () => {
    const { context, undo, types } = createTestContext();
    await injectFault(fileFault(), context);
    expect(await undo.unwind(10_000)).toEqual([]);
    expect(types()).toEqual(whole);
  });

  test.each([
    [
      'cannot be verified',
      () => Promise.reject(new FaultNotVerified('nothing stalls')),
      'nothing stalls',
    ],
    ['has no evidence', () => Promise.resolve([]), 'there is no evidence that the fault is active'],
  ])('that %s is reverted', async (_, verify, reason) => {
    const { context, types } = createTestContext();
    await expect(injectFault(fileFault({ verify }), context)).rejects.toThrow(
      new FaultNotVerified(reason),
    );
    const [injecting, injected, , ...healed] = whole;
    expect(types()).toEqual([injecting, injected, 'fault.unproved', ...healed]);
  });

  test('that cannot be reverted reports the commands to do it by hand', async () => {
    const { context, undo, events } = createTestContext();
    const heal = (): Promise<never> => Promise.reject(new Error('the disk hangs'));
    const fault = await injectFault(fileFault({ heal }), context);
    const failure = {
      message:
        'Could not verify that "a file in the way" was reverted: the disk hangs. Run the commands in the report, or `drill clean` (for an external cluster: `drill fault heal --all --on FILE`).',
      code: 4,
    };
    await expect(fault.heal()).rejects.toMatchObject(failure);
    expect(events.at(-1)).toMatchObject({
      type: 'fault.heal-failed',
      reason: 'the disk hangs',
      commands: ['docker exec box rm it'],
    });
    expect(await undo.unwind(1000)).toEqual([
      { title: 'heal "a file in the way"', reason: failure.message },
    ]);
    expect(await registeredUndos()).toBe(`${fault.id}\n`);
    await holder.session.must(`rm /run/drill/runner/undo/${fault.id}`);
  });

  test('that changed something else is reverted with a warning', async () => {
    const { context, events } = createTestContext();
    const verifyHealed = (): Promise<never> =>
      Promise.reject(new StateNotRestored('a rule is lost'));
    await (await injectFault(fileFault({ verifyHealed }), context)).heal();
    const message =
      '"a file in the way" was reverted, but not everything is as before: a rule is lost';
    expect(events.slice(-2)).toMatchObject([
      { type: 'warning', message },
      { type: 'fault.healed', evidence: [message] },
    ]);
  });

  test('that is no longer active is reported once', async () => {
    const { context, types } = createTestContext();
    const fault = await injectFault(fileFault(), context);
    await holder.session.must(`rm /tmp/${fault.id}`);
    await expect.poll(types, { timeout: 30_000 }).toContain('fault.unproved');
    await fault.heal();
    expect(types().filter((type) => type === 'fault.unproved')).toHaveLength(1);
  });

  test('that is reverted during its injection is not injected', async () => {
    const { context, types } = createTestContext({ owner: 'h1' });
    const inject = async (): Promise<void> => {
      await expireLease(holder, 'h1');
      await expect
        .poll(() => leaseExpired(holder.session, context.nextId(), 'h1'), { timeout: 30_000 })
        .toBe(true);
      await own.must('touch /tmp/landed');
    };
    await expect(injectFault(fileFault({ inject }), context)).rejects.toThrow(
      new FaultNotVerified(`the sidecar of m1 reverted ${context.nextId()} during its injection`),
    );
    expect(types()).toEqual([
      'fault.injecting',
      'fault.unproved',
      'fault.healing',
      'fault.lease-expired',
      'fault.healed',
    ]);
    expect(await holder.session.run('[ -e /tmp/landed ]')).toMatchObject({ code: 1 });
  });

  test('with a time limit is not reverted automatically during the last check', async () => {
    // Long enough that the revert begins in time even if this machine stalls.
    const { context, types } = createTestContext({ heldAtMostMs: 5000 });
    const verifyActive = async (look = 'cheap'): Promise<void> => {
      if (look === 'last') await own.must('sleep 7');
      await own.must(`ls /tmp/${context.nextId()}`);
    };
    await (await injectFault(fileFault({ verifyActive }), context)).heal();
    expect(types()).toEqual(whole);
  });
});

describe('irreversible damage', () => {
  test('remains after its scope ends', async () => {
    const { context, undo, types } = createTestContext();
    const { inject, verify, commands } = await fileFault().prepare(context.nextId());
    const prepare = () => Promise.resolve({ inject, verify, commands });
    const damage = await injectFault({ ...fileFault(), undo: 'irreversible', prepare }, context);
    await damage.heal();
    await damage[Symbol.asyncDispose]();
    expect(types()).toEqual([...whole.slice(0, 3), 'fault.left']);
    expect(await undo.unwind(1000)).toEqual([]);
  });
});
