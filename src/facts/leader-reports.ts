import type { JournalEventOf } from '../record/journal/events.ts';
import { beforeVerdicts, eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { votersAt } from './cluster.ts';
import type { Reign } from './elections.ts';
import { lengthOf, type Span, joined, without } from './span.ts';
import type { Segment } from './timeline.ts';

type Report = JournalEventOf<'leader'>;
type View = JournalEventOf<'view'>;

/** A time in which no majority of members reported the same leader. */
export interface Leaderless extends Span {
  /** The start of the cluster, before its first leader. */
  readonly atStart: boolean;
  /** The parts in which no leader had a majority, even if every silent member had reported it. */
  readonly proven: readonly Span[];
  /** The other parts. There are none if the same leader is reported at the same term afterwards: it never lost its role. */
  readonly unseen: readonly Span[];
}

/** All times without a leader; the last one may end with the recording. */
export function timesWithoutLeader(run: RecordedRun): Leaderless[] {
  const reports = eventsOf(run, 'leader');
  return reports.flatMap((report, nth) => {
    const before = reports[nth - 1];
    if (report.leader !== null || before?.leader === null) return [];
    const after = reports.slice(nth).find(({ leader }) => leader !== null);
    const span = { startMs: report.t, endMs: after?.t ?? beforeVerdicts(run).at(-1)?.t ?? 0 };
    const proven = provenParts(run, span);
    const unseen = hasStayed(run, before, after) ? [] : without(span, proven);
    return { ...span, atStart: before === undefined, proven, unseen };
  });
}

/** The last report of a leader before `t`. */
export const leaderBefore = (run: RecordedRun, t: number): Report | undefined =>
  eventsOf(run, 'leader').findLast((report) => report.t < t && report.leader !== null);

/** The leader's own report may come after those of the others. */
const answersWithinMs = 500;

/** Since when most members reported this leader, if they did at any moment of `span`, its end included. */
export function reportedFromMs(run: RecordedRun, reign: Reign, span: Span): number | undefined {
  const reports = eventsOf(run, 'leader').filter(({ t }) => t <= span.endMs);
  const current = reports.findLastIndex(({ t }) => t <= span.startMs);
  return reports.slice(Math.max(0, current)).find(({ leader, term, t }) => {
    const since = { startMs: reign.startMs, endMs: Math.max(t, span.startMs) + answersWithinMs };
    return leader === reign.member && term === reign.term && !hadResigned(run, leader, since);
  })?.t;
}

/** drill asks members as a client does, so it cannot reach those that are cut off from clients. */
export function canAskMajority({ voters, hindrances, atWorst }: Segment): boolean {
  const unreached = hindrances.flatMap((hindrance) => hindrance.unreached);
  const asked = voters.filter((each) => !unreached.includes(each) && !atWorst.down.includes(each));
  return unreached.length === 0 || asked.length >= atWorst.quorum;
}

function hasStayed(run: RecordedRun, before: Report | undefined, after: Report | undefined) {
  if (!before?.leader || after?.leader !== before.leader || after.term !== before.term)
    return false;
  return !hadResigned(run, before.leader, { startMs: before.t, endMs: after.t });
}

/** Members that were paused report their old leader for a while, even if it has stepped down. */
function hadResigned(run: RecordedRun, leader: string, { startMs, endMs }: Span): boolean {
  const own = eventsOf(run, 'view').findLast(
    ({ t, member, reachable }) => member === leader && reachable && t <= endMs,
  );
  return own !== undefined && own.t > startMs && own.leader !== leader;
}

function provenParts(run: RecordedRun, span: Span): Span[] {
  const all = eventsOf(run, 'view');
  const views = new Map<string, View>();
  const parts: Span[] = [];
  for (const [nth, view] of all.entries()) {
    views.set(view.member, view);
    const startMs = Math.max(view.t, span.startMs);
    const part = { startMs, endMs: Math.min(all[nth + 1]?.t ?? Infinity, span.endMs) };
    if (lengthOf(part) > 0 && noneNamed(votersAt(run, startMs), views)) parts.push(part);
  }
  return joined(parts);
}

function noneNamed(voters: readonly string[], views: ReadonlyMap<string, View>): boolean {
  const heard = voters.flatMap((voter) => views.get(voter) ?? []).filter((view) => view.reachable);
  const votes = Map.groupBy(
    heard.filter(({ leader }) => leader !== null),
    ({ leader, term }) => `${term} ${leader}`,
  );
  const most = Math.max(0, ...[...votes.values()].map(({ length }) => length));
  return most + voters.length - heard.length <= voters.length / 2;
}
