import { beforeVerdicts, type RecordedRun } from '../record/journal/recorded-run.ts';
import { atMost, type Clock } from './deadline.ts';
import { downtimesOf } from './downtimes.ts';
import { type Reign, reignsOf } from './elections.ts';
import { canAskMajority, reportedFromMs } from './leader-reports.ts';
import { contains, type Span } from './span.ts';
import { type Segment, segmentsIn } from './timeline.ts';
import { lastWriteSentIn, wasLed } from './writes.ts';

/** From when a leader may have lost its majority or its process, until the cluster had a leader again. */
export interface Vacancy extends Span {
  readonly reign: Reign;
  /** `stayed`: the same leader went on in its term. `open`: the run ended first. */
  readonly outcome: 'replaced' | 'stayed' | 'open';
  /** Set if it was replaced. */
  readonly successor: Reign | undefined;
  /** The parts in which the leader could not lead, or may not have. */
  readonly segments: readonly Segment[];
  /** The first part in which it certainly could not. */
  readonly lost: Segment | undefined;
  /** Counts the time in which a new leader was both needed and possible. */
  readonly clock: Clock;
}

/** The vacancies of a run. An election may come up to `withinMs` after the trouble that caused it. */
export function vacanciesOf(run: RecordedRun, withinMs: number): Vacancy[] {
  const reigns = reignsOf(run);
  const lastMs = beforeVerdicts(run).at(-1)?.t ?? 0;
  return reigns.flatMap((reign, nth) => {
    const successor = reigns[nth + 1];
    const endMs = successor?.startMs ?? lastMs;
    const troubles = troublesIn(segmentsIn(run, { startMs: reign.startMs, endMs }));
    const vacancies: Vacancy[] = [];
    let segments: Segment[] = [];
    for (const [index, trouble] of troubles.entries()) {
      segments.push(...trouble);
      const nextMs = troubles[index + 1]?.[0]?.startMs;
      const backMs = ledAgainMs(run, reign, trouble, nextMs ?? endMs);
      const isReplaced = nextMs === undefined && causedElection(run, trouble, successor, withinMs);
      if (backMs === undefined || isReplaced) continue;
      vacancies.push(vacancyOf(run, { reign, segments, endMs: backMs, outcome: 'stayed' }));
      segments = [];
    }
    if (segments.length === 0) return vacancies;
    const outcome = successor ? 'replaced' : 'open';
    return [...vacancies, vacancyOf(run, { reign, segments, endMs, outcome }, successor)];
  });
}

/** Unbroken runs of segments in which the leader may not lead. What hits it while it recovers is a new trouble. */
function troublesIn(segments: readonly Segment[]): Segment[][] {
  const troubles: Segment[][] = [];
  for (const segment of segments.filter(({ canLead }) => canLead !== 'yes')) {
    const trouble = troubles.at(-1) ?? [];
    const last = trouble.at(-1);
    const wasRecovering = last?.canLead === 'unknown' && trouble.some(isLost);
    const isHitAgain = segment.hindrances.some(({ startMs }) => startMs === segment.startMs);
    if (last?.endMs === segment.startMs && !(wasRecovering && isHitAgain)) trouble.push(segment);
    else troubles.push([segment]);
  }
  return troubles;
}

const isLost = ({ canLead }: Segment): boolean => canLead === 'no';

/** When it got its majority back at the earliest. */
const releasedMs = (trouble: readonly Segment[]): number =>
  (trouble.findLast(isLost) ?? trouble.at(-1))?.endMs ?? 0;

/** When most members reported the same leader again after a trouble, if they did so by `untilMs`. */
function ledAgainMs(run: RecordedRun, reign: Reign, trouble: readonly Segment[], untilMs: number) {
  const last = trouble.at(-1);
  if (last === undefined || (isLost(last) && last.endMs >= untilMs)) return undefined;
  const reportedMs = reportedFromMs(run, reign, { startMs: last.endMs, endMs: untilMs });
  return reportedMs === undefined ? undefined : Math.max(reportedMs, releasedMs(trouble));
}

/** A new leader may answer this long before drill learns of its election. */
const learnsWithinMs = 500;

/** Members report their leader for a while after they have lost it, so only a write or a transfer shows that it went on. */
function causedElection(
  run: RecordedRun,
  trouble: readonly Segment[],
  successor: Reign | undefined,
  withinMs: number,
): boolean {
  if (successor === undefined || successor.wasAskedFor) return false;
  if (successor.startMs > (trouble.at(-1)?.endMs ?? 0) + withinMs) return false;
  return !wasLed(run, { startMs: releasedMs(trouble), endMs: successor.startMs - learnsWithinMs });
}

function vacancyOf(
  run: RecordedRun,
  found: Pick<Vacancy, 'reign' | 'segments' | 'endMs' | 'outcome'>,
  successor?: Reign,
): Vacancy {
  const { reign, segments } = found;
  const lost = segments.find(isLost);
  const clock: Clock = (segment) => {
    if (isLost(segment)) return segment.canCommit;
    const isAfterLoss = lost !== undefined && segment.startMs >= lost.startMs;
    const mayLead = !canAskMajority(segment) || isReportedAt(run, reign, segment.startMs);
    return isAfterLoss && !mayLead ? segment.canCommit : atMost(segment.canCommit);
  };
  return { ...found, startMs: lastLedMs(run, found, lost), successor, lost, clock };
}

const isReportedAt = (run: RecordedRun, reign: Reign, t: number): boolean =>
  reportedFromMs(run, reign, { startMs: t, endMs: t }) !== undefined;

/**
 * The last moment at which the leader certainly led. An injection may end much later than its effect begins, and a
 * leader that is asked to stop leads for up to 7 s more, so the last write that it committed tells best.
 */
function lastLedMs(
  run: RecordedRun,
  { reign, segments, endMs }: Pick<Vacancy, 'reign' | 'segments' | 'endMs'>,
  lost: Segment | undefined,
): number {
  // If the same blow took the quorum, no election was possible before.
  if (lost?.canCommit === 'no') return lost.startMs;
  const unsure = { startMs: segments[0]?.startMs ?? endMs, endMs: lost?.startMs ?? endMs };
  const handsOver = downtimesOf(run).some(
    ({ member, state, recordedMs }) =>
      member === reign.member && state === 'stopped' && contains(unsure, recordedMs),
  );
  const sentMs = lastWriteSentIn(run, unsure, ({ member, returnedMs }) => {
    const isOwn = handsOver || member === reign.member;
    return returnedMs < endMs - (isOwn ? 0 : learnsWithinMs);
  });
  return sentMs ?? unsure.startMs;
}
