import { sum } from 'simple-statistics';
import { z } from 'zod';
import { faultsOf, type Fault } from '../facts/faults.ts';
import { firstStopOf } from '../facts/stops.ts';
import {
  gapsOver,
  lengthOf,
  type TimeSpan,
  type WriteGap,
  writeGaps,
} from '../facts/write-gaps.ts';
import { formatDuration } from '../lib/duration.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement, Violation } from '../record/verdict.ts';
import { defineCheck, type Findings, withinOption, worst } from './assertion.ts';
import { effectAt } from '../facts/cluster.ts';
import {
  neverResumed,
  recoveries,
  type Acknowledgements,
  type Recovery,
} from './evidence/recovery.ts';
import { unlessRare } from './evidence/rare-writes.ts';
import {
  clusterTimes,
  endpointTimes,
  hiddenMs,
  notableMs,
  otherOutage,
} from './evidence/recovery-times.ts';
import { tooLate } from './evidence/stalls.ts';
import { unseenStops, wasUnseen, whileIdle } from './evidence/while-idle.ts';
import {
  outOfReach,
  possibleParts,
  quorumCut,
  quorumStopped,
  quorumStoppedBySteps,
  withoutCrashes,
} from './evidence/without-quorum.ts';

/**
 * Recovery time (RTO) as clients see it, by acknowledged writes:
 * - of the cluster: the longest time between two acknowledged writes that overlaps the fault. This also
 *   finds a second outage under the same fault. Outages after a fault count, too;
 * - of an endpoint: from its last write before the fault to the first one sent and acknowledged after it;
 * - after the revert: to the next acknowledged write, if the quorum was lost or the endpoint was isolated.
 *
 * The limit applies to the cluster: to its longest gap or, if the quorum was lost or out of reach, to its time after the
 * revert. Endpoints are only measured. Neither `load.whileIdle` nor the end of the load counts as an outage.
 * Inconclusive if the load writes too rarely to show one, or was idle when it would have begun.
 */
export const recoversWithin = defineCheck(
  'recovers-within',
  'Writes resume in time',
  judge,
  withinOption,
);

function judge(run: RecordedRun, { within: boundMs }: z.output<typeof withinOption>): Findings {
  const windows = faultsOf(run);
  if (windows.length === 0) return judgeStops(run, boundMs);
  const { found: seen, later, interrupted } = recoveries(run, windows, boundMs);
  const outages = [
    ...later
      .filter((outage) => lengthOf(outage) > boundMs)
      .map((outage) => ({ outage, although: withoutFault })),
    ...interrupted.map((outage) => ({ outage, although: withMajority })),
  ];
  const found = seen.flatMap((recovery, index) => {
    const window = windows[index];
    return window === undefined ? [] : [judgeFault(run, window, recovery, boundMs)];
  });
  const gaps = seen.map(({ gap }) => gap);
  // A member that returns may depose the leader, which can take longer than the fault did.
  const laterMs = Math.max(0, ...later.map(lengthOf));
  const isWorse = laterMs <= boundMs && found.every(({ tookMs }) => laterMs > tookMs + notableMs);
  const isBack = later.some(
    (outage) =>
      lengthOf(outage) === laterMs &&
      quorumStopped(run).some(({ endMs }) => endMs === outage.startMs),
  );
  const stopped = `${formatDuration(laterMs)} ${isBack ? 'after a majority ran again, ' : ''}`;
  const measured = found.flatMap(({ measurements }) => measurements);
  const otherMs = Math.max(
    isWorse ? laterMs : 0,
    hiddenMs(found.filter(({ isBound }) => !isBound)),
    ...outages.map(({ outage }) => lengthOf(outage)),
  );
  return unlessRare(run, gaps, boundMs, {
    violations: [
      ...found.flatMap(({ broken }) => broken),
      ...outages.map(({ outage, although }) => noWrite(outage, although, boundMs)),
    ],
    gaps: [
      ...found.flatMap((each) => each.gaps),
      ...unseenStops(run, { startMs: 0, endMs: Infinity }),
      ...gaps.flatMap((gap) => inPieces(run, gap, boundMs)),
    ],
    counts: { faults: windows.length },
    measurements: worst([...measured, ...otherOutage(otherMs, measured, boundMs)]),
    held: `${heldSummary(found)}${isWorse ? `, and stopped for ${stopped}${withoutFault}` : ''}`,
  });
}

/** In a run without faults, the limit is for members that the scenario itself took down or removed. */
function judgeStops(run: RecordedRun, boundMs: number): Findings {
  const first = firstStopOf(run);
  if (first === undefined) return { skipped: 'No fault was injected' };
  const event = first.text;
  const since = { startMs: first.t, endMs: Infinity, mayBeIdle: true };
  const lost = quorumStopped(run);
  const [gap] = writeGaps(run, [since], lost);
  if (gap === undefined || gap.attempted === 0)
    return { gaps: [`No write was tried after ${event}`] };
  const { outage, avoidable, interrupted, longestMs } = gap;
  const unseen = unseenStops(run, since);
  const never = outage && neverResumed(run, event, outage, boundMs);
  const told = (span: TimeSpan): string => {
    const took = formatDuration(lengthOf(span));
    const isBack = lost.some(({ endMs }) => endMs === span.startMs);
    const when = isBack ? `${took} after a majority ran again` : `after ${took}`;
    return `Writes resumed ${when} (limit ${formatDuration(boundMs)})`;
  };
  return unlessRare(run, [gap], boundMs, {
    violations: [
      ...(never?.violations ?? []),
      ...gapsOver(gap, boundMs)
        .filter(({ endMs }) => endMs !== outage?.endMs)
        .map((span) => tooLong(`${told(span)}: ${event}`, span, boundMs)),
      lengthOf(interrupted) > boundMs && noWrite(interrupted, withMajority, boundMs),
    ],
    gaps: [...(never?.gaps ?? []), ...unseen, ...inPieces(run, gap, boundMs)],
    measurements: unseen.length > 0 ? [] : clusterTimes(longestMs, undefined, undefined),
    held: told(avoidable),
  });
}

const withoutFault = 'while no fault was active';
const withMajority = 'although a majority could accept one';

const noWrite = (outage: TimeSpan, although: string, boundMs: number): Violation =>
  tooLong(
    `No write acknowledged for ${formatDuration(lengthOf(outage))} (limit ${formatDuration(boundMs)}) from ${formatDuration(outage.startMs)} on, ${although}`,
    outage,
    boundMs,
  );

const tooLong = (message: string, gap: TimeSpan, limitMs: number): Violation =>
  tooLate(message, { sinceMs: gap.startMs, tookMs: lengthOf(gap), limitMs });

/** Short cuts may divide a long outage into pieces, each of which is within the limit. */
function inPieces(run: RecordedRun, gap: WriteGap, boundMs: number): string[] {
  if ([gap.avoidable, gap.interrupted].some((piece) => lengthOf(piece) > boundMs)) return [];
  return gap.excused.flatMap((pause) => {
    const sumMs = lengthOf(pause) > boundMs ? sum(possibleParts(run, pause).map(lengthOf)) : 0;
    return sumMs > boundMs
      ? `No write acknowledged for ${formatDuration(lengthOf(pause))} from ${formatDuration(pause.startMs)} on. Clients could reach a majority for up to ${formatDuration(sumMs)} of that (limit ${formatDuration(boundMs)}), but with interruptions`
      : [];
  });
}

/** The slowest recovery speaks for all. */
function heldSummary(found: readonly FaultRecovery[]): string {
  const [slowest] = found.toSorted((one, other) => other.tookMs - one.tookMs);
  const all = found.length === 1 ? '' : ` (slowest of ${found.length} faults)`;
  return `${slowest?.held}${all}`;
}

interface FaultRecovery {
  readonly broken: readonly (Violation | string)[];
  readonly gaps: readonly string[];
  readonly held: string;
  readonly tookMs: number;
  readonly isBound?: true;
  readonly measurements: readonly Measurement[];
}

function judgeFault(
  run: RecordedRun,
  window: Fault,
  recovery: Recovery,
  boundMs: number,
): FaultRecovery {
  // A crash excuses nothing.
  const planned = withoutCrashes(run);
  const effect =
    window.cut === undefined ? undefined : effectAt(planned, window.injectingMs, window.cut);
  const lost = [...quorumCut(run), ...quorumStoppedBySteps(run)];
  const staysLost = lost.some(
    ({ startMs, endMs }) => startMs <= window.endsMs && endMs > window.endsMs + notableMs,
  );
  const afterRevert =
    (effect?.leadership.kind === 'impossible' && !staysLost) ||
    outOfReach(run).some(({ endMs }) => endMs === window.endsMs);
  const gaps = [...window.doubts, ...missing(window, recovery.cluster)];
  const measurements = endpointTimes(run, window, recovery, effect);
  const { cluster, gap } = recovery;
  const unresolved = { held: '', tookMs: 0, measurements };
  if (gaps.length > 0) return { ...unresolved, broken: downWithout(window, gap, boundMs), gaps };
  const told = (span: TimeSpan): string => {
    const took = formatDuration(lengthOf(span));
    const limit = `(limit ${formatDuration(boundMs)})`;
    if (!afterRevert || span.startMs < window.endsMs)
      return lost.some(({ endMs }) => endMs === span.startMs)
        ? `Writes resumed ${took} after the quorum returned ${limit}`
        : `Writes resumed after ${took} ${limit}`;
    return span.startMs >= (cluster.firstAfterRevertMs ?? Infinity)
      ? `Writes stopped again for ${took} after the fault was reverted ${limit}`
      : `Writes resumed ${took} after the fault was reverted ${limit}`;
  };
  const late = gapsOver(gap, boundMs)
    .filter(({ endMs }) => endMs !== gap.outage?.endMs)
    .map((span) => tooLong(`${told(span)}: "${window.title}"`, span, boundMs));
  if (gap.outage !== undefined) {
    if (gap.outage.possibleMs >= gap.outage.endMs)
      return {
        ...unresolved,
        broken: late,
        gaps: [`No write was tried after "${window.title}" was reverted`],
      };
    const event = afterRevert ? `"${window.title}" was reverted` : `"${window.title}"`;
    const { violations, gaps: unknown } = neverResumed(run, event, gap.outage, boundMs);
    // An earlier gap may be too long, too.
    if (afterRevert || violations.length > 0 || late.length === 0)
      return { ...unresolved, broken: [...violations, ...late], gaps: unknown };
  }
  // While this fault is active, the end of another one may return the quorum.
  if (cluster.firstAfterMs === undefined) {
    const why = `No write was acknowledged after "${window.title}" before the load ended`;
    return { ...unresolved, broken: late, gaps: [why] };
  }
  if (wasUnseen(run, afterRevert ? window.endsMs : window.injectedMs)) {
    const event = `"${window.title}" was ${afterRevert ? 'reverted' : 'injected'}`;
    return { ...unresolved, broken: late, gaps: [whileIdle(event)] };
  }
  const { flaps, flapsForMs = 0 } = window;
  if (flaps && effectAt(planned, window.injectingMs, flaps).leadership.kind === 'impossible') {
    // A pause of the fault may be too short for an election, so this is an upper bound.
    const mostMs = Math.max(lengthOf(gap.avoidable), gap.longestMs - flapsForMs);
    const held = `Writes resumed at most ${formatDuration(mostMs)} after each cycle (limit ${formatDuration(boundMs)})`;
    const unknown = `${held} of "${window.title}". For the exact time, inject the fault in a loop instead`;
    return {
      broken: late,
      gaps: mostMs > boundMs ? [unknown] : [],
      held,
      tookMs: mostMs,
      isBound: true,
      measurements: [...clusterTimes(gap.longestMs, undefined, undefined), ...measurements],
    };
  }
  const tookMs = lengthOf(gap.avoidable);
  const wasBack =
    window.cut &&
    window.cut.scope !== 'client' &&
    effectAt(planned, window.endsMs, window.cut).leadership.kind !== 'impossible';
  // The longest gap may have come later.
  const recoveredMs =
    afterRevert && !wasBack && cluster.firstAfterRevertMs !== undefined
      ? Math.min(tookMs, cluster.firstAfterRevertMs - window.endsMs)
      : undefined;
  // Where another fault took the quorum meanwhile, the limit is not for the whole gap.
  const limitMs = recoveredMs !== undefined || gap.longestMs <= tookMs ? boundMs : undefined;
  return {
    broken: late,
    gaps,
    held: told(gap.avoidable),
    tookMs,
    measurements: [...clusterTimes(gap.longestMs, recoveredMs, limitMs), ...measurements],
  };
}

/** Whatever a fault did that cannot be judged, it explains no outage before its injection or after its revert. */
function downWithout(
  { title, injectingMs, overMs }: Fault,
  gap: WriteGap,
  boundMs: number,
): Violation[] {
  const { startMs, endMs } = gap.outage ?? gap.avoidable;
  const parts: [when: string, part: TimeSpan][] = [
    [`before "${title}" was injected`, { startMs, endMs: Math.min(endMs, injectingMs) }],
    [`after "${title}" was reverted`, { startMs: Math.max(startMs, overMs), endMs }],
  ];
  return parts.flatMap(([when, part]) => {
    if (lengthOf(part) <= boundMs) return [];
    const took = `${formatDuration(lengthOf(part))} (limit ${formatDuration(boundMs)})`;
    return tooLong(`No write acknowledged for ${took} ${when}`, part, boundMs);
  });
}

function missing(window: Fault, seen: Acknowledgements): string[] {
  if (seen.lastBeforeMs === undefined)
    return [`No write was acknowledged before "${window.title}"`];
  if (seen.lastAttemptMs === undefined)
    return [`No write was tried after "${window.title}" was injected`];
  return [];
}
