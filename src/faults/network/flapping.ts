import { setTimeout as pause } from 'node:timers/promises';
import { FaultNotVerified, type HealableFault, type PreparedFault } from '../../cluster/fault.ts';
import { checkEveryMs } from '../../cluster/inject-fault.ts';
import { injecting } from '../../cluster/leases/injection-lock.ts';
import { formatDuration, requireMs } from '../../lib/duration.ts';
import { messageOf } from '../../lib/errors.ts';
import { choice, duration, integer } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { partition } from './partition.ts';
import { reset } from './reset.ts';

/** A shorter phase would end before it is verified. */
const phaseMs = { min: 1000, max: 3_600_000 };

/** It has no `links`, because Raft's reaction to a cut that comes and goes is not predictable. */
export const flapping = defineFault({
  name: 'flapping',
  summary: 'Inject and revert another network fault repeatedly, for at least one cycle.',
  undo: 'leased',
  needs: 'what the other fault requires',
  external: partition.kind.external,
  on: 'links',
  parameters: {
    fault: choice(
      ['partition', 'reset'],
      'partition',
      'fault to repeat, with its default settings',
    ),
    on: duration('3s', 'minimum time with the fault in each cycle', phaseMs),
    off: duration('3s', 'time without the fault in each cycle', phaseMs),
    cycles: integer({ min: 1, max: 1000 }, 1000, 'number of cycles'),
  },
  create: (targets, towards, { fault, on: onMs, off: offMs, cycles }) =>
    repeatedly({ partition, reset }[fault](targets, towards), { onMs, offMs, cycles }),
});

interface DutyCycle {
  /** How long the fault is active, and inactive, in each cycle. */
  readonly onMs: number;
  readonly offMs: number;
  /** Default: until the fault is reverted. */
  readonly cycles?: number;
}

/** Injects and heals any fault repeatedly, and verifies both in each cycle. Its undo is that of the fault. */
export function repeatedly(fault: HealableFault, duty: DutyCycle): HealableFault {
  const { onMs, offMs, cycles } = duty;
  requireMs('repeatedly', { onMs, offMs });
  const times = cycles === undefined ? '' : `, ${cycles === 1 ? 'once' : `${cycles} times`}`;
  const rhythm = `${formatDuration(onMs)} on, ${formatDuration(offMs)} off`;
  return {
    name: 'flapping',
    title: `Flap ${rhythm}${times}: ${fault.title}`,
    effect: `${fault.effect ?? `“${fault.title}” was active`} repeatedly (planned: ${rhythm})`,
    undo: fault.undo,
    external: fault.external,
    traits: ['repeats', ...(fault.traits ?? [])],
    ...(fault.loadsHost && { loadsHost: true }),
    targets: fault.targets,
    shaped: fault.shaped,
    atTimes: fault.atTimes ?? fault,
    ...(fault.atTimes === undefined && { flaps: true }),
    parameters: {
      fault: fault.name,
      on: onMs,
      off: offMs,
      ...(cycles && { cycles }),
      ...fault.parameters,
    },
    prepare: async (id) => prepare(id, await fault.prepare(id), duty),
  };
}

function prepare(
  id: string,
  inner: PreparedFault,
  { onMs, offMs, cycles = Infinity }: DutyCycle,
): PreparedFault {
  const sessions = [...inner.undoScripts.keys()].map(({ session }) => session);
  const stopping = new AbortController();
  const firstCycle = Promise.withResolvers<string[]>();
  firstCycle.promise.catch(() => undefined); // `verify` reports it, if it is called
  let failure: unknown;
  let completed = 0;
  const [healedMs, injectingMs]: [number[], number[]] = [[], []];
  let longestMs = 0;
  let loop: Promise<void> = Promise.resolve();

  /** Waits for the rest of a phase; the heal aborts it. */
  const endOfPhase = (sinceMs: number, lengthMs: number): Promise<void> =>
    pause(Math.max(0, sinceMs + lengthMs - performance.now()), undefined, {
      signal: stopping.signal,
    });
  const on = async (sinceMs: number): Promise<string[]> => {
    const evidence = await inner.verify();
    // The revert may come before the end of the phase.
    while (performance.now() + checkEveryMs < sinceMs + onMs) {
      await endOfPhase(performance.now(), checkEveryMs);
      await inner.verifyActive('cheap');
    }
    await endOfPhase(sinceMs, onMs);
    await inner.verifyActive('last');
    longestMs = Math.max(longestMs, performance.now() - sinceMs);
    return evidence;
  };
  const off = async (): Promise<string[]> => {
    const sinceMs = performance.now();
    await inner.heal();
    healedMs.push(performance.now());
    const evidence = await inner.verifyHealed();
    await endOfPhase(sinceMs, offMs);
    return evidence;
  };
  const runCycles = async (injectedAtMs: number): Promise<void> => {
    let sinceMs = injectedAtMs;
    for (;;) {
      const evidence = [...(await on(sinceMs)), ...(await off())];
      completed += 1;
      firstCycle.resolve(evidence);
      if (completed >= cycles) return;
      sinceMs = performance.now();
      injectingMs.push(sinceMs);
      // Fails if the fault was reverted from outside since the last injection.
      await injecting(id, sessions, () => inner.inject());
    }
  };

  return {
    undoScripts: inner.undoScripts,
    async inject() {
      const sinceMs = performance.now();
      await inner.inject();
      loop = runCycles(sinceMs).catch((error: unknown) => {
        if (!stopping.signal.aborted) failure = error;
        firstCycle.reject(error);
      });
    },
    verify: () => firstCycle.promise,
    async verifyActive() {
      if (failure !== undefined)
        throw new FaultNotVerified(`cycle ${completed + 1} failed: ${messageOf(failure)}`);
    },
    pauses: () => healedMs.map((fromMs, nth) => [fromMs, injectingMs[nth] ?? performance.now()]),
    async heal() {
      stopping.abort();
      await loop;
      await inner.heal();
    },
    async verifyHealed() {
      const cyclesRun = `${completed} complete ${completed === 1 ? 'cycle' : 'cycles'}`;
      // On a busy machine, verifying a fault takes longer than a short phase.
      const longest =
        completed > 0 ? [`the longest phase with the fault took ${formatDuration(longestMs)}`] : [];
      return [`${cyclesRun}, each phase verified`, ...longest, ...(await inner.verifyHealed())];
    },
    commands: inner.commands,
  };
}
