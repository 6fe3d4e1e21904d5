import { unmountKept, withTimeout, type MemberDisk } from '../../cluster/member-disk.ts';
import type { Member } from '../../cluster/member.ts';
import { exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { type FaultScripts, byHand, shellPhases } from '../define-fault.ts';
import { markUndo } from './disk-conflicts.ts';

/** Includes the unmount, on a slow disk. */
const checkedWithinMs = 60_000;

/** If one of these has exited, the fault of its other disk made it, and not the `kill` of another process. */
const ranBeforeFault = new WeakSet<Member>();

/**
 * The phases of a fault after which the file system must be checked: the heal stops etcd for this, so that the disk
 * is unmounted.
 */
export function repairedPhases(
  id: string,
  member: Member,
  disk: MemberDisk,
  { inject, undo }: Pick<FaultScripts, 'inject' | 'undo'>,
): ReturnType<typeof shellPhases> {
  // Another fault may hold the member at either time. If that has started it meanwhile, this disk made it exit.
  const wasHeld = ['killed', 'stopped'].includes(member.state);
  const isMeantToRun = (): boolean =>
    ['running', 'paused'].includes(member.state) ||
    (member.state === 'exited' && (wasHeld || ranBeforeFault.has(member)));
  let starts = isMeantToRun();
  if (starts) ranBeforeFault.add(member);
  const { target } = disk;
  const phases = shellPhases({ target, inject, undo: markUndo(disk, 'blocks', undo) });
  return {
    ...phases,
    async heal() {
      await phases.heal();
      starts ||= isMeantToRun();
      await repairDisk(id, member, disk, starts);
    },
    commands: { ...phases.commands, heal: repairByHand(member, disk, undo) },
  };
}

async function repairDisk(
  id: string,
  member: Member,
  disk: MemberDisk,
  start: boolean,
): Promise<void> {
  const { title, target, device } = disk;
  if (member.state !== 'stopped') await member.stop();
  // Fails while the device is mounted anywhere.
  const check = withTimeout(id, `${unmountKept(disk)}; e2fsck -p ${device} || [ $? -eq 1 ]`);
  const wait = { withinMs: checkedWithinMs, everyMs: 200, code: exitCode.notRemoved };
  await eventually(
    { subject: `the file system check of the ${title}`, ...wait },
    async () => (await target.session.run(check)).code === 0 || undefined,
  );
  if (start) await member.start();
}

/** The same for people, after the command `first`. */
const repairByHand = (
  { etcdContainer }: Member,
  { target, device }: MemberDisk,
  first: string,
): string[] => [
  `docker stop ${etcdContainer}`,
  byHand(target, `${first}; e2fsck -p ${device}`),
  `docker start ${etcdContainer}`,
];
