import { setTimeout } from 'node:timers/promises';
import type { Cluster } from '../cluster/cluster.ts';
import { allSettled } from '../lib/all-settled.ts';
import { messageOf } from '../lib/errors.ts';
import { processorShare } from '../load/send-at-pace.ts';
import { loadSpec, hasWrites } from '../load/spec.ts';
import { guestLoad } from './begin-shared.ts';
import { settled } from './cells.ts';
import { checksOf } from './judge.ts';
import { fromScenario, ScenarioError } from './scenario-error.ts';
import { startClients } from './clients.ts';
import { createStage } from './create-stage.ts';
import type { TimelineEnd } from './outcome.ts';
import type { Stage } from './stage.ts';
import { awaitSteadyState } from './steady-state.ts';
import { startPowerCuts, type PowerCuts } from './power-cuts.ts';
import type { LoadCounts } from '../load/load.ts';
import { missingAwait, textOf, thrownAt } from './scenario-place.ts';
import { hasOtherClients, requireOwnPrefix } from './own-keys.ts';
import { recordDirectWrites } from './record-direct-writes.ts';
import { recordFailure, requireEnded, withRole } from './step.ts';
import type { TimelineContext } from './timeline-context.ts';

/**
 * Starts the load, waits for a steady state, runs the drill's own timeline, and records the final state
 * of the cluster. That is also recorded if the timeline throws, unless the run was aborted or the scenario is
 * wrong.
 */
export async function performTimeline(context: TimelineContext): Promise<TimelineEnd> {
  const { cell, seed, recorder, undo, signal } = context;
  const { cluster, forgotten } = trackFaults(context.cluster, cell.source);
  const { kubernetes, application } = context;
  const spec = loadOf(context);
  const hasOthers = hasOtherClients(context);
  if (hasOthers) requireOwnPrefix(spec);
  const clients = await startClients(cluster, spec, seed, recorder, undo, hasOthers).catch(
    (error: unknown) => {
      signal.throwIfAborted();
      // The load has begun, but checks must not take its last writes for the end of a drill.
      recordFailure(error, recorder);
      throw error;
    },
  );
  const stage = createStage({ ...context, cluster }, clients);
  const warn = (message: string): void =>
    recorder.write({ type: 'warning', t: recorder.nowMs(), message });

  const progress = hasWrites(spec) ? clients.progress : undefined;
  const steadyMs = steadyTimeMs(cluster, progress !== undefined && !hasOthers);
  let end: TimelineEnd = { kind: 'done' };
  let cuts: PowerCuts | undefined;
  // A writer that the scenario has not stopped goes on during the final read.
  using recording = new DisposableStack();
  try {
    await awaitProbes(stage, context);
    await stage.step(withRole('steady', 'Wait for a steady state'), () =>
      allSettled([
        awaitSteadyState(cluster, {
          progress,
          rejected: () => clients.rejected(),
          steadyMs,
          signal,
          warn,
        }),
        cell.powerCuts === undefined ? undefined : cluster.revival?.(), // takes seconds the first time
      ]),
    );
    await application?.begin();
    if (cell.powerCuts !== undefined) cuts = await startPowerCuts(stage, cell.powerCuts);
    const into = { nowMs: recorder.nowMs, sink: recorder.history };
    recording.use(recordDirectWrites(cluster, into, hasOthers));
    await cell.scenario.timeline(stage);
    const mistake = forgotten();
    if (mistake !== undefined) throw new ScenarioError(mistake);
    requireEnded(recorder);
    if (cuts && cuts.made() < (cell.powerCuts ?? 0))
      await stage.step(
        withRole('added', `Keep the load running until ${cell.powerCuts} power cuts`),
        async () => cuts?.enough,
      );
    const { operations } = context;
    if (sentOperations(clients.progress()) < operations)
      await stage.step(
        withRole('added', `Keep the load running until ${operations} operations`),
        () => operationsDone(operations, clients.progress, signal),
      );
  } catch (error) {
    signal.throwIfAborted();
    end = { kind: 'failed', error: fromScenario(cell.source, error, forgotten()) };
    if (end.error instanceof ScenarioError) return end;
    recordFailure(error, recorder);
  }
  try {
    await cuts?.stop();
    if (application?.isReady())
      await stage.step(withRole('added', 'Wait until the application is back'), () =>
        application.finish(),
      );
    await stage.step(withRole('added', 'Check the final state'), async () => {
      await kubernetes?.recordFinalState();
      await clients.recordFinalState(cluster);
      // The load has stopped, so what keeps the processors busy now are other programs.
      if (checksOf(cell).some(({ assertion }) => assertion.name === 'throughput'))
        stage.observe('idle-load', { busy: await processorShare(1000) });
    });
  } catch (error) {
    signal.throwIfAborted();
    // The checks that need the missing evidence are inconclusive.
    warn(messageOf(error));
  }
  try {
    await cuts?.check();
  } catch (error) {
    signal.throwIfAborted();
    if (end.kind === 'done') end = { kind: 'failed', error };
    else warn(messageOf(error));
  }
  return end;
}

async function awaitProbes(
  { step }: Pick<Stage, 'step'>,
  { application }: TimelineContext,
): Promise<void> {
  if (application)
    await step(withRole('added', 'Wait until every probe succeeds'), () => application.ready());
}

function loadOf(context: TimelineContext) {
  const { cell, cluster } = context;
  const usual = loadSpec(settled(cell.scenario.definition.load ?? {}, cell));
  if (cluster.isShared) return guestLoad(usual);
  // API servers compact etcd themselves, and the history that an application watches is its own.
  return hasOtherClients(context) ? { ...usual, compaction: false as const } : usual;
}

/**
 * Writes show at once that a new cluster has a leader. Otherwise a lost one shows within two election timeouts.
 * Drills of disks compare with this time, so they need more of it.
 */
function steadyTimeMs({ members }: Cluster, isOnlyWriter: boolean): number {
  const hasDisks = members.some(({ disk }) => disk !== undefined);
  return isOnlyWriter && !hasDisks ? 1000 : 2000;
}

type Counts = Pick<LoadCounts, 'operations' | 'neverSent'>;

/** Waits until the clients have sent `operations`. The timeout of the run aborts `signal`. */
export async function operationsDone(
  operations: number,
  progress: () => Counts,
  signal: AbortSignal,
): Promise<void> {
  while (sentOperations(progress()) < operations) await setTimeout(50, undefined, { signal });
}

/** Operations that left the client: those without a connection do not count. */
export const sentOperations = ({ operations, neverSent }: Counts): number => operations - neverSent;

interface TrackedFaults {
  readonly cluster: Cluster;
  /** Why a fault is still active although the scenario has ended: a missing `await` or `using`. */
  forgotten(): string | undefined;
}

/** Remembers which faults a scenario has injected and not reverted. */
export function trackFaults(cluster: Cluster, source: string): TrackedFaults {
  const active = new Set<{ readonly title: string; readonly call: Error }>();
  const inject: Cluster['inject'] = async (fault, options) => {
    const { title, undo, momentary } = fault;
    const entry = { title, call: new Error('injected here') };
    const isOver = (): void => void active.delete(entry);
    if (undo !== 'irreversible' && !momentary && !options?.untilEnd) active.add(entry);
    try {
      const injected = await cluster.inject(fault, options);
      const heal = async (): Promise<void> => {
        isOver();
        await injected.heal();
      };
      return { ...injected, heal, [Symbol.asyncDispose]: heal };
    } catch (error) {
      isOver();
      throw error;
    }
  };
  return {
    cluster: { ...cluster, inject },
    forgotten() {
      const [first] = active;
      // If the author calls `heal`, or does several things at once, an error may have come first.
      if (first === undefined || /\.heal\(\)|\bPromise\./.test(textOf(source))) return undefined;
      const { title, call } = first;
      const unawaited = missingAwait(source);
      const why =
        unawaited === undefined
          ? 'To revert it, write `await using _ = await cluster.inject(…)`.'
          : `An \`await\` is missing in ${unawaited}.`;
      return `${thrownAt(source, call) ?? source}: “${title}” was still active when the scenario ended. ${why}`;
    },
  };
}
