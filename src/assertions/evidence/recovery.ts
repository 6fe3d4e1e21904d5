import type { Fault } from '../../facts/faults.ts';
import { wasAbandoned } from '../../facts/steps.ts';
import { firstStopOf } from '../../facts/stops.ts';
import {
  gapsOver,
  lengthOf,
  type TimeSpan,
  type WriteGap,
  writeGaps,
  writesOf,
  type Outage,
} from '../../facts/write-gaps.ts';
import { formatDuration } from '../../lib/duration.ts';
import { acknowledgedWrite, isWrite } from '../../record/history/operation.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';
import { atTime } from '../assertion.ts';
import { tooLate } from './stalls.ts';
import { outOfReach, quorumCut, quorumStopped, quorumStoppedBySteps } from './without-quorum.ts';

/** When writes were acknowledged around a fault, in milliseconds of the run. */
export interface Acknowledgements {
  /** The last one before the fault was injected. */
  lastBeforeMs?: number;
  /** The first one for a write sent while the fault was active. */
  firstAfterMs?: number;
  /** The first one after the revert started, for a write sent after the injection. */
  firstAfterRevertMs?: number;
  /** End of the last write attempt sent after the injection, whatever its outcome. */
  lastAttemptMs?: number;
}

/** Acknowledged writes around one fault, for the whole cluster and for each endpoint. */
export interface Recovery {
  readonly cluster: Acknowledgements;
  readonly endpoints: ReadonlyMap<string, Acknowledgements>;
  /** Between the acknowledged writes of the cluster, during the fault. */
  readonly gap: WriteGap;
  /** The same for each endpoint. */
  readonly gapsAt: ReadonlyMap<string, WriteGap | undefined>;
}

/**
 * Handles all faults of a run together, because reading the history takes long. `later`: the longest pauses that
 * began and ended after a fault or a stop, while none was active. `interrupted`: those over the limit that went on until the quorum was lost.
 */
export function recoveries(
  run: RecordedRun,
  windows: readonly Fault[],
  limitMs: number,
): Readonly<Record<'later' | 'interrupted', readonly TimeSpan[]>> & {
  readonly found: readonly Recovery[];
} {
  const broken = windows.map(({ injectingMs, overMs }) => ({
    startMs: injectingMs,
    endMs: overMs,
  }));
  // A write is only possible once the quorum is back, whether a fault took it or a planned stop. Under a fault nothing
  // else explains a missing majority, such as voters that were added.
  const impossible = [...quorumCut(run), ...quorumStoppedBySteps(run), ...outOfReach(run)];
  const calm = calmSpans(broken, quorumStopped(run), firstStopOf(run)?.t);
  const writes = writesOf(run);
  const gaps = writeGaps(run, [...broken, ...calm], impossible, writes);
  // Clients may use other members for a while.
  const asked = broken.map((span) => ({ ...span, mayBeIdle: true }));
  const ofMembers = [...Map.groupBy(writes, ({ member }) => member)].map(
    ([member, own]) => [member, writeGaps(run, asked, [], own)] as const,
  );
  const found = windows.flatMap((window, index) => {
    const gap = gaps[index];
    const endpoints = new Map<string, Acknowledgements>();
    const gapsAt = new Map(ofMembers.map(([member, own]) => [member, own[index]]));
    return gap === undefined ? [] : [{ window, cluster: {}, endpoints, gap, gapsAt }];
  });
  for (const operation of run.history.operations()) {
    if (!isWrite(operation.request)) continue;
    const { invokedMs, returnedMs, member } = operation;
    const acknowledged = acknowledgedWrite(operation);
    for (const { window, cluster, endpoints } of found) {
      const endpoint = endpoints.get(member) ?? {};
      endpoints.set(member, endpoint);
      note(cluster, window, invokedMs, returnedMs, acknowledged);
      note(endpoint, window, invokedMs, returnedMs, acknowledged);
    }
  }
  // One that never ended is judged with the last fault.
  const later = gaps
    .slice(windows.length)
    .flatMap((gap) => gapsOver(gap, 0).filter(({ endMs }) => endMs !== gap.outage?.endMs));
  // Several faults may be in the same gap.
  const parts = new Map(gaps.map(({ interrupted }) => [interrupted.startMs, interrupted]));
  const interrupted = [...parts.values()].filter((part) => lengthOf(part) > limitMs);
  return { found, later, interrupted };
}

/** The times in which no fault was active, after the first one or after drill first stopped a member. */
function calmSpans(
  broken: readonly TimeSpan[],
  impossible: readonly TimeSpan[],
  stopMs = Infinity,
) {
  const sorted = broken.toSorted((one, other) => one.startMs - other.startMs);
  let calmMs = 0;
  const after = sorted.map((each, index) => {
    calmMs = Math.max(calmMs, each.endMs);
    return { startMs: calmMs, endMs: sorted[index + 1]?.startMs ?? Infinity };
  });
  const before = { startMs: stopMs, earliestMs: stopMs, endMs: sorted[0]?.startMs ?? Infinity };
  return [before, ...after]
    .filter(({ startMs, endMs }) => endMs > startMs)
    .map((span) => ({ ...span, isCalm: true, impossible }));
}

function note(
  into: Acknowledgements,
  { injectedMs, endsMs }: Fault,
  invokedMs: number,
  returnedMs: number,
  acknowledged: boolean,
): void {
  if (invokedMs >= injectedMs) into.lastAttemptMs = returnedMs;
  if (!acknowledged) return;
  if (returnedMs <= injectedMs) into.lastBeforeMs = returnedMs;
  if (invokedMs < injectedMs) return;
  into.firstAfterMs ??= returnedMs;
  if (returnedMs >= endsMs) into.firstAfterRevertMs ??= returnedMs;
}

/** Writes that never resumed after `event` are a violation, unless the run was stopped, or broke off, within the limit. */
export function neverResumed(
  run: RecordedRun,
  event: string,
  { startMs, endMs, possibleMs, isCutShort }: Outage,
  limitMs: number,
): { readonly violations: readonly Violation[]; readonly gaps: readonly string[] } {
  const tookMs = endMs - possibleMs;
  const told = `Writes never resumed after ${event}: clients tried for ${formatDuration(endMs - startMs)} after the last one ${atTime(startMs)}`;
  if ((isCutShort || wasAbandoned(run)) && tookMs <= limitMs)
    return { violations: [], gaps: [`${told}, until the run was stopped`] };
  // A short stall explains no outage that clients waited out, however long the limit is.
  const late = { sinceMs: possibleMs, tookMs, limitMs: tookMs > limitMs ? limitMs : tookMs / 2 };
  return { violations: [tooLate(told, late)], gaps: [] };
}
