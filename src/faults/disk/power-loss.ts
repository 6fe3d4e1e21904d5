import { basename } from 'node:path';
import { allDisks, cloneDisks, cloneOf, isCloneable } from '../../cluster/disk-store.ts';
import { type FaultTarget, FaultNotVerified, type PreparedDamage } from '../../cluster/fault.ts';
import { type MemberDisk, disksOf, unmountKept } from '../../cluster/member-disk.ts';
import type { Member } from '../../cluster/member.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { eventually } from '../../lib/wait.ts';
import { defineFault, byHand } from '../define-fault.ts';
import { refuseStalled } from './disk-conflicts.ts';

/**
 * Freezes etcd, clones the disks at one moment, kills etcd, and puts the clones back: what had not reached the disks is
 * lost. Disks that are not cloneable are shut down instead, which keeps what is on its way to them. Their journals are
 * replayed at the next mount, as after a real power loss. The members stay down until they are started.
 */
export const powerLoss = defineFault({
  name: 'power-loss',
  summary: 'Cut the power of members: data that is not synced is lost.',
  undo: 'irreversible',
  needs: 'a cluster with `disks`, preferably `cloneable` (uses SYS_ADMIN)',
  traits: ['drops-writes'],
  on: 'members',
  parameters: {},
  create(members) {
    const disks = members.flatMap(disksOf);
    const [first] = disks;
    if (!first) throw new DrillError('power-loss got no members: name at least one.');
    return {
      title: `Cut the power of ${nameList(members)}`,
      effect: `${nameList(members)} lost power`,
      async prepare(id) {
        await refuseStalled(...members);
        return prepare(id, members, disks, first.target, await isCloneable(first));
      },
    };
  },
});

const unmountsWithinMs = 20_000;

function prepare(
  id: string,
  members: readonly Member[],
  disks: readonly MemberDisk[],
  target: FaultTarget,
  cloneable: boolean,
): PreparedDamage {
  const canary = `.drill-${id}`;
  const mountPoint = (index: number): string => `/tmp/${id}-${index}`;
  const mounts = disks.map((disk, index) => mount(disk, mountPoint(index))).join(' && ');
  const mountPoints = disks.map((_, index) => mountPoint(index)).join(' ');
  const clone = `power-loss-${id}`;
  const cut = `${mounts} && for at in ${mountPoints}; do echo 'not synced' >$at/${canary}; done && ${cloneable ? cloneDisks(clone) : `${shutDown} ${mountPoints}`}
code=$?; umount ${mountPoints}; exit $code`;
  const putBack = cloneable
    ? `${disks.map(({ device }) => putBackFrom(clone, device)).join(' && ')} && rm ${cloneOf(clone)}`
    : 'true';
  const containers = members.map(({ etcdContainer }) => etcdContainer).join(' ');
  return {
    async inject() {
      // A frozen member acknowledges nothing between the cut and its death.
      await Promise.all(members.map((member) => member.pause()));
      try {
        await target.session.must(cut);
      } finally {
        await Promise.all(members.map((member) => member.kill()));
      }
      for (const disk of disks) await unmounted(disk);
      await target.session.must(putBack);
    },
    async verify() {
      const evidence: string[] = [];
      for (const [index, disk] of disks.entries())
        evidence.push(await verifyLost(disk, mountPoint(index), canary));
      return evidence;
    },
    commands: {
      inject: [
        `docker pause ${containers}`,
        byHand(target, cut),
        `docker kill ${containers}`,
        byHand(target, putBack),
      ],
      heal: [`docker start ${containers}`],
    },
  };
}

/** The helper's own mount of the file system that etcd uses. */
const mount = ({ device }: MemberDisk, at: string): string =>
  `mkdir -p ${at} && mount -t ext4 -o noatime ${device} ${at}`;

/** EXT4_IOC_SHUTDOWN without a flush of the journal, for each mount point. */
const shutDown = `perl -e 'my $how = pack "L", 2;
for (@ARGV) { open my $root, "<", $_ or die "$_: $!\\n"; ioctl $root, 0x8004587d, $how or die "shutdown: $!\\n" }'`;

/** Replaces a disk by its clone, and forgets what the kernel remembers of it. */
const putBackFrom = (clone: string, device: string): string =>
  `set -- ${device} && set -- $1 $(losetup -n --raw -O OFFSET,SIZELIMIT $1) &&
xfs_io -c "reflink ${cloneOf(clone)} $2 $2 $3" ${allDisks} >/dev/null && blockdev --flushbufs $1`;

/** Waits until Docker has unmounted the disk of a dead member. */
async function unmounted(disk: MemberDisk): Promise<void> {
  const { title, session, device: word } = disk;
  const device = (await session.must(`${unmountKept(disk)} && echo ${word}`)).trim();
  await eventually(
    {
      subject: `the unmount of the ${title} (${device})`,
      withinMs: unmountsWithinMs,
      code: exitCode.couldNotRun,
    },
    async () => {
      const mounted = await session.run(`[ -e /sys/fs/ext4/${basename(device)} ]`);
      return mounted.code === 0 ? undefined : true;
    },
  );
}

/** Mounts a disk for the first time since the power loss, and looks for the unsynced file. */
async function verifyLost(disk: MemberDisk, at: string, canary: string): Promise<string> {
  const { title, session, device } = disk;
  const { code } = await session.run(`dumpe2fs -h ${device} 2>/dev/null | grep -q needs_recovery`);
  if (code !== 0)
    throw new FaultNotVerified(`the ${title} was unmounted cleanly, so nothing was lost`);
  const left = await session.must(
    `${mount(disk, at)} && { cat ${at}/${canary} 2>/dev/null; rm -f ${at}/${canary}; umount ${at}; }`,
  );
  if (left !== '') throw new FaultNotVerified(`the ${title} still has a file that was not synced`);
  return `the ${title} lost a file that was written right before and not synced`;
}
