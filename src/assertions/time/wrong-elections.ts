import { electionsOf, failedTransfer, type Reign, reignsOf } from '../../facts/elections.ts';
import { faultsOf, spanOf } from '../../facts/faults.ts';
import { type Hindrance, hindrancesOf } from '../../facts/hindrances.ts';
import { timesWithoutLeader } from '../../facts/leader-reports.ts';
import { overlaps, type Span } from '../../facts/span.ts';
import {
  isCertain,
  isHeld,
  jointEffect,
  keepsLeader,
  segmentAt,
  segmentsIn,
} from '../../facts/timeline.ts';
import type { Vacancy } from '../../facts/vacancies.ts';
import { formatDuration } from '../../lib/duration.ts';
import { listed } from '../../lib/listed.ts';
import { observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';
import type { Lateness } from './late.ts';
import { hasPreVote, needless } from './timeouts.ts';

/** Members that were elected while `cuts` certainly kept them from a majority. */
export function electedWithoutQuorum(run: RecordedRun, cuts: readonly Hindrance[]): Violation[] {
  return electionsOf(run).flatMap(({ member, term, t }) => {
    const segment = segmentAt(run, t);
    if (segment === undefined) return [];
    // A member that is starting may vote before drill hears that it runs.
    const held = segment.hindrances.filter(
      (each) => isCertain(each, segment) && isHeld(each, segment),
    );
    if (jointEffect(segment, held).electable.includes(member)) return [];
    const cut = held.findLast((each) => cuts.includes(each));
    if (cut?.certain === undefined) return [];
    const when = `${formatDuration(t - cut.certain.startMs)} after "${cut.title}"`;
    return { message: `${member} was elected without a quorum, ${when} (term ${term})` };
  });
}

/** Elections that replaced a leader with a majority, during one of the `cuts` or while its members returned. */
export function needlessElections(
  run: RecordedRun,
  cuts: readonly Hindrance[],
  vacancies: readonly Vacancy[],
  limitMs: number,
): Lateness {
  const violations: Violation[] = [];
  const gaps: string[] = [];
  const reigns = reignsOf(run);
  for (const [nth, next] of reigns.entries()) {
    const last = reigns[nth - 1];
    if (!last || vacancies.some(({ successor }) => successor === next)) continue;
    const cut = cutBefore(run, cuts, next.startMs, limitMs);
    if (!cut || isOrdinary(run, last, next, cut)) continue;
    const doubt = otherCause(run, last, next, limitMs);
    if (doubt) gaps.push(`${doubt} may explain why ${last.member} was replaced`);
    else violations.push(needless(run, tell(last, next, cut), next.startMs));
  }
  return { violations, gaps };
}

/** The cut that was active at `t`, or else one whose members had not yet had their chance to campaign. */
function cutBefore(run: RecordedRun, cuts: readonly Hindrance[], t: number, limitMs: number) {
  const backMs = ({ title, releasedMs, endMs }: Hindrance): number => {
    const backoff = hindrancesOf(run).find(
      (each) => each.cause === 'backoff' && each.title === title && each.startMs === releasedMs,
    );
    return (backoff?.endMs ?? endMs) + limitMs;
  };
  // A member that stops or exits during a cut prolongs the test.
  const begun = hindrancesOf(run)
    .filter(({ startMs, certain }) => certain && startMs <= t)
    .filter((hindrance) => cuts.some((cut) => overlaps(cut, hindrance)));
  return (
    begun.findLast(({ releasedMs }) => t < releasedMs) ?? begun.findLast((cut) => t <= backMs(cut))
  );
}

/** Whether a healthy etcd holds this election, too. */
function isOrdinary(run: RecordedRun, last: Reign, next: Reign, cut: Hindrance): boolean {
  const t = next.startMs;
  if (!next.isLogged || next.wasAskedFor || next.epoch !== last.epoch) return true;
  // After the final state is read, drill stops the members one by one.
  if (t > (observed(run, 'final-state')[0]?.t ?? Infinity)) return true;
  const wasUnderWay = timesWithoutLeader(run).some(
    ({ startMs, endMs }) => last.startMs < startMs && startMs < cut.startMs && t <= endMs,
  );
  const isFromBefore = last.startMs < cut.startMs;
  const wasSettled = isFromBefore || (last.reportedMs ?? Infinity) < t;
  if (wasUnderWay || !wasSettled) return true;
  // Without pre-vote, a member that returns has a higher term.
  return !hasPreVote(run) && (t >= cut.releasedMs || !isFromBefore);
}

/** What may have cost the leader its majority or its term, without being certain to. */
function otherCause(
  run: RecordedRun,
  last: Reign,
  next: Reign,
  limitMs: number,
): string | undefined {
  const failed = failedTransfer(run, next.startMs, limitMs);
  if (failed) return `The failed transfer to ${failed.member}`;
  const before = { startMs: Math.max(last.startMs, next.startMs - limitMs), endMs: next.startMs };
  const returned = hindrancesOf(run).find(
    (each) =>
      each.links.length > 0 &&
      overlaps({ ...each, startMs: each.releasedMs, endMs: each.endMs + 1 }, before),
  );
  if (returned && !hasPreVote(run))
    return `Without pre-vote, a member that returns from "${returned.title}"`;
  const slowing = slowingFaults(run, before);
  const weak = segmentsIn(run, before).findLast((segment) => {
    const slowed = slowing.flatMap(({ targets, loadsHost }) =>
      loadsHost ? segment.voters : targets,
    );
    return !keepsLeader(jointEffect(segment, [...segment.hindrances, { down: slowed, links: [] }]));
  });
  if (weak === undefined) return undefined;
  const unsure = weak.hindrances.filter((hindrance) => !isCertain(hindrance, weak));
  const causes = [...slowing, ...unsure];
  const titles = (causes.length > 0 ? causes : weak.hindrances).map(({ title }) => `"${title}"`);
  return listed([...new Set(titles)]);
}

/** Faults that cut no link may still keep their targets from answering in time. Raft counts ticks, so no clock does. */
const slowingFaults = (run: RecordedRun, span: Span) =>
  faultsOf(run)
    .filter(({ cut, traits }) => cut === undefined && !traits.has('skews-clock'))
    .filter((fault) => overlaps(spanOf(fault), span));

function tell(last: Reign, { member, term, startMs: t }: Reign, cut: Hindrance): string {
  const { title, certain, startMs, releasedMs } = cut;
  const when =
    t < releasedMs
      ? `${formatDuration(Math.max(0, t - (certain?.startMs ?? startMs)))} after "${title}"`
      : `${formatDuration(t - releasedMs)} after "${title}" was reverted`;
  return `Needless election ${when}: ${member}, term ${term}, though ${last.member} had a quorum`;
}
