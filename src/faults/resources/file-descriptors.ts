import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { DrillError } from '../../lib/errors.ts';
import { integer } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { refuseStalled } from '../disk/disk-conflicts.ts';
import { readProcess } from '../process/etcd-process.ts';
import { recreateCommand } from '../process/recreate-command.ts';
import { requireRunning } from '../process/require-running.ts';
import { verifyRecovered, verifyUnlessCrashed } from '../process/restart-recovery.ts';

/** Restarts a member with few file descriptors: further clients wait until a connection is closed. */
export const fileDescriptors = defineFault({
  name: 'file-descriptors',
  summary: 'Restart a member with a lower limit of open files.',
  undo: 'repaired',
  traits: ['slows'],
  on: 'member',
  parameters: {
    most: integer({ min: 151, max: 65_536 }, 160, 'open files; etcd reserves 150 for itself'),
  },
  create: (member, { most }) => ({
    title: `Restart ${member.name} with at most ${most} open files`,
    effect: `${member.name} was limited to ${most} open files`,
    prepare: () => prepare(member, most),
  }),
});

/** The revert restarts a member without any limit, which would end an earlier one, too. */
const limited = new WeakSet<Member>();

async function prepare(member: Member, most: number): Promise<PreparedFault> {
  const { name, etcdContainer } = member;
  requireRunning(member);
  await refuseStalled(member);
  if (limited.has(member))
    throw new DrillError(`${name} already has a limit of open files: heal it first.`);
  const before = await readLimit(member);
  const verifyActive = async (): Promise<void> => {
    const now = await readLimit(member);
    // Its container keeps the limit for the next start.
    if (now !== 'none' && now !== String(most))
      throw new FaultNotVerified(`${name} may open ${now} files instead of ${most}`);
  };
  return {
    undoScripts: new Map(),
    async inject() {
      limited.add(member);
      await member.restart({ openFiles: most });
    },
    async verify() {
      const evidence = await verifyRecovered([member]).catch((error: Error) => {
        throw new FaultNotVerified(error.message);
      });
      await verifyActive();
      return [...evidence, `${name} may open ${most} files (before: ${before})`];
    },
    verifyActive,
    async heal() {
      limited.delete(member);
      await member.restart();
    },
    async verifyHealed() {
      const evidence = await verifyUnlessCrashed([member]);
      const now = await readLimit(member);
      // Another drill may have lowered the limit before.
      if (Number(now) >= Number(before))
        return [...evidence, `${name} may open ${now} files${now === before ? ', as before' : ''}`];
      throw new Error(`${name} may open ${now} files, but ${before} before`);
    },
    commands: {
      inject: [recreateCommand(etcdContainer, { options: `--ulimit nofile=${most}:${most}` })],
      heal: [recreateCommand(etcdContainer)],
    },
  };
}

/** The kernel's limit, or `none` if there is no process. */
async function readLimit(member: Member): Promise<string> {
  const { pid } = await readProcess(member);
  if (pid === undefined) return 'none';
  const limits = await member.session.must(`cat /proc/${pid}/limits`);
  return /^Max open files\s+(\S+)/m.exec(limits)?.[1] ?? 'none';
}
