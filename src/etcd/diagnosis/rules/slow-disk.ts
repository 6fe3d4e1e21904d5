import { nameList } from '../../../lib/listed.ts';
import { milliseconds } from '../../../lib/format.ts';
import { hangsMs, slowSyncMs } from '../activity.ts';
import {
  entriesBehind,
  judgedTogether,
  median,
  outageMs,
  outliers,
  slowMember,
  noneLeft,
  silentMsOf,
  type Watched,
  watchedIn,
} from '../compare-members.ts';
import { type Judgement, type Problem, type Rule, worseOf } from '../rule.ts';
import type { Activity, ClusterState } from '../state.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests } from './heavy-requests.ts';
import { alwaysStarved } from './starved-cpu.ts';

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

export const slowDisk: Rule = (state) => {
  const watched = watchedIn(
    state,
    defragmentation(state),
    heavyRequests(state),
    alwaysStarved(state),
  );
  if (watched.length === 0) return noneLeft(state);
  const usual = alwaysSlow(state, watched);
  const hung = hangs(state, watched);
  const worse = worseOf(usual, hung ?? usual);
  if (!('problems' in worse) || !hung || !('problems' in hung)) return worse;
  // A cause of all members explains that of each.
  const others = hung.problems.filter((one) =>
    worse.problems.every(({ member = one.member }) => member !== one.member),
  );
  return { ...worse, problems: [...worse.problems, ...others] };
};

/** A disk that hangs once is one sync among hundreds, so no percentile shows it. */
function hangs(state: ClusterState, watched: readonly Watched[]): Judgement | undefined {
  const hung = watched.flatMap(({ name, activity }) => {
    const { longestSyncMs = 0, longestCommitMs = 0 } = activity;
    // With `--wal-dir`, only commits use the data disk.
    const [disk, step, ms] =
      longestSyncMs >= hangsMs
        ? ['disk', 'sync', longestSyncMs]
        : ['data disk', 'commit', longestCommitMs];
    // Pausing the process also makes a sync look slow. Unlike a hung disk, it stops all answers.
    const stoodStill = state.members.some(
      (each) => each.name === name && silentMsOf(each) >= Math.min(outageMs, leastPaused * ms),
    );
    const why = `the ${disk} of ${name} hung: a ${step} took more than ${Math.floor(ms / 1000)} s`;
    return ms < hangsMs || stoodStill ? [] : { name, ms, why, delaysRaft: step === 'sync' };
  });
  if (hung.length === 0) return frozen(state, watched);
  const blindMs = Math.max(...state.members.map((each) => each.blindMs ?? 0));
  const problems = hung
    .filter(({ ms }) => blindMs < leastPaused * ms)
    .map(({ name, why, delaysRaft }) => slowMember(state, name, { why, remedy, delaysRaft }));
  const unseen = `whether the disk of ${nameList(hung)} hung, or its machine stood still: that of drill did for ${milliseconds(blindMs)}`;
  return problems.length > 0 ? { problems } : { unseen };
}

/** A frozen disk blocks the write before the sync, which etcd does not time. Reads wait for it. */
function frozen(state: ClusterState, watched: readonly Watched[]): Judgement | undefined {
  const shareOf = ({ activity }: Watched): number => activity.readsStalled ?? 0;
  // Other rules report a member that answers nothing at all.
  const waiting = watched.filter(
    (each) => shareOf(each) - (each.activity.stalled ?? 0) >= mostReadsStalled,
  );
  if (waiting.length === 0) return undefined;
  const problems = outliers(watched, ({ activity }) => activity.longestCommitMs ?? 0, {
    atLeast: stallsMs,
    times: 8,
  })
    .filter(({ name }) => waiting.some((each) => each.name === name))
    .map((each) =>
      slowMember(state, each.name, {
        why: `the disk of ${each.name} stalls: a commit took more than ${Math.floor(each.value / 1000)} s, and reads waited for ${percent(shareOf(each))}`,
        remedy,
      }),
    );
  if (problems.length > 0) return { problems };
  // etcd times a commit only when it ends.
  const held = waiting
    .filter(({ name }) =>
      state.members.some((each) => each.name === name && each.heldStatus && !each.unhealthy),
    )
    .map((each) =>
      slowMember(state, each.name, {
        why: `the data disk of ${each.name} seems to have hung: it did not tell its status, and reads waited for ${percent(shareOf(each))}`,
        remedy,
        delaysRaft: false,
      }),
    );
  return held.length > 0
    ? { problems: held }
    : {
        unseen: `whether a disk freezes, which etcd does not measure: reads through ${nameList(waiting)} waited for up to ${percent(Math.max(...waiting.map(shareOf)))}`,
      };
}

/** Half of the syncs tell: a member without CPU time has only some slow ones. */
function alwaysSlow(state: ClusterState, watched: readonly Watched[]): Judgement {
  // A member that is cut off writes nothing.
  const synced = watched.filter(({ activity }) => activity.syncs.count > 0);
  const writing = synced.filter(isWriting);
  if (synced.length === 0 && watched.some(({ activity }) => (activity.applied ?? 0) > 1))
    return { unseen: 'the disks, because members do not sync writes, as with `--unsafe-no-fsync`' };
  if (writing.length === 0) return { unseen: 'the disks, because clients write too little' };
  const voters = state.members.filter(({ isLearner }) => !isLearner);
  const voting = writing.filter(({ name }) => voters.some((each) => each.name === name));
  const ofMost = usualFlaw(voting);
  if (ofMost !== undefined && voting.length > voters.length / 2)
    return {
      problems: [
        {
          severity: 'failure',
          why: `the disks of most members ${ofMost}`,
          remedy: `Move etcd to dedicated fast disks${inCloud}`,
        },
      ],
    };
  // If the leader is that slow, the others have little to write.
  const syncMs = ({ activity }: Watched): number => activity.syncs.p50Ms;
  const slower = (than: readonly Watched[]) => outliers(than, syncMs, { atLeast: 20, times: 3 });
  const [fastest] = voting.toSorted((one, other) => syncMs(one) - syncMs(other));
  const slow = [
    ...slower(synced),
    // Most of the others may be just as slow.
    ...(fastest && slower(synced).length === 0
      ? voting.flatMap((each) => slower([each, fastest]))
      : []),
  ].filter(isWriting);
  const stalling = outliers(writing, longestMs, { atLeast: stallsMs, times: 3 }).filter(
    ({ name }) => slow.every((each) => each.name !== name),
  );
  const atTimes = slowAtTimes(writing, 'slowSyncing').filter(({ name }) =>
    [...slow, ...stalling].every((each) => each.name !== name),
  );
  const named = new Set([...slow, ...stalling].map(({ name }) => name));
  const intermittent = (name: string, what: string): Problem => ({
    ...slowMember(state, name, { why: `the disk of ${name} ${what}`, remedy }),
    // Most writes do not wait for a follower.
    ...(!isLeader(state, name) && ({ severity: 'warning' } as const)),
  });
  const judged = judgedTogether(
    state,
    // A sync that hangs is in no statistics yet.
    writing.filter(({ name }) => entriesBehind(state, name) === undefined),
    [
      ...slow.map(({ name, value, usual }) =>
        slowMember(state, name, {
          why: `the disk of ${name} is slow: half of its syncs take about ${milliseconds(value)} (others: ${milliseconds(usual)})`,
          remedy,
        }),
      ),
      ...stalling.map(({ name, value }) =>
        intermittent(name, `stalls: one in 100 syncs takes ${orLonger(value)}`),
      ),
      ...atTimes.map(({ name, value }) =>
        intermittent(name, `was ${slowFor(value, 'syncs', slowSyncMs)}`),
      ),
      ...slowDataDisks(state, synced).filter(({ member = '' }) => !named.has(member)),
    ],
    `half of the syncs take at most ${milliseconds(bucketEndMs(Math.max(...writing.map(({ activity }) => activity.syncs.p50Ms))))} on each disk`,
    'too few syncs, behind the leader, or slow for another reason',
  );
  const unclear = writing.filter(
    ({ activity: { slowSyncing = 0, slowCommitting = 0, commits } }) =>
      Math.max(slowSyncing, slowCommitting) >= mostSlowSyncing ||
      // Writes in bursts make too few commits to judge.
      (commits && !isEnough(commits) && commits.p50Ms >= slowMs),
  );
  return 'passed' in judged && unclear.length > 0
    ? { unseen: `why ${nameList(unclear)} synced slowly at times: the disk, or a lack of CPU time` }
    : judged;
}

/** What is wrong with the median disk, as the end of a sentence. */
function usualFlaw(voting: readonly Watched[]): string | undefined {
  const usualMs = median(voting.map(({ activity }) => activity.syncs.p50Ms));
  if (usualMs >= slowMs) return `are slow: half of their syncs take about ${milliseconds(usualMs)}`;
  const stallMs = median(voting.map(longestMs));
  if (stallMs >= stallsMs) return `stall: one in 100 syncs takes ${orLonger(stallMs)}`;
  const share = median(voting.map((each) => slowShare(each, 'slowSyncing')));
  return share >= mostSlowSyncing ? `were ${slowFor(share, 'syncs', slowSyncMs)}` : undefined;
}

/** With `--wal-dir`, only commits use the data disk. They delay the clients of that member, whether it leads or not. */
function slowDataDisks({ members }: ClusterState, synced: readonly Watched[]): Problem[] {
  const committing = synced.filter(({ activity: { commits } }) => commits && isEnough(commits));
  const commitMs = ({ activity }: Watched): number => activity.commits?.p50Ms ?? 0;
  const always = outliers(committing, commitMs, { atLeast: slowMs, times: 3 });
  const told = [...always, ...slowAtTimes(synced, 'slowSyncing')].map(({ name }) => name);
  const slow = [
    ...always.map(({ name, value, usual }) => ({
      name,
      what: `is slow: half of its commits take about ${milliseconds(value)} (others: ${milliseconds(usual)})`,
    })),
    ...slowAtTimes(committing, 'slowCommitting')
      .filter(({ name }) => !told.includes(name))
      .map(({ name, value }) => ({
        name,
        what: `was ${slowFor(value, 'commits', 2 * slowSyncMs)}`,
      })),
  ];
  const move = `Move \`--data-dir\` to a dedicated fast disk${inCloud}`;
  if (slow.length > 0)
    return slow.map(({ name, what }) => ({
      severity: members.some((each) => each.name === name && each.isLearner)
        ? 'warning'
        : 'failure',
      member: name,
      why: `the data disk of ${name} ${what}`,
      remedy: move,
      commands: [],
    }));
  const usualMs = median(committing.map(commitMs));
  const logMs = median(committing.map(({ activity }) => activity.syncs.p50Ms));
  // A commit syncs twice, and a busy host also slows the log. Large writes can explain it, so it is only a risk.
  return usualMs >= Math.max(2 * slowMs, 10 * logMs) && committing.length > members.length / 2
    ? [
        {
          severity: 'warning',
          why: `the data disks of most members seem slow: half of their commits take about ${milliseconds(usualMs)} (syncs of the log: ${milliseconds(logMs)})`,
          remedy: move,
        },
      ]
    : [];
}

const percent = (share: number): string => `${Math.round(100 * share)}% of the time`;

/** Pausing the process, or a lack of CPU time, also makes a sync look slow. */
const slowShare = ({ activity }: Watched, of: 'slowSyncing' | 'slowCommitting'): number =>
  Math.max(0, (activity[of] ?? 0) - (activity.stalled ?? 0) - (activity.late ?? 0));

/** A disk ends few syncs while it is slow, so most of them are from the rest of the time. */
const slowAtTimes = (watched: readonly Watched[], of: 'slowSyncing' | 'slowCommitting') =>
  outliers(watched, (each) => slowShare(each, of), { atLeast: mostSlowSyncing, times: 4 });

const slowFor = (share: number, steps: string, ms: number): string =>
  `slow for about ${percent(share)}: ${steps} then took ${ms} ms or longer`;

const isWriting = ({ activity }: Watched): boolean => isEnough(activity.syncs);

const isEnough = ({ count, p50Ms }: Activity['syncs']): boolean =>
  count >= leastSyncs || count * p50Ms >= leastSyncingMs;

/** What one in 100 syncs takes. Of fewer syncs, it would be the slowest one. */
const longestMs = ({ activity: { syncs } }: Watched): number =>
  syncs.count < 100 ? 0 : syncs.p99Ms;

/** etcd tells only the bucket of a sync, and each is twice as long as the one before. */
const bucketEndMs = (estimateMs: number): number =>
  2 ** Math.ceil(Math.log2(Math.max(1, estimateMs)));

const orLonger = (estimateMs: number): string =>
  `${milliseconds(bucketEndMs(estimateMs) / 2)} or longer`;

const isLeader = ({ members }: ClusterState, name: string): boolean =>
  members.some((each) => each.name === name && each.isLeader);
