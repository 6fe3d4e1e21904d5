import { z } from 'zod';
import { type Clock, deadline } from '../facts/deadline.ts';
import { type Fault, faultsOf, spanOf } from '../facts/faults.ts';
import { mustServe, outOfReach, withoutQuorum } from '../facts/service.ts';
import { lengthOf, longestOf, overlaps, type Span } from '../facts/span.ts';
import { firstStopOf } from '../facts/stops.ts';
import { type Outage, type WriteGap, writeGaps } from '../facts/write-gaps.ts';
import { type Write, writesOf } from '../facts/writes.ts';
import { formatDuration } from '../lib/duration.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings, withinOption, worst } from './assertion.ts';
import { type Lateness, lateness, type Wording, wordingOf } from './time/late.ts';
import { neverResumed } from './time/never-resumed.ts';
import {
  acknowledgedAround,
  clusterTimes,
  endpointTimes,
  notableMs,
  otherOutage,
  type TimedPause,
} from './time/recovery-times.ts';
import { unlessLoadIsWeak } from './time/weak-load.ts';
import { unseenStops, wasUnseen, whileIdle } from './time/while-idle.ts';

/**
 * Recovery time (RTO) as clients see it. From the first fault or stop on, no pause between two acknowledged writes is
 * longer than the limit, and writes do not stop for good. Time in which drill had taken the quorum, or the way to it,
 * does not count (`mustServe`), and neither does `load.whileIdle`. The pauses of single endpoints are only measured.
 * Inconclusive if the load writes too rarely to show an outage, or was idle when it would have begun.
 */
export const recoversWithin = defineCheck(
  'recovers-within',
  'Writes resume in time',
  judge,
  withinOption,
);

function judge(run: RecordedRun, { within: limitMs }: z.output<typeof withinOption>): Findings {
  const faults = faultsOf(run);
  const stop = firstStopOf(run);
  const firstMs = Math.min(stop?.t ?? Infinity, faults[0]?.injectingMs ?? Infinity);
  if (firstMs === Infinity) return { skipped: 'No fault was injected' };
  const writes = writesOf(run);
  if (!writes.some(({ acknowledged }) => acknowledged))
    return { gaps: ['No write was acknowledged in the whole run'] };
  const clock = mustServe(run);
  const since = { startMs: firstMs, endMs: Infinity, mayBeIdle: true, causeMs: firstMs };
  const spans = faults.map((fault) => ({ ...spanOf(fault), causeMs: firstMs }));
  const own = writeGaps(run, spans, writes);
  const all = [...own, ...writeGaps(run, [since], writes)];
  // Without faults, the limit is for the members that the scenario itself took down or removed.
  const outage = (faults.length > 0 ? own : all).find((gap) => gap.outage)?.outage;
  const pauses = distinctPauses(all)
    .filter(({ endMs }) => outage === undefined || endMs <= outage.startMs)
    .map((pause) => ({ ...pause, timed: deadline(run, pause, limitMs, clock) }));
  const cause = stop?.text ?? '';
  const found = [
    ...(outage ? [judgeOutage(run, outage, cause, limitMs, clock)] : []),
    ...pauses.map((pause) => judgePause(faults, pause, cause)),
  ];
  const unseen = [
    ...faults.flatMap((fault) => whyUnjudged(run, fault, writes, pauses)),
    ...unseenStops(run, { startMs: 0, endMs: Infinity }),
    ...(all.some(({ attempted }) => attempted > 0) || faults.length > 0
      ? []
      : [`No write was tried after ${cause}`]),
  ];
  const findings = {
    violations: found.flatMap(({ violations }) => violations),
    gaps: [...unseen, ...(unseen.length > 0 ? [] : found.flatMap(({ gaps }) => gaps))],
    counts: { faults: faults.length },
    measurements: worst([
      ...(outage || unseen.length > 0 ? [] : measure(faults, pauses, limitMs)),
      ...endpointTimes(run, faults, writes, firstMs),
    ]),
    held: summarize(faults, pauses, limitMs),
  };
  return unlessLoadIsWeak(run, all, limitMs, findings, clock);
}

/** Several spans may meet the same pause. Under a fault it counts in full, even if no client asked for a while. */
function distinctPauses(gaps: readonly WriteGap[]): Span[] {
  const byEnd = Map.groupBy(
    gaps.flatMap(({ pauses }) => pauses),
    ({ endMs }) => endMs,
  );
  return [...byEnd.values()].flatMap((same) => longestOf(same) ?? []);
}

function judgeOutage(
  run: RecordedRun,
  outage: Outage,
  stop: string,
  limitMs: number,
  clock: Clock,
) {
  const faults = faultsOf(run);
  const timed = deadline(run, outage, limitMs, clock);
  const fault = faults.findLast(({ injectingMs }) => injectingMs < outage.endMs);
  const reverted = faults.find(
    ({ isLasting, endsMs }) => isLasting && endsMs === timed.last.startMs,
  );
  const began = fault ? `"${fault.title}"` : stop;
  const never = neverResumed(
    run,
    reverted ? `"${reverted.title}" was reverted` : began,
    outage,
    timed,
  );
  // It may also have been too long before drill took the quorum.
  if (never.violations.length > 0 || timed.status !== 'late') return never;
  return judgePause(faults, { ...outage, timed }, stop);
}

function judgePause(faults: readonly Fault[], pause: TimedPause, stop: string): Lateness {
  const fault = faults.find((each) => overlaps(spanOf(each), pause));
  return lateness(pause.timed, (wording) => {
    const { took, limit, span } = wording;
    const unanswered = `No write acknowledged for ${took} ${limit} from ${formatDuration(span.startMs)} on`;
    if (pause.timed.status === 'unknown')
      return `No write acknowledged for ${formatDuration(lengthOf(pause))} from ${formatDuration(pause.startMs)} on. A majority was within reach for ${took} ${limit}`;
    if (span.endMs < pause.endMs) return `${unanswered}, although a majority could accept one`;
    if (fault === undefined && faults.length > 0) return `${unanswered}, ${withoutFault}`;
    return `${resumed(faults, pause, wording)}: ${fault ? `"${fault.title}"` : stop}`;
  });
}

const withoutFault = 'while no fault was active';

function resumed(faults: readonly Fault[], pause: Span, { took, limit, span }: Wording): string {
  if (span.startMs === pause.startMs) return `Writes resumed after ${took} ${limit}`;
  const isByRevert = faults.some(({ isLasting, endsMs }) => isLasting && endsMs === span.startMs);
  const since = isByRevert ? 'the fault was reverted' : 'the quorum returned';
  return `Writes resumed ${took} after ${since} ${limit}`;
}

/** Why the writes say nothing about a fault. */
function whyUnjudged(
  run: RecordedRun,
  fault: Fault,
  writes: readonly Write[],
  pauses: readonly TimedPause[],
): readonly string[] {
  const { title, doubts, injectedMs, endsMs } = fault;
  if (doubts.length > 0) return doubts;
  const { before, after } = acknowledgedAround(writes, fault);
  if (!before) return [`No write was acknowledged before "${title}"`];
  if (writes.every(({ invokedMs }) => invokedMs < injectedMs))
    return [`No write was tried after "${title}" was injected`];
  if (!after) return [`No write was acknowledged after "${title}" before the load ended`];
  const waitsForRevert = pauses.some(({ timed }) => timed.last.startMs === endsMs);
  if (!waitsForRevert && wasUnseen(run, injectedMs)) return [whileIdle(`"${title}" was injected`)];
  return tookQuorum(run, fault) && wasUnseen(run, endsMs)
    ? [whileIdle(`"${title}" was reverted`)]
    : [];
}

const tookQuorum = (run: RecordedRun, { endsMs }: Fault): boolean =>
  [...withoutQuorum(run), ...outOfReach(run)].some(({ endMs }) => endMs === endsMs);

const countedMs = ({ timed }: TimedPause): number => lengthOf(timed.last);

const slowestOf = (pauses: readonly TimedPause[]): TimedPause | undefined =>
  pauses.toSorted((one, other) => countedMs(other) - countedMs(one))[0];

const under = (faults: readonly Fault[], pauses: readonly TimedPause[]): TimedPause[] =>
  pauses.filter((pause) => faults.some((fault) => overlaps(spanOf(fault), pause)));

function measure(faults: readonly Fault[], pauses: readonly TimedPause[], limitMs: number) {
  const ofRun = longestOf(pauses);
  if (faults.length === 0) return ofRun ? clusterTimes(ofRun) : [];
  const measured = faults.flatMap((fault) => {
    const longest = longestOf(under([fault], pauses));
    return longest ? clusterTimes(longest, fault) : [];
  });
  const slowestMs = Math.max(0, ...pauses.flatMap(({ timed }) => timed.certain.map(lengthOf)));
  return [...measured, ...otherOutage(slowestMs, limitMs, measured)];
}

/** The slowest recovery speaks for all. */
function summarize(faults: readonly Fault[], pauses: readonly TimedPause[], limitMs: number) {
  const slowest = slowestOf(faults.length > 0 ? under(faults, pauses) : pauses);
  if (slowest === undefined) return 'Writes did not pause';
  const among = faults.length > 1 ? ` (slowest of ${faults.length} faults)` : '';
  // A member that returns may depose the leader, which can take longer than the fault did.
  const otherMs = countedMs(slowestOf(pauses) ?? slowest);
  const isWorse = otherMs > countedMs(slowest) + notableMs;
  const other = isWorse ? `, and stopped for ${formatDuration(otherMs)} ${withoutFault}` : '';
  return `${resumed(faults, slowest, wordingOf(slowest.timed.last, limitMs))}${among}${other}`;
}
