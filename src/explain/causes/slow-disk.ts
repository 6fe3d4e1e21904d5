import { formatDuration } from '../../lib/duration.ts';
import { amount } from '../../lib/format.ts';
import type { LogEvent } from '../events.ts';
import type { Facts } from '../facts.ts';
import { type Election, togetherMs } from '../facts/elections.ts';
import type { Finding } from '../finding.ts';
import { loggedBetween, logOf, type MemberLog, othersOf, withWait } from '../logs.ts';
import { unknownMember } from '../read/gather-logs.ts';
import { bursts, highest } from '../span-index.ts';

const remedy =
  'Look for other programs that use the disk, such as a backup, and for an I/O limit on the volume. Give etcd a fast, dedicated disk';

/** "Likely from slow disk" is no evidence: a healthy new leader logs it, too. */
export const slowDisk = (facts: Facts): Finding[] => [
  // Syncs that name no member may be one each of several members that were frozen.
  ...facts.members.filter(({ id }) => id !== unknownMember).flatMap(slowSyncs),
  ...facts.failoversAt(-Infinity, Infinity).flatMap((election) => stalledLeader(election, facts)),
];

/** A process that is starved of CPU keeps logging, too, and now and then takes almost two seconds for a sync. */
const longSyncMs = 3000;

/** A frozen process also reports a slow sync, but only one, and logs nothing while it lasts. */
function slowSyncs(log: MemberLog): Finding[] {
  const isStall = ({ startMs, endMs }: LogEvent): boolean =>
    endMs - startMs >= longSyncMs && loggedBetween(log, startMs + 300, endMs - 500);
  return bursts(log.find('slow-sync').map(withWait), 30_000).flatMap(
    ({ startMs, endMs, parts }): Finding | [] => {
      if (parts.length < 3 && !parts.some(isStall)) return [];
      const slowest = highest(parts, ({ tookMs }) => tookMs);
      const took = formatDuration(slowest.tookMs);
      return {
        cause: 'slow-disk',
        members: [log.id],
        startMs,
        endMs,
        what: `had a slow disk for ${formatDuration(endMs - startMs)}`,
        why:
          parts.length === 1
            ? `A sync took ${took}, while its process kept running`
            : `${amount(parts.length, 'sync')} took more than a second, and the slowest ${took}`,
        evidence: [slowest, parts[0]],
        remedy,
      };
    },
  );
}

/**
 * A write that hangs is never reported. The leader then sends nothing, but still receives and logs the election. Afterwards
 * it cannot even follow, although its links are up.
 */
function stalledLeader(election: Election, facts: Facts): Finding[] {
  const log = logOf(facts, election.former);
  if (log === undefined) return [];
  const { startMs, noticedMs, endMs: electedMs } = election;
  const [heard] = log.find(
    'heard-election',
    noticedMs - togetherMs / 2,
    electedMs + togetherMs / 2,
  );
  const [follows] = log.find('leader', electedMs - togetherMs / 2, electedMs + togetherMs / 2);
  if (!heard || !follows || follows.leader === log.id) return [];
  const laterMs = follows.startMs + togetherMs;
  const waitsLater = (each: MemberLog) => each.find('waiting-read', laterMs, laterMs + togetherMs);
  const [waiting] = waitsLater(log);
  const others = othersOf(facts, log.id);
  if (!waiting || others.length === 0 || others.some((other) => waitsLater(other).length > 0))
    return [];
  const { endMs } = waiting;
  // On a bad network, its own timers would run out, and it would call an election.
  if (log.find('campaign', startMs, endMs).length > 0) return [];
  if (facts.outagesAt(startMs, endMs).some(({ member, peer }) => [member, peer].includes(log.id)))
    return [];
  return [
    {
      cause: 'slow-disk',
      members: [log.id],
      startMs,
      endMs,
      what: `had a stalled disk for about ${formatDuration(endMs - startMs)}`,
      why: 'It sent no heartbeats and confirmed no reads, although its process ran and its links were up',
      evidence: [heard, waiting, ...election.evidence],
      remedy,
    },
  ];
}
