import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import { type MemberDisk, diskChoice, requireDisk } from '../../cluster/member-disk.ts';
import { defineFault, byHand, shellPhases } from '../define-fault.ts';
import { markUndo, refuseConflict } from './disk-conflicts.ts';

/**
 * Freezes the file system: every write hangs until the fault is reverted. The process keeps running and still answers
 * what needs neither its log nor its database, such as `/metrics`.
 */
export const diskStall = defineFault({
  name: 'disk-stall',
  summary: "Freeze a member's disk: every write hangs until the fault is reverted.",
  undo: 'leased',
  needs: 'a cluster with `disks` (uses SYS_ADMIN)',
  traits: ['slows', 'stalls-disk'],
  on: 'member',
  parameters: { disk: diskChoice },
  create(member, { disk: use }) {
    const disk = requireDisk(member, use);
    return {
      title: `Stall the ${disk.title}`,
      effect: `the ${disk.title} was stalled`,
      prepare: (id) => prepare(id, disk),
    };
  },
});

async function prepare(id: string, disk: MemberDisk): Promise<PreparedFault> {
  await refuseConflict(disk, 'blocks');
  const { title, device, target } = disk;
  const { session } = target;
  const at = `/tmp/${id}`;
  const mount = `mkdir -p ${at} && mount -t ext4 ${device} ${at}`;
  // "Invalid argument" means that the disk is not frozen. After any other error, the undo runs again.
  const thaw = `grep -q ' ${at} ' /proc/mounts || exit 0
said=$(fsfreeze -u ${at} 2>&1) || case $said in *[Ii]nvalid*) ;; *) echo "$said" >&2; exit 1 ;; esac
umount ${at}`;
  const phases = shellPhases({
    target,
    inject: `${mount} && fsfreeze -f ${at}`,
    undo: markUndo(disk, 'hangs', thaw),
  });
  const verifyFrozen = async (): Promise<void> => {
    // Freezing a frozen disk fails as "busy", and unlike a test write it does not hang.
    const { code, stderr } = await session.run(
      `grep -q ' ${at} ' /proc/mounts || { echo 'it was thawed' >&2; exit 0; }
fsfreeze -f ${at} && fsfreeze -u ${at}`,
    );
    if (code !== 0 && /busy/i.test(stderr)) return;
    throw new FaultNotVerified(`the ${title} is not frozen${stderr && `: ${stderr.trim()}`}`);
  };
  return {
    ...phases,
    async verify() {
      await verifyFrozen();
      return [`the ${title} is frozen: freezing it again fails as "busy"`];
    },
    verifyActive: verifyFrozen,
    async verifyHealed() {
      const { code, stderr } = await session.run(
        `${mount} || exit 0; fsfreeze -u ${at}; code=$?; umount ${at}; exit $code`,
      );
      if (code !== 0 && /invalid/i.test(stderr))
        return [`the ${title} is not frozen: thawing it fails as "invalid"`];
      throw new Error(`the ${title} was still frozen${stderr && `: ${stderr.trim()}`}`);
    },
    commands: {
      ...phases.commands,
      heal: [byHand(target, `${mount}; fsfreeze -u ${at}; umount ${at}`)],
    },
  };
}
