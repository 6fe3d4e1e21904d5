import { lengthOf } from '../../facts/span.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { Facts } from '../facts.ts';
import { togetherMs } from '../facts/elections.ts';
import { errorOf, leastSilentMs, type Outage, silentSince, staleMs } from '../facts/outages.ts';
import type { Finding } from '../finding.ts';
import { electionMsOf, loggedBetween, logOf } from '../logs.ts';
import { bursts, spanIndex } from '../span-index.ts';

const remedy =
  'Look at the network between them: a firewall, a switch, a VPN or the network plugin';

/** It takes the logs of both ends: from one end, a cut link looks like a peer that is frozen or has lost power. */
export const cutLink = (facts: Facts): Finding[] => [...leftAlone(facts), ...timedOut(facts)];

function timedOut(facts: Facts): Finding[] {
  const cut = facts.outages.filter((outage) => isMutual(outage, facts));
  const waitsAt = spanIndex(facts.leaderless);
  return bursts(cut, staleMs).flatMap(({ endMs, parts }): Finding | [] => {
    const involved = [...new Set(parts.flatMap(({ member, peer }) => [member, peer]))];
    const common = involved.filter((id) =>
      parts.every(({ member, peer }) => id === member || id === peer),
    );
    const members = common.length > 0 ? common : involved;
    const haveRun = members.every((id) =>
      parts.some((outage) => outage.member === id && wasRunning(outage, facts)),
    );
    if (!haveRun) return [];
    const errors = parts.flatMap((outage) => errorOf(outage, 'silent') ?? []);
    // A probe may notice the cut much later than the member that it leaves without a leader.
    const alone = waitsAt(parts[0].startMs, parts[0].startMs).filter(({ log }) =>
      members.includes(log.id),
    );
    const sinceMs = [
      ...errors.map(silentSince),
      ...alone.map((wait) => wait.startMs - electionMsOf(wait.log)),
    ];
    const startMs = sinceMs.reduce((a, b) => Math.min(a, b), parts[0].startMs);
    const lasted = `for at least ${formatDuration(endMs - startMs)}`;
    return {
      cause: 'cut-link',
      members,
      startMs,
      endMs,
      what:
        members.length === 1
          ? `was cut off from its peers ${lasted}`
          : `lost links to each other ${lasted}`,
      why: 'Both ends kept running, and their connections to each other timed out',
      evidence: errors,
      remedy,
    };
  });
}

function isMutual(outage: Outage, facts: Facts): boolean {
  const { member, peer, startMs, endMs } = outage;
  return (
    errorOf(outage, 'silent') !== undefined &&
    facts
      .outagesAt(startMs - staleMs, endMs + staleMs)
      .some((back) => back.member === peer && back.peer === member && errorOf(back, 'silent'))
  );
}

/** A member that wakes up also finds its links timed out, but was silent before, and has them back at once. */
function wasRunning(outage: Outage, facts: Facts): boolean {
  const log = logOf(facts, outage.member);
  const atMs = errorOf(outage, 'silent')?.startMs ?? outage.startMs;
  const hasLogged = log !== undefined && loggedBetween(log, atMs - leastSilentMs, atMs - 1000);
  const hadNoLeader =
    log !== undefined && log.find('campaign', atMs - leastSilentMs, outage.endMs).length > 0;
  // A starved member also logs now and then, and misses a probe.
  const isSure =
    hadNoLeader || outage.errors.some(({ how, isProbe }) => how === 'silent' && !isProbe);
  return (hasLogged && isSure) || lengthOf(outage) >= (isSure ? leastSilentMs : 5 * staleMs);
}

/** This also shows a cut that is too short for a timeout: the leader heard no follower, and nothing of the election that they held meanwhile. */
function leftAlone(facts: Facts): Finding[] {
  const waitsAt = spanIndex(facts.leaderless);
  return facts.failoversAt(-Infinity, Infinity).flatMap((election): Finding | [] => {
    const log = logOf(facts, election.former);
    if (log === undefined || election.leader === undefined) return [];
    const { startMs, noticedMs } = election;
    const [steppedDown] = log.find(
      'stepped-down',
      startMs - togetherMs,
      noticedMs + 2 * electionMsOf(log),
    );
    const alone =
      steppedDown &&
      waitsAt(steppedDown.startMs, steppedDown.startMs + togetherMs).find(
        (wait) => wait.log === log,
      );
    if (!steppedDown || !alone?.ended || alone.endMs < election.endMs + togetherMs) return [];
    if (log.find('heard-election', startMs, election.endMs + togetherMs / 2).length > 0) return [];
    return {
      cause: 'cut-link',
      members: [log.id],
      startMs,
      endMs: alone.endMs,
      what: `was cut off from its peers for about ${formatDuration(alone.endMs - startMs)}`,
      why: 'It kept running, but heard neither its followers nor the election that they held',
      evidence: [steppedDown, ...election.evidence],
      remedy,
    };
  });
}
