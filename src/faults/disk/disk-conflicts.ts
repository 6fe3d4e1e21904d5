import { DrillError } from '../../lib/errors.ts';
import { type DiskOwner, disksOf, type MemberDisk } from '../../cluster/member-disk.ts';

/**
 * Faults that need to write to heal (`writes`) conflict with faults that refuse writes (`blocks`) or leave them
 * waiting (`hangs`), and those conflict with each other.
 */
export type DiskEffect = 'writes' | 'blocks' | 'hangs';

/** Marks an undo script, so that later faults find the conflict. */
export const markUndo = ({ title }: MemberDisk, effect: DiskEffect, undo: string): string =>
  `${mark(effect, title)}\n${undo}`;

/** Throws if a conflicting fault is active on the disk. */
export const refuseConflict = (disk: MemberDisk, effect: DiskEffect): Promise<void> =>
  refuse(disk, effect === 'writes' ? ['blocks', 'hangs'] : ['writes', 'blocks', 'hangs']);

/** Throws if a disk of these members is frozen: a process that waits for it cannot end, not even by SIGKILL. */
export async function refuseStalled(...members: readonly DiskOwner[]): Promise<void> {
  const freezable = members.filter(({ disk }) => disk !== undefined && disk.path === undefined);
  await Promise.all(freezable.flatMap(disksOf).map((disk) => refuse(disk, ['hangs'])));
}

async function refuse(
  { title, target }: MemberDisk,
  conflicting: readonly DiskEffect[],
): Promise<void> {
  const marks = conflicting.map((other) => `-e '${mark(other, title)}'`).join(' ');
  const { stdout } = await target.session.run(
    `for undo in /run/drill/*/undo/*; do grep -qxF ${marks} "$undo" 2>/dev/null && head -n 1 "$undo"; done`,
  );
  const [active] = stdout.split('\n');
  if (!active) return;
  throw new DrillError(
    `The ${title} already has a fault that conflicts with this one, "${active.replace('# ', '')}": heal it first.`,
  );
}

const mark = (effect: DiskEffect, title: string): string => `# ${effect}: ${title}`;
