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
import {
  loadTable,
  passThrough,
  readTable,
  requireMapper,
  verifyTableRestored,
} from './mapper-table.ts';
import { repairedPhases } from './repair-disk.ts';

/** Reads still work. The file system stops accepting writes, so the heal checks and remounts it. */
export const diskErrors = defineFault({
  name: 'disk-errors',
  summary: "Fail every write to a member's disk with an I/O error.",
  undo: 'repaired',
  needs: 'a cluster with `disks: { …, mapper: true }` (uses SYS_ADMIN); dm-flakey in the kernel',
  traits: ['may-end-etcd', 'drops-writes'],
  on: 'member',
  parameters: { disk: diskChoice },
  create(member, { disk: use }) {
    const disk = requireDisk(member, use);
    return {
      title: `Fail writes to the ${disk.title}`,
      effect: `writes to the ${disk.title} failed`,
      prepare: (id) => prepare(id, member, disk),
    };
  },
});

/** Healthy for 0 s, then failing for an hour, repeatedly. */
const failWrites = '0 $sectors flakey $below 0 0 3600 1 error_writes';

async function prepare(id: string, member: Member, disk: MemberDisk): Promise<PreparedFault> {
  await refuseConflict(disk, 'blocks');
  const { title, target } = disk;
  const before = await requireMapper(disk);
  const verifyActive = async (): Promise<void> => {
    const table = await readTable(disk);
    if (!table.includes(' flakey '))
      throw new FaultNotVerified(`the ${title} does not fail writes: \`${table}\``);
  };
  return {
    ...repairedPhases(id, member, disk, {
      inject: loadTable(disk, failWrites),
      undo: loadTable(disk, passThrough),
    }),
    async verify() {
      await verifyActive();
      const { code, stderr } = await target.session.run(
        withTimeout(id, withMount(id, disk, testWrite('"$at"'))),
      );
      const error = writeErrors[code];
      if (error !== undefined) return [`a test write to the ${title} fails: ${error}`];
      throw new FaultNotVerified(
        `a test write to the ${title} did not fail with an I/O error: ${stderr.trim() || 'it succeeded'}`,
      );
    },
    verifyActive,
    async verifyHealed() {
      const evidence = await verifyTableRestored(disk, before);
      return [...evidence, `the file system of the ${title} was checked`];
    },
  };
}
