import { bytes } from '../../lib/format.ts';
import { goSeconds } from '../../etcd/go-duration.ts';
import { defineRule, gapFor, type Problem } from '../rule.ts';
import { runningSetting, showsSettings } from '../settings.ts';
import { type Watched, watchedIn } from '../speed.ts';
import type { Activity, MemberState } from '../state.ts';

const most = { bytesPerSecond: 4 * 1024 ** 2, bytesPerAnswer: 256 * 1024, slowRequests: 5 };
/** Half of what makes a request slow. */
const slowWorkMs = 50;
const lightWorkMs = 10;
const busyCores = 0.2;

/** Reads of many keys at once keep a member from everything else. */
export const heavyRequests = defineRule({
  name: 'heavy-requests',
  summary: 'No member is slow because of large reads',
  needs: ['watch', 'activity'],
  judge(state) {
    const watched = watchedIn(state);
    // Heartbeats and writes take processor time on every member.
    const calm = watched.filter((each) => !isHeavy(each, each.sentBytes));
    const usualCores = calm.length === 0 ? 0 : Math.min(...calm.map(({ cores }) => cores));
    const problems = watched
      .filter(({ member }) => slowFromOf(member) !== 'earlier')
      .map((each) => ({ ...each, cores: each.cores - usualCores }))
      .filter((each) => isHeavy(each, readBytesOf(each)) && !mayBeStall(each) && works(each))
      .toSorted((a, b) => readBytesOf(b) - readBytesOf(a))
      .map(problemOf);
    if (problems.length > 0) return { problems };
    return {
      gaps: gapFor(
        watched.filter(isUnclear),
        'busy',
        (names) =>
          `whether reads from ${names} are too large: much is sent or computed, and etcd's count of slow requests does not settle it`,
      ),
      passed: 'no member is slow because of large reads',
    };
  },
});

function problemOf(member: Watched): Problem {
  const { name, seconds, slowRequests, streamedBytes } = member;
  const how = `about ${bytes(readBytesOf(member) / seconds)} per second, and etcd counted ${slowRequests} requests as slow`;
  const remedy = 'Read in pages (`limit`), and watch instead of reading again';
  // The share of watches assumes values of average size.
  return {
    code: 'large-reads',
    severity: 'failure',
    member: name,
    why: streamedBytes
      ? `clients take too much at once from ${name}, by large reads or by watches of large values: ${how}`
      : `clients read too much at once from ${name}: ${how}`,
    remedy: streamedBytes ? `${remedy}. If many clients watch a large key, split it` : remedy,
  };
}

/** With a raised limit, which a variable may hide, etcd counts too few requests as slow. */
function isUnclear(member: Watched): boolean {
  const ifCounted = { ...member, slowRequests: most.slowRequests };
  const from = slowFromOf(member.member);
  if (from === 'unread' && isHeavy(ifCounted, readBytesOf(member))) return true;
  return mayBeHeavy(from === 'later' ? ifCounted : member);
}

/** A flag sets from when etcd counts a request as slow. A file has it in nanoseconds. */
function slowFromOf(member: MemberState): 'earlier' | 'usual' | 'later' | 'unread' {
  const limit =
    runningSetting(member, 'warning-apply-duration') ??
    runningSetting(member, 'experimental-warning-apply-duration');
  if (limit === undefined) return showsSettings(member) ? 'usual' : 'unread';
  const ns = /^\d+$/.test(limit) ? Number(limit) : Math.round(1e9 * goSeconds(limit));
  if (ns === 0 || ns === 1e8) return 'usual';
  return ns < 1e8 ? 'earlier' : 'later';
}

/** etcd counts the bytes of reads, watches and snapshots together. */
const readBytesOf = ({ sentBytes, streamedBytes }: Activity): number => sentBytes - streamedBytes;

function isHeavy({ seconds, reads, writes, slowRequests }: Activity, sentBytes: number): boolean {
  const isLarge =
    sentBytes > most.bytesPerSecond * seconds || sentBytes > most.bytesPerAnswer * (reads + writes);
  return isLarge && reads > 0 && slowRequests >= most.slowRequests;
}

/** Any short stall makes a few of many light reads slow. A few large ones among them look the same, unless they fill the processor. */
function mayBeStall(activity: Activity): boolean {
  const { reads, slowRequests, cores, seconds } = activity;
  const isFilled = cores >= 0.5 && (1000 * cores * seconds) / slowRequests >= slowWorkMs;
  const isLight =
    readBytesOf(activity) < most.bytesPerAnswer * reads ||
    1000 * cores * seconds < lightWorkMs * reads;
  return isLight && slowRequests < (isFilled ? 0.01 : 0.05) * reads;
}

/**
 * The share of watches is an estimate, and a distant peer hides why reads are slow. A read that sorts or filters many keys
 * has a small answer, and etcd does not tell which requests used its processor.
 */
export function mayBeHeavy(activity: Activity): boolean {
  const { sentBytes, cores, reads, slowRequests } = activity;
  return isHeavy(activity, sentBytes)
    ? works(activity) || cores >= busyCores
    : reads > 0 && slowRequests >= most.slowRequests && cores >= busyCores && works(activity);
}

/** etcd also calls a read slow that only waits, for a far leader or for a disk. Large reads take processor time. */
const works = ({ cores, seconds, slowRequests, roundTripsMs }: Activity): boolean =>
  (1000 * cores * seconds) / slowRequests >= slowWorkMs ||
  (cores >= busyCores && Object.values(roundTripsMs).every((ms) => ms < 100));
