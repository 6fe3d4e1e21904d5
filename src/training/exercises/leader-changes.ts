import type { Session } from '../../cluster/session.ts';
import { smallestDiskBytes } from '../../cluster/spec.ts';
import { diskStall } from '../../faults/disk/disk-stall.ts';
import { sleep } from '../../lib/wait.ts';
import { dataFolderOf, logFolderOf, settingOf } from '../../etcd/settings.ts';
import { type Exercise, startOver } from '../exercise.ts';
import { nextSettingsOf, seenFromShell } from '../member-files.ts';

/** Longer than an election takes. */
const stalledMs = 2500;
/** Injecting and reverting a stall prolong it. */
const marginMs = 300;
const betweenMs = 1500;

export const leaderChanges: Exercise = {
  title: 'The leader changes every few seconds',
  topic: 'Disks',
  level: 3,
  ownPauseMs: 2 * stalledMs,
  cluster: { disks: { data: smallestDiskBytes, wal: smallestDiskBytes } },
  alert:
    'EtcdHighNumberOfLeaderChanges: 14 leader changes within a minute. The storage team moved the volumes at /members/*/wal to a shared array this morning.',
  users: 'Every other order takes seconds, and some fail.',
  async break({ cluster, shell, meanwhile }) {
    meanwhile(async (signal) => {
      while (!signal.aborted) {
        const { leader } = cluster.view();
        if (leader !== null) {
          await using _ = await cluster.inject(diskStall(cluster.member(leader), { disk: 'wal' }));
          await sleep(stalledMs, signal);
        }
        await sleep(betweenMs, signal);
      }
    });
    return {
      // The disks of followers matter, too: each of them may lead next.
      causeRemains: async () => {
        const all = await Promise.all(cluster.members.map(({ name }) => timingOf(shell, name)));
        // With pre-vote, one impatient member deposes no leader. But it loses sight of it, and refuses its clients.
        return all.some(
          (leader) => leader.isSlow && all.some((each) => each !== leader && each.isImpatient),
        );
      },
    };
  },
  hints: [
    {
      say: [
        'All members run. Why would followers stop hearing from a leader that runs?',
        'A leader that waits for its disk sends no heartbeats. Which of its two disks is slow? Write to both for a while, on every member: `for i in {1..9}; do for d in /members/*/{data,wal}; do s=$(date +%s%N); dd if=/dev/zero of=$d/probe bs=4k count=1 oflag=sync status=none; echo $d $((($(date +%s%N) - s) / 1000000)) ms; done; done`',
        'The disks at /members/*/wal hang for seconds, and hold the write-ahead log. Those at /members/*/data do not.',
        'One member after another: stop it, move /members/NAME/wal/etcd to /members/NAME/data/etcd/member/wal, delete `--wal-dir` from its flags, and start it.',
      ],
    },
  ],
  explanation:
    'etcd syncs every write to its write-ahead log, and sends no heartbeats while it waits. If the disk hangs for longer than the election timeout, the followers elect another leader, whose disk hangs next. Give the log a disk that nobody else uses. A longer election timeout hides the problem: the leader stays, but writes still wait, and a dead leader is noticed later.',
  solutions: [
    {
      title: 'Move the write-ahead log to the other disk',
      commands: `
for m in m1 m2 m3; do
  member stop $m
  mv /members/$m/wal/etcd /members/$m/data/etcd/member/wal
  sed -i '/^--wal-dir=/d' /members/$m/flags
  member start $m
  until etcdctl endpoint health --endpoints=$m:2379; do sleep 1; done
done
`,
    },
    {
      title: 'Allow the disks more time, until they are fast again',
      commands: `
for m in m1 m2 m3; do
  sed -i -e 's/^--heartbeat-interval=.*/--heartbeat-interval=1000/' -e 's/^--election-timeout=.*/--election-timeout=10000/' /members/$m/flags
  member stop $m
  member start $m
done
`,
    },
  ],
  wrongFixes: [
    {
      title: 'Begin with empty data on the other disk',
      commands: `sed -i '/^--wal-dir=/d' /members/*/flags\n${startOver}`,
      losesData: true,
    },
    {
      title: 'Move the log of the leader only',
      commands: `
m=m1
member stop $m
mv /members/$m/wal/etcd /members/$m/data/etcd/member/wal
sed -i '/^--wal-dir=/d' /members/$m/flags
member start $m
`,
    },
    {
      title: 'Restart every member',
      commands: 'for m in m1 m2 m3; do member stop $m; member start $m; done',
    },
  ],
};

async function timingOf(shell: Session, name: string) {
  const settings = await nextSettingsOf(shell, name);
  // A member waits for the commits of its database, too.
  const folders = [
    await seenFromShell(shell, name, logFolderOf(settings)),
    await seenFromShell(shell, name, `${dataFolderOf(settings)}/member/snap`),
  ];
  // The last heartbeat may be one interval old, and a follower counts its timeout in whole intervals.
  const patientMs =
    Number(settingOf(settings, 'election-timeout') ?? 0) -
    2 * Number(settingOf(settings, 'heartbeat-interval') ?? 100);
  return {
    isSlow: folders.some((folder) => `${folder}/`.startsWith(`/members/${name}/wal/`)),
    isImpatient: patientMs < stalledMs + marginMs,
  };
}
