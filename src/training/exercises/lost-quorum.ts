import { setTimeout as pause } from 'node:timers/promises';
import { dataLoss } from '../../faults/disk/data-loss.ts';
import { type Exercise, addMembers, awaitedMember, rescueAll, restoreAll } from '../exercise.ts';

/** After the backup. */
const ordersForMs = 2000;

export const lostQuorum: Exercise = {
  title: 'Two of three members are gone for good',
  topic: 'Quorum',
  level: 2,
  alert:
    'EtcdNoLeader: the cluster has no leader. The hosts of {lost} burned down; new ones are ready, with empty disks.',
  users: 'Nobody can order. The shop shows an error page.',
  async break({ cluster, shell }) {
    await shell.must('etcdctl snapshot save /backups/last-night.db --endpoints=m1:2379', 30_000);
    await pause(ordersForMs);
    const survivor = await cluster.leader();
    const lost = cluster.except(survivor);
    await cluster.inject(dataLoss(lost), { untilEnd: true });
    const [one, two] = lost.map(({ name }) => name);
    return {
      names: { survivor: survivor.name, one: `${one}`, two: `${two}`, lost: `${one} and ${two}` },
    };
  },
  hints: [
    awaitedMember,
    {
      when: ({ listed, running }) => listed.length === 3 && running.length === 3,
      say: ['All three members run.', '`check` says whether something is missing.'],
    },
    {
      when: ({ leader, listed }) => leader !== undefined && listed.length === 3,
      say: [
        'There is a leader, and three members are listed. Which one is down? `member`',
        'It needs no `member add`. If it is {survivor}, copy its data before you change anything: it may have orders that no backup has.',
        'If you restored the others, restore the same file for it, too. Then start it.',
      ],
    },
    {
      when: ({ leader }) => leader !== undefined,
      say: [
        'The cluster works again. How many members does it have, and how many may fail now?',
        'If it was forced, restart {survivor} without the flag first.',
        'Add {one} with `etcdctl member add`, put the `ETCD_INITIAL_CLUSTER` that it prints into `--initial-cluster` in /members/{one}/flags, with `--initial-cluster-state=existing`, and start it. Then do the same with {two}.',
      ],
    },
    {
      say: [
        'Which copies of the data exist, and which one is the newest?',
        '{survivor} has every acknowledged write, but cannot elect a leader alone. Copy its data before you change anything.',
        'Stop {survivor}, and start it with `member start {survivor} --force-new-cluster`. It then is a cluster of one member.',
      ],
    },
  ],
  explanation:
    'Two of three members are lost, so the survivor cannot win an election, and adding members needs a leader. `--force-new-cluster` makes the survivor a cluster of one member that keeps its data; then add the others one after another. Use the flag for one start only. Writes pause while the survivor restarts, and from the first `member add` until the new member runs; `--learner` and `member promote` avoid that second pause. A backup would also bring the service back, but everything written since it was taken would be lost.',
  solutions: [
    {
      title: 'Force a new cluster from {survivor}, and add the others',
      commands: `
cp -r /members/{survivor}/data/etcd /backups/survivor
member stop {survivor}
member start {survivor} --force-new-cluster
until etcdctl endpoint health --endpoints={survivor}:2379; do sleep 1; done
member stop {survivor}
member start {survivor}
${addMembers('{survivor}', '{one} {two}')}`,
    },
    {
      title: 'Rescue the data of {survivor}, and restore it on all members',
      commands: `
member stop {survivor}
${rescueAll('{survivor}')}`,
    },
  ],
  wrongFixes: [
    {
      title: 'Restore the backup of last night',
      commands: restoreAll('/backups/last-night.db'),
      losesData: true,
    },
    {
      title: 'Leave `--force-new-cluster` in the flags of {survivor}',
      commands: `
echo --force-new-cluster >>/members/{survivor}/flags
member stop {survivor}
member start {survivor}
${addMembers('{survivor}', '{one} {two}')}`,
    },
    { title: 'Start the new hosts', commands: 'member start {one}; member start {two}' },
  ],
};
