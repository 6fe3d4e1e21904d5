import { setTimeout as pause } from 'node:timers/promises';
import type { Cluster } from '../cluster/cluster.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { notAllowed } from '../load/not-allowed.ts';

export interface Progress {
  readonly acknowledgedWrites: number;
}

export interface SteadyState {
  /** Absent if clients only read. */
  readonly progress?: (() => Progress) | undefined;
  /** Why the cluster does not allow a request of the load. */
  readonly rejected?: () => string | undefined;
  readonly steadyMs: number;
  readonly signal: AbortSignal;
  /** Called with the reason when the wait starts again. */
  readonly warn: (message: string) => void;
}

/** A machine that stalls for a moment also stalls a healthy cluster, so the wait starts again. */
const againWithinMs = 15_000;

const leaderless = 'no leader has a majority';
const noWrite = 'no write was acknowledged for 1 s';

/**
 * Waits until the cluster is healthy for `steadyMs`: the same leader and term, and, with `progress`, acknowledged writes
 * in every second. If that takes more than 15 s, or there is no leader twice in a row, the run is
 * inconclusive: what follows would say nothing about the fault.
 */
export async function awaitSteadyState(
  cluster: Pick<Cluster, 'view'>,
  steady: SteadyState,
): Promise<void> {
  const deadline = performance.now() + againWithinMs;
  let before: string | undefined;
  for (;;) {
    const why = await unsteadyBecause(cluster, steady);
    if (why === undefined) return;
    const rejected = why === noWrite ? steady.rejected?.() : undefined;
    if (rejected !== undefined && why === before) throw notAllowed(rejected);
    const withoutLeader = why === leaderless && before === leaderless;
    if (withoutLeader || performance.now() >= deadline) throw unsteady(why);
    before = why;
    steady.warn(`The cluster is not steady yet: ${why}. Waiting again.`);
  }
}

/** Undefined if it was steady for `steadyMs`. */
async function unsteadyBecause(
  cluster: Pick<Cluster, 'view'>,
  { progress, steadyMs, signal }: SteadyState,
): Promise<string | undefined> {
  const start = cluster.view();
  let acknowledgedWrites = progress?.().acknowledgedWrites;
  for (let passedMs = 0; passedMs < steadyMs; passedMs += 1000) {
    await pause(1000, undefined, { signal });
    if (start.leader === null) return leaderless;
    const view = cluster.view();
    if (view.leader !== start.leader || view.term !== start.term)
      return `the leader changed from ${start.leader} (term ${start.term}) to ${view.leader ?? 'none'} (term ${view.term})`;
    const now = progress?.().acknowledgedWrites;
    if (now !== undefined && now === acknowledgedWrites) return noWrite;
    acknowledgedWrites = now;
  }
  return undefined;
}

const unsteady = (why: string): DrillError =>
  new DrillError(
    `The cluster did not become steady (${why}), so no fault was injected. ` +
      'The machine may be overloaded: run `drill doctor`.',
    exitCode.inconclusive,
  );
