import { setTimeout as pause } from 'node:timers/promises';
import { dataLoss } from '../../faults/disk/data-loss.ts';
import { truncate } from '../../faults/disk/truncate.ts';
import { type Exercise, awaitedMember, replaceMember, rescueAll, restoreAll } from '../exercise.ts';

const ordersForMs = 1500;

export const noMemberStarts: Exercise = {
  title: 'Nothing starts after a power cut',
  topic: 'Data',
  level: 3,
  alert:
    'EtcdDown: no member answers since the power came back. {lost} got a new, empty disk. The backup of last night is in /backups.',
  users: 'The shop is gone, and customers have confirmations of orders from today.',
  async break({ cluster, shell }) {
    await shell.must('etcdctl snapshot save /backups/last-night.db --endpoints=m1:2379', 30_000);
    await pause(ordersForMs);
    const damaged = await cluster.leader();
    const [behind, lost] = cluster.except(damaged);
    if (!behind || !lost) throw new Error('the cluster has fewer than three members');
    await behind.kill();
    await pause(ordersForMs);
    await damaged.kill();
    await cluster.inject(dataLoss([lost]), { untilEnd: true });
    await cluster.inject(truncate(damaged, { file: 'db' }), { untilEnd: true });
    return { names: { damaged: damaged.name, behind: behind.name, lost: lost.name } };
  },
  hints: [
    awaitedMember,
    {
      when: ({ leader }) => leader !== undefined,
      say: [
        'The cluster takes orders again. Does it have all earlier ones, and three members? `check`',
        'For a member that is down, restore the same file as for the others, or remove it and add it with an empty folder.',
        'If orders are missing, only the old log of {damaged} has them. If that is gone, `restart`.',
      ],
    },
    {
      say: [
        'Which member has the newest data? The one that starts need not be it. Change nothing before you know.',
        'Every acknowledged write is in the write-ahead logs of two members. `drill rescue /members/m?/data --to /backups` only reads, and says what each one has.',
        'The database of {damaged} is damaged, but its log is the newest. {behind} went down earlier, and lacks orders.',
        'Restore the file that `drill rescue` saved for every member with `etcdutl snapshot restore`, into an empty /members/NAME/data/etcd, with `--name`, `--initial-cluster` and `--initial-advertise-peer-urls` as in its flags. Then start all three.',
      ],
    },
  ],
  explanation:
    '{behind} went down first, so the last orders were only on {damaged} and {lost}. {lost} lost its disk and {damaged} its database, but the write-ahead log of {damaged} still has every order. `drill rescue` applies that log to an older database, and changes no member. {behind} is the only member that starts, and every way that begins with it alone loses orders.',
  solutions: [
    { title: 'Rescue the data, and restore it on all members', commands: rescueAll('m1 m2 m3') },
    {
      title: 'Let {damaged} apply its log to the database of {behind}, and replace {lost}',
      commands: `
cp -r /members/{damaged}/data/etcd /backups/damaged
cp /members/{behind}/data/etcd/member/snap/db /members/{damaged}/data/etcd/member/snap/db # works only if it is not older than the last *.snap there
member start {damaged}; member start {behind}
export ETCDCTL_ENDPOINTS={damaged}:2379
until etcdctl endpoint health; do sleep 1; done
sleep 5 # etcd refuses a removal until the others have been connected for 5 s
${replaceMember('{lost}')}`,
    },
  ],
  wrongFixes: [
    {
      title: 'Restore the backup of last night',
      commands: restoreAll('/backups/last-night.db'),
      losesData: true,
    },
    {
      title: 'Restore a copy of the only intact database',
      commands: `
cp /members/{behind}/data/etcd/member/snap/db /backups/copy.db
${restoreAll('/backups/copy.db', '--skip-hash-check')}`,
      losesData: true,
    },
  ],
};
