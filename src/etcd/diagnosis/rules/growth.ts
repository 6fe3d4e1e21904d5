import { amount, bytes } from '../../../lib/format.ts';
import { judgedTogether, unwatched, watchedIn } from '../compare-members.ts';
import { howToRaiseQuota } from '../distribution.ts';
import { freeSpace } from '../free-space.ts';
import { judged, type Judgement, type Rule } from '../rule.ts';
import { howToCompact } from '../how-to-compact.ts';
import {
  apiServersMayBegin,
  clientsMayCompact,
  firstRoom,
  jobMayCompact,
  keptSeconds,
  mayFreeOlderHistory,
  nextCompaction,
  soonSeconds,
  tooFewRevisionsFor,
} from '../next-compaction.ts';
import { sampled } from '../read-prefixes.ts';
import { apiServersCompact, keptRevisions, mayHideRetention } from '../retention.ts';
import type { ClusterState } from '../state.ts';
import { usualGrowth } from '../usual-growth.ts';
import { compaction } from './compaction.ts';
import { quotaOf } from '../member-quota.ts';
import { estimatedBytes } from './space.ts';

const hourSeconds = 3600;
const daySeconds = 86_400;
/** Less than this may be noise: the database grows by whole pages. */
const noiseBytes = 64 * 1024;
/** Less than this may be a few large writes, so it is only a risk. */
const leastBytes = 256 * 1024;

/** When the database will be full, if it goes on growing as while drill watched. */
export const growth: Rule = (state) => {
  const { perSecond, leasesPerSecond } = usualGrowth(state);
  const ofLeases = leaseBytes * leasesPerSecond;
  const judgement = (ofLeases >= perSecond / 2 && byLeases(state, perSecond)) || byWrites(state);
  if (!('passed' in judgement)) return judgement;
  // A member that was not watched may have less room.
  return byLeases(state, ofLeases) ?? judgedTogether(state, watchedIn(state), [], judgement.passed);
};

/** Measured, with the unused parts of pages. */
const leaseBytes = 75;
/** What the deletion of a key takes until the next compaction, measured the same way. */
const deletionBytes = 125;

/** Set if leases, which no compaction removes, fill the database at this rate. They may yet expire. */
function byLeases(state: ClusterState, perSecond: number): Judgement | undefined {
  const { grownBytes, perSecond: inAll, leasesPerSecond, isBurst } = usualGrowth(state);
  if (inAll <= 0 || (grownBytes * perSecond) / inAll < noiseBytes) return undefined;
  const rooms = state.members.map(
    (each) => (quotaOf(each) ?? Infinity) - (each.inUseBytes ?? each.dbSizeBytes),
  );
  const leftSeconds = Math.min(...rooms) / perSecond;
  if (leftSeconds > soonSeconds) return undefined;
  if (isBurst && leftSeconds > hourSeconds)
    return { unseen: 'whether clients go on gaining leases this fast' };
  const why = `the database may reach its quota in about ${about(leftSeconds)}: it gains ${amount(Math.round(leasesPerSecond), 'lease')} per second, which no compaction removes`;
  const remedy =
    'Find the client that grants them. It should revoke them, reuse them, or ask for a shorter TTL';
  return { problems: [{ severity: 'warning', why, remedy }] };
}

function byWrites(state: ClusterState): Judgement {
  const { least, likely, most } = currentBytesOf(state);
  const [best, usual] = [forecast(state, least), forecast(state, likely)];
  if ('problems' in best) return best;
  if ('problems' in usual)
    return {
      problems: usual.problems.map((problem) => ({
        ...problem,
        severity: 'warning',
        why: `if the newest values take about ${bytes(likely)}, as a sample of keys suggests, ${problem.why}`,
      })),
    };
  if (!('passed' in usual) || 'passed' in forecast(state, most)) return usual;
  return {
    unseen:
      'whether the next compactions free enough of the database: that depends on the size of the newest values, which etcd does not report',
  };
}

/** The size of the newest values is known only for prefixes whose keys were all read. */
function currentBytesOf(state: ClusterState) {
  const { members, prefixes } = state;
  const whole = prefixes?.filter(({ keys }) => keys <= sampled) ?? [];
  const least = estimatedBytes({ members, prefixes: whole }) ?? 0;
  const inUse = Math.max(...members.map((each) => each.inUseBytes ?? each.dbSizeBytes));
  const most = whole.length === prefixes?.length ? least : inUse - usualGrowth(state).grownBytes;
  return { least, likely: estimatedBytes(state) ?? least, most };
}

const ifImport =
  'That is the mean of an uneven growth. If a single import caused it, do none of this, and run drill again. ';

const freedPages = {
  unseen: 'the growth of the database, because it freed pages meanwhile, as in a compaction',
};

/** No compaction frees the `currentBytes` of the newest values. */
function forecast(state: ClusterState, currentBytes: number): Judgement {
  const { members } = state;
  const { grownBytes, perSecond, newKeys, isBurst } = usualGrowth(state);
  const isReal = grownBytes >= leastBytes && !isBurst;
  const growing = members.flatMap((member) => {
    const { activity, dbSizeBytes, inUseBytes = dbSizeBytes } = member;
    const quotaBytes = quotaOf(member);
    if (activity === undefined || quotaBytes === undefined) return [];
    // A large value needs free pages in a row. If the file grows instead, the scattered ones are no room.
    const isAppending = (activity.fileGrownBytes ?? 0) >= Math.max(noiseBytes, grownBytes / 2);
    const roomBytes = quotaBytes - (isAppending ? dbSizeBytes : inUseBytes);
    const matters =
      grownBytes >= noiseBytes || (perSecond > 0 && roomBytes < perSecond * daySeconds);
    return {
      member,
      leftSeconds: matters ? roomBytes / perSecond : Infinity,
      fillsInSeconds: matters
        ? (quotaBytes - Math.min(inUseBytes, currentBytes)) / perSecond
        : Infinity,
    };
  });
  const [first] = growing.toSorted((a, b) => a.leftSeconds - b.leftSeconds);
  if (first === undefined) return unwatched(state);
  if (grownBytes <= -leastBytes) return freedPages;
  const { member, leftSeconds, fillsInSeconds } = first;
  if (
    deletionBytes * (member.activity?.lostKeys ?? 0) > grownBytes / 2 &&
    leftSeconds <= soonSeconds
  )
    return {
      unseen: 'the usual growth of the database, because clients deleted many keys meanwhile',
    };
  const mayGoOn = {
    unseen: `whether the database grows this fast for ${about(leftSeconds)}, until it is full`,
  };
  const compactions = compaction(state);
  const hasCompacted = members.some(
    ({ compactedAtMs = 0, compactedRevision = 0 }) => compactedAtMs > 0 || compactedRevision > 0,
  );
  const { atLeast, atMost } = nextCompaction(state);
  // API servers compact whatever etcd keeps.
  const comesLate = !apiServersCompact(state) && leftSeconds < (tooFewRevisionsFor(state) ?? 0);
  // One that is long past makes no more room, and the next one may come too late.
  const isRegular = hasCompacted && 'passed' in compactions && !comesLate;
  const retention = keptSeconds(state);
  // What is written now stays for that long, however soon the next one comes.
  const isKept = isRegular && fillsInSeconds < retention;
  // Long before, compactions remove what was written a retention ago, and clients may write less.
  if (isKept && leftSeconds > hourSeconds) return mayGoOn;
  const isInTime = fillsInSeconds >= retention && leftSeconds > firstRoom(state);
  const isCompacted = isInTime || (isRegular && leftSeconds >= atLeast && !isKept);
  if (isCompacted && leftSeconds < atMost)
    return {
      unseen: `whether etcd compacts within ${about(leftSeconds)}, before its database is full`,
    };
  const rate = `it grows by ${bytes(Math.max(0, Math.round(perSecond)))} per second`;
  const mayReach = `the database of ${member.name} may reach its quota in about ${about(leftSeconds)}: ${rate}`;
  const fewerKeys = `Find the client that adds them, and delete keys you no longer need, or ${howToRaiseQuota(state)}`;
  // No compaction removes new keys. But clients may delete them later, and etcd does not report their share of the bytes.
  if (isCompacted && newKeys > 0 && leftSeconds <= soonSeconds) {
    // A queue may just be a few jobs longer.
    const isNear = leftSeconds <= hourSeconds && (member.activity?.gainedKeys ?? Infinity) >= 10;
    const isMost = newKeys > 0.5 && leftSeconds <= soonSeconds * newKeys;
    if (!isReal || !(isNear || isMost))
      return {
        unseen: `whether clients go on adding keys, which may fill the database in about ${about(leftSeconds)}`,
      };
    return {
      problems: [
        {
          severity: 'warning',
          member: member.name,
          why: `${mayReach}, and ${isMost ? 'most' : 'some'} writes add keys, which no compaction removes`,
          remedy: fewerKeys,
        },
      ],
    };
  }
  if (isCompacted && leftSeconds <= soonSeconds && member.version.startsWith('3.3.'))
    return {
      unseen: `whether leases fill the database in about ${about(leftSeconds)}: etcd 3.3 does not count them`,
    };
  // The values themselves may grow.
  if (isCompacted && member.activity?.hasCompacted && leftSeconds <= daySeconds) return mayGoOn;
  const isSoon = leftSeconds <= soonSeconds && !isCompacted;
  if (isSoon && isBurst && leftSeconds > hourSeconds) return mayGoOn;
  if (isSoon && grownBytes < (leftSeconds < daySeconds ? noiseBytes : leastBytes)) return mayGoOn;
  const hasCompactor = hasCompacted && retention > 0;
  if (isSoon && (leftSeconds > hourSeconds || hasCompactor) && 'unseen' in compactions)
    return compactions;
  // What a compaction freed is missing from the growth, unless one comes in every watch.
  const { hasCompacted: hasFreed, seconds = 0 } = member.activity ?? {};
  if (!isSoon && hasFreed && !(retention > 0 && retention <= 2 * seconds)) return freedPages;
  const { isRead, clause } = outlook(state, leftSeconds, { hasCompacted, isKept });
  const { how, commands } = freeSpace(state);
  return judged(
    !isSoon
      ? []
      : [
          {
            severity: leftSeconds < daySeconds && isReal && isRead ? 'failure' : 'warning',
            member: member.name,
            why: `${mayReach}, ${clause}${newKeys > 0.5 ? '. Most writes add keys, which no compaction removes' : ''}`,
            remedy: `${isBurst ? ifImport : ''}${newKeys > 0.5 ? `${fewerKeys}. Only a compaction frees deleted keys. ` : ''}${howToCompact(state)}, and ${how}`,
            commands,
          },
        ],
    isCompacted ? `${rate} ${hasFreed ? 'across' : 'between'} compactions` : rate,
  );
}

/** What compactions will do about it, and whether drill has read all that decides this. */
function outlook(
  state: ClusterState,
  leftSeconds: number,
  { hasCompacted, isKept }: { readonly hasCompacted: boolean; readonly isKept: boolean },
) {
  const unless = 'unless it is compacted before';
  const isExpected = hasCompacted || apiServersCompact(state);
  if (mayHideRetention(state))
    return {
      isRead: false,
      clause: isExpected
        ? unless
        : 'unless a variable or a file turns on compaction, which has not run yet',
    };
  if (clientsMayCompact(state))
    return { isRead: false, clause: 'unless a client compacts it before' };
  if (apiServersMayBegin(state, leftSeconds))
    return { isRead: false, clause: 'unless API servers compact it before' };
  const retention = keptSeconds(state);
  // etcd does not know when API servers or other clients will compact.
  const isRead = !apiServersCompact(state) && (retention > 0 || keptRevisions(state) !== undefined);
  const firstSeconds = !hasCompacted && isRead ? firstRoom(state) : Infinity;
  if (isKept || firstSeconds < leftSeconds)
    return { isRead, clause: `and compactions keep everything for up to ${about(retention)}` };
  if (firstSeconds < Infinity)
    return mayFreeOlderHistory(state, leftSeconds)
      ? { isRead: false, clause: 'unless the first compaction frees enough old revisions' }
      : { isRead, clause: 'and the first compaction that makes room comes later' };
  if (jobMayCompact(state, leftSeconds) && 'problems' in compaction(state))
    return { isRead: false, clause: 'unless a job compacts it again' };
  if (!isExpected || 'problems' in compaction(state))
    return { isRead: true, clause: 'and nothing is compacted' };
  return { isRead, clause: unless };
}

function about(seconds: number): string {
  const [unit, size]: [string, number] =
    seconds < 2 * hourSeconds
      ? ['minute', 60]
      : seconds < 2 * daySeconds
        ? ['hour', hourSeconds]
        : ['day', daySeconds];
  return amount(Math.max(1, Math.round(seconds / size)), unit);
}
