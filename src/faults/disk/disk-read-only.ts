import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import {
  withMount,
  withTimeout,
  type MemberDisk,
  diskChoice,
  requireDisk,
} from '../../cluster/member-disk.ts';
import type { Member } from '../../cluster/member.ts';
import { testWrite, writeErrors } from '../../cluster/test-write.ts';
import { defineFault } from '../define-fault.ts';
import { refuseConflict } from './disk-conflicts.ts';
import { repairedPhases } from './repair-disk.ts';

/**
 * Aborts the journal of the file system, as the kernel does when it finds an error. A normal remount would
 * fail while etcd has files open. Only an unmount makes the disk writable, so the heal restarts etcd.
 */
export const diskReadOnly = defineFault({
  name: 'disk-read-only',
  summary: "Make a member's disk read-only, as the kernel does after a file system error.",
  undo: 'repaired',
  needs: 'a cluster with `disks` (uses SYS_ADMIN)',
  traits: ['may-end-etcd'],
  on: 'member',
  parameters: { disk: diskChoice },
  create(member, { disk: use }) {
    const disk = requireDisk(member, use);
    return {
      title: `Make the ${disk.title} read-only`,
      effect: `the ${disk.title} was read-only`,
      prepare: (id) => prepare(id, member, disk),
    };
  },
});

async function prepare(id: string, member: Member, disk: MemberDisk): Promise<PreparedFault> {
  await refuseConflict(disk, 'blocks');
  const { title, target, device } = disk;
  // Stays mounted during the fault: the last unmount would make the disk writable again.
  const at = `/tmp/${id}.read-only`;
  const unmount = `while grep -q ' ${at} ' /proc/mounts; do umount ${at} || exit 1; done; [ ! -e ${at} ] || rmdir ${at}`;
  const phases = repairedPhases(id, member, disk, {
    inject: `mkdir -p ${at} && mount -t ext4 -o noatime ${device} ${at} && mount -o remount,abort ${at}`,
    undo: unmount,
  });
  const verifyReadOnly = async (): Promise<string[]> => {
    const { code, stderr } = await target.session.run(withTimeout(id, testWrite(at)));
    const error = writeErrors[code];
    if (error !== undefined) return [`a test write to the ${title} fails: ${error}`];
    throw new FaultNotVerified(
      `the ${title} is not read-only: ${stderr.trim() || 'a test write succeeded'}`,
    );
  };
  return {
    ...phases,
    verify: verifyReadOnly,
    verifyActive: verifyReadOnly,
    async verifyHealed() {
      await target.session.must(withTimeout(id, withMount(id, disk, testWrite('"$at"'))));
      return [`a test write to the ${title} succeeds, and its file system was checked`];
    },
  };
}
