import type { Span } from '../../facts/span.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { LogEvent, Place } from '../events.ts';
import type { Facts } from '../facts.ts';
import { errorOf, leastSilentMs, silentSince, staleMs } from '../facts/outages.ts';
import type { Finding } from '../finding.ts';
import { electionMsOf, type MemberLog, silenceAt } from '../logs.ts';
import { bursts } from '../span-index.ts';

/** What is overdue when a process wakes up is logged within this time. */
const wakingMs = 1000;
const overdueKinds = [
  'link-down',
  'late-heartbeat',
  'slow-sync',
  'stuck-request',
  'heard-election',
] as const;

/**
 * A healthy member may log nothing for hours, so silence alone shows nothing. A frozen one is silent while it had reason
 * to log, and then logs at once all that is overdue.
 */
export const frozen = (facts: Facts): Finding[] =>
  facts.members.flatMap((log) => {
    const overdue = overdueKinds.flatMap((kind): LogEvent[] => log.find(kind));
    const moments = overdue.map((event) => ({ ...event, endMs: event.startMs }));
    return bursts(moments, wakingMs).flatMap(({ parts: [first] }) => {
      const silence = silenceBefore(log, first.startMs);
      if (log.find('start', silence.startMs + 1, first.startMs + wakingMs).length > 0) return [];
      const signs = replacedUnawares(log, silence, facts) ?? lostByPeers(log, silence, facts);
      const found = signs && finding(log, silence, first, signs);
      // A starved peer also times out, on a member that is only quiet.
      return found && found.endMs - found.startMs >= electionMsOf(log) ? found : [];
    });
  });

/** Other lines may come first when it wakes up. */
function silenceBefore(log: MemberLog, atMs: number): Span {
  const wokeMs = silenceAt(log, atMs - wakingMs / 2).endMs;
  return { startMs: silenceAt(log, wokeMs).startMs, endMs: Math.min(wokeMs, atMs) };
}

interface Signs {
  /** It was frozen from then on at the latest. */
  readonly sinceMs: number;
  readonly why: string;
  readonly evidence: readonly Place[];
}

/** Its links timed out. A member that is cut off calls elections before that, and stays cut off after it. */
function lostByPeers(log: MemberLog, { startMs, endMs }: Span, facts: Facts): Signs | undefined {
  const own = facts.outagesAt(endMs, endMs + wakingMs).filter(({ member }) => member === log.id);
  const staysCut = own.some(
    (outage) => outage.startMs < endMs || outage.endMs > endMs + 2 * wakingMs,
  );
  // With a long or unknown election timeout, a cut member is silent, too, until its own links time out.
  const wouldHaveCampaigned = log.electionMs !== undefined && 2 * log.electionMs <= leastSilentMs;
  if (staysCut || endMs - startMs < leastSilentMs) return undefined;
  if (own.length === 0 && !wouldHaveCampaigned) return undefined;
  const latestMs = endMs - (wouldHaveCampaigned ? 0 : 2 * wakingMs);
  const timeouts = facts
    .outagesAt(endMs - staleMs, endMs)
    .filter((outage) => outage.peer === log.id && outage.endMs <= endMs + staleMs)
    .flatMap((outage) => errorOf(outage, 'silent') ?? [])
    .filter((error) => silentSince(error) >= startMs && error.startMs <= latestMs);
  if (timeouts.length > 0)
    return {
      sinceMs: Math.min(...timeouts.map(silentSince)),
      why: 'It logged nothing while its peers lost it, and was back as soon as it logged again',
      evidence: timeouts,
    };
  const timedOut = own.flatMap(({ errors: [first] }) =>
    first.how === 'silent' && !first.isProbe && first.startMs <= endMs + 300 ? first : [],
  );
  const isBack = log.find('link-up', endMs, endMs + 2 * wakingMs).length > 0;
  if (!wouldHaveCampaigned || timedOut.length < 2 || !isBack) return undefined;
  return {
    sinceMs: endMs - leastSilentMs,
    why: 'It logged nothing, then found all its links timed out, and was back at once',
    evidence: timedOut,
  };
}

/** It learned of an election long after it. A leader whose disk hangs logs the election while it happens. */
function replacedUnawares(log: MemberLog, silence: Span, facts: Facts): Signs | undefined {
  const { startMs, endMs } = silence;
  const [heard] = log.find('heard-election', endMs, endMs + wakingMs);
  if (!heard) return undefined;
  const why = 'It logged nothing while its peers elected another leader';
  const timeoutMs = electionMsOf(log);
  const lateMs = log.find('late-heartbeat', endMs, endMs + wakingMs)[0]?.tookMs ?? 0;
  const wasLate = lateMs >= timeoutMs && endMs - startMs >= lateMs - wakingMs;
  const election = facts
    .failoversAt(Math.max(startMs, endMs - hourMs), endMs)
    .findLast(
      ({ former, noticedMs }) =>
        former === log.id && noticedMs > startMs && noticedMs <= endMs - wakingMs,
    );
  // A leader that is only cut off steps down within two election timeouts, and logs that.
  const hadTime = (sinceMs: number): boolean =>
    log.electionMs !== undefined && endMs - sinceMs >= 3 * timeoutMs;
  if (election && (wasLate || (hadTime(election.startMs) && hasOverdueWork(log, silence))))
    return { sinceMs: election.startMs, why, evidence: election.evidence.slice(0, 1) };
  return wasLate && hadTime(endMs - lateMs)
    ? { sinceMs: endMs - lateMs, why, evidence: [heard] }
    : undefined;
}

const hourMs = 3_600_000;

/** Without that, its clock may only be ahead of the others. */
const hasOverdueWork = (log: MemberLog, { endMs }: Span): boolean =>
  log.find('link-down', endMs, endMs + wakingMs).length > 0 ||
  log
    .find('stuck-request', endMs, endMs + wakingMs)
    .some(({ tookMs }) => tookMs >= 3 * electionMsOf(log));

function finding(log: MemberLog, silence: Span, first: Place, signs: Signs): Finding {
  const { endMs } = silence;
  const timed = (['late-heartbeat', 'slow-sync'] as const).flatMap((kind) =>
    log.find(kind, endMs, endMs + wakingMs),
  );
  const measuredMs = Math.max(0, ...timed.map(({ tookMs }) => tookMs));
  const startMs = Math.max(silence.startMs, Math.min(signs.sinceMs, endMs - measuredMs));
  const isMeasured = endMs - measuredMs <= signs.sinceMs + wakingMs;
  return {
    cause: 'frozen',
    members: [log.id],
    startMs,
    endMs,
    what: `was frozen for ${isMeasured ? '' : 'at least '}${formatDuration(endMs - startMs)}`,
    why: `${signs.why}${timed.length > 0 ? '. Its warnings about a slow disk or late heartbeats are an effect' : ''}`,
    evidence: [first, ...signs.evidence],
    remedy: 'Look for a snapshot or migration of its VM, swapping, or a paused container',
  };
}
