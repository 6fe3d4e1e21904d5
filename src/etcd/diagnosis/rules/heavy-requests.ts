import { bytes } from '../../../lib/format.ts';
import { judgedTogether, unwatched, watchedIn } from '../compare-members.ts';
import { goSeconds, settingOf } from '../retention.ts';
import type { Rule } from '../rule.ts';
import type { Activity, MemberState } from '../state.ts';

const most = { bytesPerSecond: 4 * 1024 ** 2, bytesPerAnswer: 256 * 1024, slowRequests: 5 };
/** Half of what makes a request slow. */
const slowWorkMs = 50;
const lightWorkMs = 10;
const busyCores = 0.2;

/** Reads of many keys at once keep a member from everything else. */
export const heavyRequests: Rule = (state) => {
  const watched = watchedIn(state);
  if (watched.length === 0) return unwatched(state);
  // Heartbeats and writes take processor time on every member.
  const calm = watched.filter(({ activity }) => !isHeavy(activity, activity.sentBytes));
  const usualCores =
    calm.length === 0 ? 0 : Math.min(...calm.map(({ activity }) => activity.cores));
  const slowFrom = new Map(state.members.map((each) => [each.name, slowFromOf(each)]));
  return judgedTogether(
    state,
    watched.filter(({ name, activity }) => {
      const slow = { ...activity, slowRequests: most.slowRequests };
      const from = slowFrom.get(name);
      // A variable may raise the limit.
      if (from === 'unread' && isHeavy(slow, readBytesOf(slow))) return false;
      return !mayBeHeavy(from === 'later' ? slow : activity);
    }),
    watched
      .filter(({ name }) => slowFrom.get(name) !== 'earlier')
      .map(({ name, activity }) => ({
        name,
        ...activity,
        cores: activity.cores - usualCores,
        readBytes: readBytesOf(activity),
      }))
      .filter(
        (each) => isHeavy(each, each.readBytes) && !mayBeStall(each, each.readBytes) && works(each),
      )
      .toSorted((a, b) => b.readBytes - a.readBytes)
      .map(({ name, readBytes, seconds, slowRequests, streamedBytes }) => {
        const how = `about ${bytes(readBytes / seconds)} per second, and etcd counted ${slowRequests} requests as slow`;
        const remedy = 'Read in pages (`limit`), and watch instead of reading again';
        // The share of watches assumes values of average size.
        return {
          severity: 'failure',
          member: name,
          why: streamedBytes
            ? `clients take too much at once from ${name}, by large reads or by watches of large values: ${how}`
            : `clients read too much at once from ${name}: ${how}`,
          remedy: streamedBytes ? `${remedy}. If many clients watch a large key, split it` : remedy,
        };
      }),
    'no member is slow because of large reads',
    'sends much or is busy, and its count of slow requests does not settle whether reads are too large',
  );
};

/** A flag sets from when etcd counts a request as slow. A file has it in nanoseconds. */
function slowFromOf(member: MemberState): 'earlier' | 'usual' | 'later' | 'unread' {
  const limit =
    settingOf(member, 'warning-apply-duration') ??
    settingOf(member, 'experimental-warning-apply-duration');
  if (limit === undefined) return member.settings ? 'usual' : 'unread';
  const ns = /^\d+$/.test(limit) ? Number(limit) : Math.round(1e9 * goSeconds(limit));
  return ns === 0 || ns === 1e8 ? 'usual' : ns < 1e8 ? 'earlier' : 'later';
}

/** etcd counts the bytes of reads, watches and snapshots together. */
const readBytesOf = ({ sentBytes, streamedBytes = 0 }: Activity): number =>
  sentBytes - streamedBytes;

function isHeavy({ seconds, reads, writes, slowRequests }: Activity, sentBytes: number): boolean {
  const isLarge =
    sentBytes > most.bytesPerSecond * seconds || sentBytes > most.bytesPerAnswer * (reads + writes);
  return isLarge && reads > 0 && slowRequests >= most.slowRequests;
}

/** Any short stall makes a few of many light reads slow. A few large ones among them look the same, unless they fill the processor. */
function mayBeStall({ reads, slowRequests, cores, seconds }: Activity, readBytes: number): boolean {
  const isFilled = cores >= 0.5 && (1000 * cores * seconds) / slowRequests >= slowWorkMs;
  const isLight =
    readBytes < most.bytesPerAnswer * reads || 1000 * cores * seconds < lightWorkMs * reads;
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
