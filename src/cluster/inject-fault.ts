import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { allSettled } from '../lib/all-settled.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import type { Cut, JournalEvent } from '../record/journal/events.ts';
import {
  type Damage,
  FaultNotVerified,
  type FaultReach,
  type Fault,
  type HealableFault,
  type PreparedDamage,
  type PreparedFault,
  StateNotRestored,
} from './fault.ts';
import { RevertedMeanwhile, injecting, reverting } from './leases/injection-lock.ts';
import {
  revertAfter,
  unregisterUndo,
  holdUndo,
  leaseExpired,
  registerUndo,
} from './leases/lease.ts';
import { isMoot, revertOnOthers, undosOf } from './revert-on-others.ts';
import type { Session } from './session.ts';

export interface FaultContext {
  readonly nowMs: () => number;
  readonly write: (event: JournalEvent) => void;
  readonly undo: UndoStack;
  /** Whose lease keeps the fault active; default: the run's. */
  readonly owner?: string;
  /** After this time the fault is reverted automatically, even if its owner is alive. */
  readonly heldAtMostMs?: number;
  /** Unique within the run, and short, because it is part of firewall chain names. */
  readonly nextId: () => string;
  /** The leader that a majority sees, and its term. */
  readonly leader: () => { leader: string | null; term: number };
}

/** An active fault. Disposing heals it and verifies that it is gone; a second time does nothing. */
export interface ActiveFault extends AsyncDisposable {
  readonly id: string;
  heal(): Promise<void>;
}

export const checkEveryMs = 1000;

/**
 * Runs a fault through its life cycle: prepare, register the undo, inject, verify, check once a second that
 * it is still active, heal, verify that it is gone. Each phase is recorded in the journal.
 */
export async function injectFault(fault: Fault, context: FaultContext): Promise<ActiveFault> {
  // Otherwise it would only seem to have no effect.
  if (fault.targets.length === 0 && fault.needsTarget)
    throw new DrillError(
      `The fault \`${fault.name}\` got no member to act on. Start a larger cluster with \`--members\`.`,
    );
  if (fault.targets.length > 0 && fault.targets.every(({ state }) => state === 'removed'))
    throw new DrillError(`"${fault.title}" names a member that was removed. Choose another one.`);
  const id = context.nextId();
  return fault.undo === 'irreversible'
    ? injectDamage(id, fault, context)
    : injectHealable(id, fault, context);
}

async function injectHealable(
  id: string,
  fault: HealableFault,
  context: FaultContext,
): Promise<ActiveFault> {
  const { owner, heldAtMostMs } = context;
  const prepared = await fault.prepare(id);
  writeInjecting(id, fault, context);

  const undos = undosOf(prepared);
  const sessions = [...undos.keys()];
  let endWatch = async (): Promise<void> => undefined;
  const checkAndRevert = async (): Promise<void> => {
    // First, so that nothing is reverted automatically during the last check or the heal.
    const held = holdUndos(id, prepared, context);
    await Promise.allSettled([held]);
    await endWatch();
    await revertFault(id, fault, prepared, held, context);
  };
  let ending: Promise<void> | undefined;
  const end = (): Promise<void> => (ending ??= checkAndRevert().then(() => healed()));
  const healed = context.undo.defer(`heal "${fault.title}"`, end);

  try {
    const { title } = fault;
    await allSettled(
      [...undos].map(([session, script]) =>
        registerUndo(session, { fault: id, title, script }, owner),
      ),
    );
    const inject = (): Promise<void> => injecting(id, sessions, () => prepared.inject());
    await injectAndVerify(id, { inject, verify: () => prepared.verify() }, context);
    if (heldAtMostMs !== undefined)
      for (const session of sessions) await revertAfter(session, id, heldAtMostMs / 1000, owner);
    endWatch = watchFault(id, prepared, context, () => isMoot(fault));
  } catch (error) {
    await end();
    throw error;
  }
  return { id, heal: end, [Symbol.asyncDispose]: end };
}

/** A target that has restarted since the injection has a new session. */
async function holdUndos(
  id: string,
  prepared: PreparedFault,
  { owner }: FaultContext,
): Promise<readonly Session[]> {
  const sessions = [...undosOf(prepared).keys()];
  for (const session of sessions) await holdUndo(session, id, owner);
  return sessions;
}

async function injectDamage(
  id: string,
  damage: Damage,
  context: FaultContext,
): Promise<ActiveFault> {
  const prepared = await damage.prepare(id);
  writeInjecting(id, damage, context);
  await injectAndVerify(id, prepared, context);
  let left = false;
  const leave = async (): Promise<void> => {
    if (!left) context.write({ type: 'fault.left', t: context.nowMs(), fault: id });
    left = true;
  };
  return { id, heal: leave, [Symbol.asyncDispose]: leave };
}

function writeInjecting(id: string, fault: Fault, context: FaultContext): void {
  const { name, title, effect, momentary, loadsHost, targets, undo, parameters } = fault;
  context.write({
    type: 'fault.injecting',
    t: context.nowMs(),
    fault: id,
    name,
    title,
    targets: targets.map((target) => target.name),
    ...(fault.shaped && { shaped: fault.shaped }),
    ...(effect !== undefined && { effect }),
    ...(momentary && { momentary }),
    ...(loadsHost && { loadsHost }),
    traits: [...(fault.traits ?? [])],
    undo,
    parameters: { ...parameters },
    ...(fault.links || fault.down ? { cut: cutOf(fault, context) } : {}),
    ...(fault.atTimes?.delays && { delays: [...fault.atTimes.delays] }),
    ...(fault.flaps
      ? fault.atTimes && { flaps: cutOf(fault.atTimes, context) }
      : fault.atTimes?.links && { lossy: cutOf(fault.atTimes, context) }),
  });
}

function cutOf(fault: FaultReach, context: FaultContext): Cut {
  const { links = [], scope = 'peer', down } = fault;
  return { links, scope, ...(down ? { down: [...down] } : {}), ...context.leader() };
}

async function injectAndVerify(
  id: string,
  { inject, verify }: Pick<PreparedDamage, 'inject' | 'verify'>,
  { nowMs, write }: FaultContext,
): Promise<void> {
  try {
    await inject();
    write({ type: 'fault.injected', t: nowMs(), fault: id });
    const evidence = await verify();
    if (evidence.length === 0)
      throw new FaultNotVerified('there is no evidence that the fault is active');
    write({ type: 'fault.proved', t: nowMs(), fault: id, evidence });
  } catch (thrown) {
    const error =
      thrown instanceof RevertedMeanwhile ? new FaultNotVerified(thrown.message) : thrown;
    if (error instanceof FaultNotVerified)
      write({ type: 'fault.unproved', t: nowMs(), fault: id, reason: error.message });
    throw error;
  }
}

async function revertFault(
  id: string,
  fault: HealableFault,
  prepared: PreparedFault,
  held: Promise<readonly Session[]>,
  { nowMs, write, owner }: FaultContext,
): Promise<void> {
  const { title } = fault;
  const offsetMs = nowMs() - performance.now();
  const pauses = prepared
    .pauses?.()
    .map(([fromMs, toMs]) => ({ startMs: fromMs + offsetMs, endMs: toMs + offsetMs }));
  write({ type: 'fault.healing', t: nowMs(), fault: id, ...(pauses && { pauses }) });
  const revertOnAll = async (): Promise<string[]> => {
    const sessions = await held;
    for (const session of sessions) {
      if (await leaseExpired(session, id, owner)) {
        write({ type: 'fault.lease-expired', t: nowMs(), fault: id });
        break;
      }
    }
    await reverting(id, sessions, () => prepared.heal());
    const evidence = await prepared.verifyHealed().catch((error: unknown): string[] => {
      if (!(error instanceof StateNotRestored)) throw error;
      const message = `"${title}" was reverted, but not everything is as before: ${error.message}`;
      write({ type: 'warning', t: nowMs(), message });
      return [message];
    });
    await allSettled(sessions.map((session) => unregisterUndo(session, id, owner)));
    return evidence;
  };
  try {
    const evidence = await revertOnAll().catch((error: unknown) =>
      revertOnOthers(id, prepared, owner, error, isMoot(fault)),
    );
    write({ type: 'fault.healed', t: nowMs(), fault: id, evidence });
  } catch (error) {
    const reason = messageOf(error);
    const commands = [...prepared.commands.heal];
    write({ type: 'fault.heal-failed', t: nowMs(), fault: id, reason, commands });
    throw new DrillError(
      `Could not verify that "${title}" was reverted: ${reason}. Run the commands in the report, or \`drill clean\` (for an external cluster: \`drill fault heal --all --on FILE\`).`,
      exitCode.notRemoved,
      error,
    );
  }
}

/**
 * Checks once a second whether a fault is still active, and reports once if it is not. The returned function
 * checks one last time, so that a fault that ended in the last second is noticed.
 */
function watchFault(
  id: string,
  prepared: PreparedFault,
  { nowMs, write }: FaultContext,
  isOver: () => boolean,
): () => Promise<void> {
  let isActive = true;
  const check = async (kind: 'cheap' | 'last'): Promise<void> => {
    if (!isActive) return;
    try {
      await prepared.verifyActive(kind);
    } catch (error) {
      isActive = false;
      if (!isOver())
        write({ type: 'fault.unproved', t: nowMs(), fault: id, reason: messageOf(error) });
    }
  };
  let checking: Promise<void> = Promise.resolve();
  const timer = setInterval(() => {
    checking = checking.then(() => check('cheap'));
  }, checkEveryMs);
  return async () => {
    clearInterval(timer);
    await checking;
    await check('last');
  };
}
