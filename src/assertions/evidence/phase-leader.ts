import { electionsOf, wasAskedFor } from '../../facts/elections.ts';
import type { Cut } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { effectAt } from '../../facts/cluster.ts';
import type { Change, CutWindow } from './cut-windows.ts';
import { electionBound } from './election-bound.ts';
import { timesWithoutLeader } from './leader-view.ts';

/** A member counts for the majority again once it has a leader or, if there is none, after this time. */
export const rejoinsWithinMs = 5000;

/** How long the effects of a lost leader may last. */
export const settlesWithinMs = (run: RecordedRun): number =>
  Math.max(rejoinsWithinMs, electionBound(run) ?? 0);

export type Led = Pick<Cut, 'leader' | 'term'>;

/**
 * The leader at `t`. None if the previous phase required an election that had not happened: then the old leader may
 * return or be replaced.
 */
export function leaderAfter(run: RecordedRun, t: number, previous: CutWindow | undefined): Led {
  const seen = eventsOf(run, 'leader').findLast((event) => event.t <= t);
  const { leader, term } = seen ?? { leader: null, term: 0 };
  const elected = electionsOf(run).findLast((event) => event.t <= t);
  // Members that are cut off from drill may have a leader that most others do not report.
  const isHidden = leader === null && elected?.term === term && !isLeaderless(run, t);
  const led: Led =
    elected !== undefined && (elected.term > term || isHidden)
      ? { leader: elected.member, term: elected.term }
      : { leader, term };
  const unsettled =
    previous !== undefined &&
    previous.effect.leadership.kind !== 'kept' &&
    led.term <= previous.cut.term &&
    !ledAgain(run, previous, led);
  return unsettled ? { ...led, leader: null } : led;
}

/**
 * The leader of `cut`, if the faults that were in effect from `sinceMs` on took its quorum, and `change` outlasted the
 * election, as a revert does that waits for a leader.
 */
export function deposedBy(
  run: RecordedRun,
  { fromMs, doneMs }: Change,
  cut: Cut,
  sinceMs: number,
): Led | undefined {
  const [elected, another] = electionsOf(run).filter(({ t }) => fromMs <= t && t <= doneMs);
  if (cut.leader === null || !elected || another || wasAskedFor(run, elected)) return undefined;
  return sinceMs < elected.t && mustMove(run, doneMs, cut)
    ? { leader: cut.leader, term: cut.term }
    : undefined;
}

/** An election stays due until it happens, or until the old leader has a quorum again. */
export function stillDue(
  run: RecordedRun,
  t: number,
  cut: Cut,
  previous: CutWindow | undefined,
): CutWindow['due'] {
  if (
    cut.leader !== null ||
    previous?.effect.leadership.kind !== 'moves' ||
    cut.term > previous.cut.term
  )
    return undefined;
  const { leader, sinceMs } = previous.due ?? {
    leader: previous.cut.leader,
    sinceMs: previous.injectedMs,
  };
  return leader !== null && mustMove(run, t, { ...cut, leader }) ? { leader, sinceMs } : undefined;
}

const mustMove = (run: RecordedRun, t: number, cut: Cut): boolean =>
  effectAt(run, t, cut).leadership.kind === 'moves';

/** Whether most members reported the leader at the end of a phase. When it begins, reports may be out of date. */
function ledAgain(run: RecordedRun, { injectedMs, endsMs }: CutWindow, led: Led): boolean {
  const last = eventsOf(run, 'leader').findLast(({ t }) => t < endsMs);
  if (last === undefined || last.leader !== led.leader || last.term !== led.term) return false;
  return last.t >= injectedMs || endsMs - injectedMs > settlesWithinMs(run);
}

const isLeaderless = (run: RecordedRun, t: number): boolean =>
  timesWithoutLeader(run).some(({ stretches }) =>
    stretches.some(({ fromMs, toMs, proven }) => proven && fromMs <= t && t < toMs),
  );
