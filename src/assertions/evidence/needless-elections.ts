import { electionsOf, failedTransfer, wasAskedFor } from '../../facts/elections.ts';
import { faultsOf } from '../../facts/faults.ts';
import { stoppingSince } from '../../facts/stops.ts';
import { formatDuration } from '../../lib/duration.ts';
import { epochAt } from '../../record/history/epoch.ts';
import type { Cut, JournalEventOf } from '../../record/journal/events.ts';
import { observed, eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';
import { effectAt, votersAt } from '../../facts/cluster.ts';
import type { CutWindow } from './cut-windows.ts';
import { hasPreVote, needless } from './election-bound.ts';
import { backoffEndMs } from './lossy.ts';

/** A leader that kept a majority during a cut, with its term. */
export interface Reign {
  readonly leader: string;
  readonly term: number;
  readonly sinceMs: number;
}

/**
 * The first election that replaced a leader with a quorum, during the cut or while the isolated members
 * return. With pre-vote these members cannot raise the term, so the leader must stay; without it such an
 * election is normal, and none is reported. Nor is one if most members had not yet reported the leader, or
 * if a member that the leader needs, or another fault, changed meanwhile.
 */
export function needlessElections(
  run: RecordedRun,
  cut: CutWindow,
  { leader, term, sinceMs }: Reign,
  boundMs: number,
): Violation[] {
  const next = successor(run, cut, { leader, term, sinceMs }, boundMs);
  if (next === undefined || !hasPreVote(run)) return [];
  if (wasAskedFor(run, next))
    return needlessElections(
      run,
      cut,
      { leader: next.member, term: next.term, sinceMs: next.t },
      boundMs,
    );
  const settled = eventsOf(run, 'leader').some(
    (seen) => seen.leader === leader && seen.term === term && seen.t < next.t,
  );
  const isExplained =
    !votersAt(run, next.t).includes(leader) ||
    disturbed(run, cut, leader, sinceMs, next.t) ||
    hindrances(run, cut, next.t, boundMs).length > 0;
  if (!settled || isExplained) return [];
  const when =
    next.t < cut.endsMs || cut.continues
      ? `under "${cut.title}"`
      : `${formatDuration(Math.max(0, next.t - cut.endsMs))} after "${cut.title}" was reverted`;
  const message = `Needless election ${when}: ${next.member}, term ${next.term}, though ${leader} had a quorum`;
  return [needless(run, message, next.t)];
}

/** The election that ended a reign, during the cut or while the isolated members return. */
export function successor(
  run: RecordedRun,
  cut: CutWindow,
  { term, sinceMs }: Reign,
  boundMs: number,
): JournalEventOf<'elected'> | undefined {
  const epoch = epochAt(run.history.epochStarts ?? [], sinceMs);
  // A new cluster restarts its terms.
  const next = electionsOf(run).find(
    (elected) => elected.term > term && epochAt(run.history.epochStarts ?? [], elected.t) === epoch,
  );
  const untilMs = Math.min(backBy(cut, boundMs), endOfTimeline(run));
  return next && next.t >= sinceMs && next.t <= untilMs ? next : undefined;
}

/** The time by which the isolated members have had a chance to campaign, including TCP's backoff. */
function backBy(
  {
    injectedMs,
    revertedMs,
    naturalRevert,
  }: Pick<CutWindow, 'injectedMs' | 'revertedMs' | 'naturalRevert'>,
  boundMs: number,
): number {
  if (revertedMs === Infinity) return revertedMs;
  return revertedMs + boundMs + (naturalRevert ? revertedMs - injectedMs : 0);
}

/** Raft counts ticks, so no wall clock explains an election. */
const hindering = (run: RecordedRun) => faultsOf(run).filter(({ cause }) => cause !== 'clock-skew');

/** The final state is read at the end of the drill, before its members are stopped one by one. */
const endOfTimeline = (run: RecordedRun): number => observed(run, 'final-state')[0]?.t ?? Infinity;

/**
 * Faults that cut no link, such as a hanging disk, if the leader has no quorum at `t` without their targets. An election
 * may follow their end by `boundMs`. Also earlier ones whose links may still have waited for TCP's backoff,
 * a transfer that its target did not win, and without pre-vote a cut whose members have just returned.
 */
export function hindrances(
  run: RecordedRun,
  window: CutWindow,
  t: number,
  boundMs: number,
): string[] {
  const { cut, effect, injectingMs } = window;
  const failed = failedTransfer(run, t, boundMs);
  if (failed)
    return [`The failed transfer to ${failed.member} may explain why ${cut.leader} was replaced`];
  const returned = faultsOf(run).find((fault) => {
    const { links = [], scope } = fault.cut ?? fault.flaps ?? {};
    const fromMs = fault.flaps ? fault.injectingMs : fault.endsMs;
    return links.length > 0 && scope !== 'client' && fromMs <= t && t <= backBy(fault, boundMs);
  });
  if (returned && !hasPreVote(run))
    return [
      `Without pre-vote, a member that returns from "${returned.title}" may explain why ${cut.leader} was replaced`,
    ];
  const earlier = faultsOf(run).filter(
    (fault) =>
      fault.naturalRevert && fault.overMs <= injectingMs && injectingMs < backoffEndMs(fault),
  );
  const links = [cut, ...earlier.flatMap((fault) => fault.cut ?? fault.flaps ?? fault.lossy ?? [])]
    .filter(({ scope }) => scope !== 'client')
    .flatMap((each) => each.links);
  const active = hindering(run).filter(
    (fault) =>
      fault.cut === undefined &&
      fault.injectingMs <= t &&
      injectingMs < fault.overMs &&
      t <= fault.overMs + boundMs,
  );
  const down = [...effect.down, ...active.flatMap(({ targets }) => targets)];
  if (effectAt(run, t, { ...cut, scope: 'peer', links, down }).leadership.kind === 'kept')
    return [];
  return [...earlier, ...active].map(
    ({ title }) => `"${title}" may explain why ${cut.leader} was replaced`,
  );
}

/** Whether another fault, or members that stopped or started, may have cost the leader its quorum. */
function disturbed(
  run: RecordedRun,
  { id: ids, cut, effect }: CutWindow,
  leader: string,
  fromMs: number,
  toMs: number,
): boolean {
  const changed = eventsOf(run, 'member.state')
    .filter((change) => change.t >= fromMs && stoppingSince(run, change) <= toMs)
    .flatMap(({ member }) => (member === leader || !effect.down.includes(member) ? member : []));
  const others = hindering(run).filter(
    (fault) =>
      !ids.split('+').includes(fault.id) && fault.injectingMs <= toMs && fault.revertedMs > fromMs,
  );
  if (others.some((fault) => fault.cut !== undefined || fault.loadsHost)) return true;
  const hindered = [...changed, ...others.flatMap(({ targets }) => targets)];
  const without: Cut = { ...cut, scope: 'peer', leader, down: [...effect.down, ...hindered] };
  return hindered.length > 0 && effectAt(run, fromMs, without).leadership.kind !== 'kept';
}
