import { setTimeout as pause } from 'node:timers/promises';
import { dataLoss } from '../../faults/disk/data-loss.ts';
import { type Exercise, addMembers, awaitedMember, restoreAll, startOver } from '../exercise.ts';

const dayMs = 1500;

export const allMembersLost: Exercise = {
  title: 'All members are lost, but there are backups',
  topic: 'Data',
  level: 3,
  alert:
    'EtcdDown: no member answers. Somebody deleted the volumes of all members. The backups are in /backups.',
  users: 'The shop is gone.',
  async break({ cluster, shell, nowMs }) {
    const lossAllowedSinceMs = nowMs();
    await shell.must('etcdctl snapshot save /backups/monday.db --endpoints=m1:2379', 30_000);
    await pause(dayMs);
    // A disk that returns other bytes than were written: only the checksum tells.
    await shell.must(
      `etcdctl snapshot save /backups/tuesday.db --endpoints=m1:2379 && perl -0777 -pi -e 's/tier=gold/tier=bold/g' /backups/tuesday.db`,
      30_000,
    );
    await pause(dayMs);
    await cluster.inject(dataLoss(cluster.members), { untilEnd: true });
    return { lossAllowedSinceMs };
  },
  hints: [
    awaitedMember,
    {
      when: ({ leader }) => leader !== undefined,
      say: [
        'The cluster takes orders again, and another restore of its members would lose them. Is its data right, and does it have three members? `check`',
        'If the data is right, leave the running members alone. For one that is listed but down, restore the same file, and start it. Add those that are not listed with `etcdctl member add`, one after another.',
        'If it is not: the newest backup is damaged, and /backups/monday.db is complete. Restoring it now would lose the new orders. Save them first (`etcdctl get orders/ --prefix`) and write them back afterwards, or `restart`.',
      ],
    },
    {
      say: [
        'Which backups are there, and how old are they? `ls -l /backups`',
        'Is the newest one good? `etcdutl snapshot restore` compares the checksum; `etcdutl snapshot status` does not.',
        'The newest backup is damaged. The one before is complete.',
        'Restore /backups/monday.db for every member with `etcdutl snapshot restore`, into /members/NAME/data/etcd, with `--name`, `--initial-cluster` and `--initial-advertise-peer-urls` as in its flags. Then start all three.',
      ],
    },
  ],
  explanation:
    'The newest backup has a wrong checksum: some of its bytes changed after it was taken. `--skip-hash-check` restores it all the same, and then customers have other data than they should. The backup before is good; what was written since is lost, unless you can tell which keys of the damaged one are intact. Verify backups when you take them, and rehearse the restore.',
  solutions: [
    {
      title: 'Restore the backup of monday on every member',
      commands: restoreAll('/backups/monday.db'),
    },
    {
      title: 'Restore it on m1, and add the others',
      commands: `
peer=$(sed -n 's/^--initial-advertise-peer-urls=//p' /members/m1/flags)
etcdutl snapshot restore /backups/monday.db --data-dir /members/m1/data/etcd --name m1 --initial-cluster m1=$peer --initial-advertise-peer-urls $peer
member start m1
${addMembers('m1', 'm2 m3')}`,
    },
  ],
  wrongFixes: [
    {
      title: 'Restore the newest backup without checking it',
      commands: restoreAll('/backups/tuesday.db', '--skip-hash-check'),
      losesData: true,
    },
    {
      title: 'Restore only the database, without its log',
      commands: `
etcdutl snapshot restore /backups/monday.db --data-dir /tmp/restored
for m in m1 m2 m3; do
  install -D -m 600 /tmp/restored/member/snap/db /members/$m/data/etcd/member/snap/db
  member start $m
done`,
    },
    { title: 'Start with empty disks', commands: startOver, losesData: true },
  ],
};
