import { milliseconds } from '../../lib/format.ts';
import { hangsMs, slowSyncMs } from '../activity.ts';
import { median } from '../median.ts';
import { isLeader, isVoter } from '../members.ts';
import { outageMs, silentMsOf } from '../outages.ts';
import { defineRule, type Gap, gapFor, type Problem } from '../rule.ts';
import {
  entriesBehind,
  explained,
  onePerMember,
  outliers,
  percent,
  slowForClients,
  slowMember,
  type Watched,
  watchedIn,
} from '../speed.ts';
import type { Activity, ClusterState } from '../state.ts';
import { slowProcesses } from './starved-cpu.ts';

const leastSyncs = 20;
/** The slowest disks end only a few syncs in all that time. */
const leastSyncingMs = 10_000;
/** Every write waits for the disks of a majority. */
const slowMs = 100;
/** By then, other members call an election. */
const stallsMs = 1000;
/** Share of a long sync that a pause must cover to explain it. */
const leastPaused = 0.75;
/** Share of the time; more than one election takes. */
export const mostReadsStalled = 0.1;
/** Share of the time. */
const mostSlowSyncing = 0.25;
/** Small disks there are fast only for a while. */
const inCloud = ' (in a cloud, with guaranteed IOPS)';
const remedy = `Move etcd to a dedicated fast disk${inCloud}`;
const moveData = `Move \`--data-dir\` to a dedicated fast disk${inCloud}`;

type Sign = (state: ClusterState, watched: readonly Watched[]) => Problem[];

/** Each member is named for the first sign that it shows. */
export const slowDisk = defineRule({
  name: 'slow-disk',
  summary: 'Every disk syncs quickly',
  needs: ['watch', 'activity'],
  judge(state) {
    const causes = slowProcesses(state);
    const watched = watchedIn(state, causes);
    const signs = [mostAreSlow, alwaysSlow, slowAtTimes, slowDataDisks, hung, frozen];
    const problems = onePerMember(signs.flatMap((sign) => sign(state, watched)));
    if (problems.length > 0) return { problems };
    return {
      gaps: [...explained(causes), ...doubts(state, watched)],
      passed: `half of the syncs take at most ${milliseconds(bucketEndMs(Math.max(...watched.map(syncMs))))} on each disk`,
    };
  },
});

const mostAreSlow: Sign = (state, watched) => {
  const voting = watched.filter((each) => isWriting(each) && isVoter(each.member));
  const flaw = usualFlaw(voting);
  if (flaw === undefined || voting.length <= state.members.filter(isVoter).length / 2) return [];
  const why = `the disks of most members ${flaw}`;
  const forAll = `Move etcd to dedicated fast disks${inCloud}`;
  return [{ code: 'most-disks', severity: 'failure', why, remedy: forAll }];
};

/** What is wrong with the median disk, as the end of a sentence. */
function usualFlaw(voting: readonly Watched[]): string | undefined {
  const usualMs = median(voting.map(syncMs));
  if (usualMs >= slowMs) return `are slow: half of their syncs take about ${milliseconds(usualMs)}`;
  const stallMs = median(voting.map(rareSyncMs));
  if (stallMs >= stallsMs) return `stall: one in 100 syncs takes ${orLonger(stallMs)}`;
  const share = median(voting.map((each) => slowShare(each, 'slowSyncing')));
  return share >= mostSlowSyncing ? `were ${slowFor(share, 'syncs', slowSyncMs)}` : undefined;
}

/** Half of the syncs tell: a member without CPU time has only some slow ones. */
const alwaysSlow: Sign = (state, watched) => {
  // If the leader is that slow, the others have little to write. A member that is cut off writes nothing.
  const synced = watched.filter(({ syncs }) => syncs.count > 0);
  const slower = (among: readonly Watched[]) => outliers(among, syncMs, { atLeast: 20, times: 3 });
  const voting = synced.filter((each) => isWriting(each) && isVoter(each.member));
  const [fastest] = voting.toSorted((one, other) => syncMs(one) - syncMs(other));
  const slow = slower(synced);
  // Most of the others may be just as slow.
  if (slow.length === 0 && fastest) slow.push(...voting.flatMap((each) => slower([each, fastest])));
  return slow.filter(isWriting).map((each) =>
    slowMember(state, each, {
      code: 'slow-syncs',
      why: `the disk of ${each.name} is slow: half of its syncs take about ${milliseconds(each.value)} (others: ${milliseconds(each.usual)})`,
      remedy,
    }),
  );
};

const slowAtTimes: Sign = (state, watched) => {
  const writing = watched.filter(isWriting);
  const problemOf = (each: Watched, what: string): Problem => ({
    ...slowMember(state, each, {
      code: 'slow-at-times',
      why: `the disk of ${each.name} ${what}`,
      remedy,
    }),
    // Most writes do not wait for a follower.
    ...(!isLeader(each.member) && ({ severity: 'warning' } as const)),
  });
  return [
    ...outliers(writing, rareSyncMs, { atLeast: stallsMs, times: 3 }).map((each) =>
      problemOf(each, `stalls: one in 100 syncs takes ${orLonger(each.value)}`),
    ),
    ...oftenSlow(writing, 'slowSyncing').map((each) =>
      problemOf(each, `was ${slowFor(each.value, 'syncs', slowSyncMs)}`),
    ),
  ];
};

/** With `--wal-dir`, only commits use the data disk. They delay the clients of that member, whether it leads or not. */
const slowDataDisks: Sign = (state, watched) => {
  const committing = watched.filter(({ syncs, commits }) => syncs.count > 0 && isEnough(commits));
  const problemOf = (each: Watched, what: string): Problem =>
    slowForClients(each, {
      code: 'slow-commits',
      why: `the data disk of ${each.name} ${what}`,
      remedy: moveData,
    });
  const ofLog = slowAtTimes(state, watched).map(({ member }) => member);
  const slow = [
    ...outliers(committing, commitMs, { atLeast: slowMs, times: 3 }).map((each) =>
      problemOf(
        each,
        `is slow: half of its commits take about ${milliseconds(each.value)} (others: ${milliseconds(each.usual)})`,
      ),
    ),
    ...oftenSlow(committing, 'slowCommitting')
      .filter(({ name }) => !ofLog.includes(name))
      .map((each) => problemOf(each, `was ${slowFor(each.value, 'commits', 2 * slowSyncMs)}`)),
  ];
  if (slow.length > 0) return slow;
  const [usualMs, logMs] = [median(committing.map(commitMs)), median(committing.map(syncMs))];
  // A commit syncs twice, and a busy host also slows the log. Large writes can explain it, so it is only a risk.
  if (usualMs < Math.max(2 * slowMs, 10 * logMs) || committing.length <= state.members.length / 2)
    return [];
  const why = `the data disks of most members seem slow: half of their commits take about ${milliseconds(usualMs)} (syncs of the log: ${milliseconds(logMs)})`;
  return [{ code: 'most-data-disks', severity: 'warning', why, remedy: moveData }];
};

/** A disk that hangs once is one sync among hundreds, so no percentile shows it. */
const hung: Sign = (state, watched) =>
  watched.flatMap((each) => {
    const isOfLog = each.longestSyncMs >= hangsMs;
    const ms = isOfLog ? each.longestSyncMs : each.longestCommitMs;
    // A pause of the process or of a shared machine also makes a sync look slow. Unlike a hung disk, it stops all answers.
    const wasPaused =
      silentMsOf(each.member) >= Math.min(outageMs, leastPaused * ms) ||
      (state.watch.value?.blindMs ?? 0) >= leastPaused * ms;
    if (ms < hangsMs || wasPaused) return [];
    const [disk, step] = isOfLog ? ['disk', 'sync'] : ['data disk', 'commit'];
    const why = `the ${disk} of ${each.name} hung: a ${step} took more than ${Math.floor(ms / 1000)} s`;
    const cause = { code: 'hung', why, remedy };
    return isOfLog ? slowMember(state, each, cause) : slowForClients(each, cause);
  });

/** A frozen disk blocks the write before the sync, which etcd does not time. Reads wait for it. */
const frozen: Sign = (state, watched) =>
  outliers(watched, ({ longestCommitMs }) => longestCommitMs, { atLeast: stallsMs, times: 8 })
    .filter(keepsReadsWaiting)
    .map((each) =>
      slowMember(state, each, {
        code: 'frozen',
        why: `the disk of ${each.name} stalls: a commit took more than ${Math.floor(each.value / 1000)} s, and reads waited for ${percent(each.readsStalled)} of the time`,
        remedy,
      }),
    );

/** Other rules report a member that answers nothing at all. */
const keepsReadsWaiting = ({ readsStalled, stalled }: Watched): boolean =>
  readsStalled - stalled >= mostReadsStalled;

function doubts(state: ClusterState, watched: readonly Watched[]): Gap[] {
  // A sync that hangs is in no statistics yet.
  const idle = watched.filter((each) => !isWriting(each) || entriesBehind(state, each.member));
  const unclear = watched.filter(
    (each) =>
      Math.max(each.slowSyncing, each.slowCommitting) >= mostSlowSyncing ||
      Math.max(each.longestSyncMs, each.longestCommitMs) >= hangsMs ||
      // Writes in bursts make too few commits to judge.
      (!isEnough(each.commits) && commitMs(each) >= slowMs),
  );
  return [
    ...gapFor(idle, 'few-syncs', (names) => `the disk of ${names}, with too few syncs to judge`),
    ...gapFor(
      unclear,
      'slow-syncs',
      (names) => `why ${names} synced slowly at times: the disk, a pause, or a lack of CPU time`,
    ),
    ...gapFor(
      watched.filter(keepsReadsWaiting),
      'waiting-reads',
      (names) =>
        `whether a disk freezes, which etcd does not measure: reads through ${names} waited for seconds`,
    ),
  ];
}

const syncMs = ({ syncs }: Watched): number => syncs.p50Ms;
const commitMs = ({ commits }: Watched): number => commits.p50Ms;

/** What one in 100 syncs takes. Of fewer syncs, it would be the slowest one. */
const rareSyncMs = ({ syncs }: Watched): number => (syncs.count < 100 ? 0 : syncs.p99Ms);

/** Pausing the process, or a lack of CPU time, also makes a sync look slow. */
const slowShare = (member: Watched, of: 'slowSyncing' | 'slowCommitting'): number =>
  Math.max(0, member[of] - member.stalled - member.late);

/** A disk ends few syncs while it is slow, so most of them are from the rest of the time. */
const oftenSlow = (watched: readonly Watched[], of: 'slowSyncing' | 'slowCommitting') =>
  outliers(watched, (each) => slowShare(each, of), { atLeast: mostSlowSyncing, times: 4 });

const slowFor = (share: number, steps: string, ms: number): string =>
  `slow for about ${percent(share)} of the time: ${steps} then took ${ms} ms or longer`;

const isWriting = ({ syncs }: Watched): boolean => isEnough(syncs);

const isEnough = ({ count, p50Ms }: Activity['syncs']): boolean =>
  count >= leastSyncs || count * p50Ms >= leastSyncingMs;

/** etcd tells only the bucket of a sync, and each is twice as long as the one before. */
const bucketEndMs = (estimateMs: number): number =>
  2 ** Math.ceil(Math.log2(Math.max(1, estimateMs)));

const orLonger = (estimateMs: number): string =>
  `${milliseconds(bucketEndMs(estimateMs) / 2)} or longer`;
