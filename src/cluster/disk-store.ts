import { DrillError } from '../lib/errors.ts';
import type { DiskTarget, DiskUse } from './member-disk.ts';

/** The folder in the helper with one file that contains all cloneable disks of the run. */
export const diskStore = '/tmp/store';

/** A shell pattern for that file. One clone of it takes all disks at one moment. */
export const allDisks = `${diskStore}/drill-*-disks.img`;

/** More than a disk can have; the file is sparse. */
const partBytes = 2 ** 36;

/** Where a disk begins in the file, in bytes. */
export const partOf = (member: string, use: DiskUse): number =>
  partBytes * (2 * Number(member.slice(1)) + (use === 'wal' ? 1 : 0));

export const isCloneable = async ({ session }: Pick<DiskTarget, 'session'>): Promise<boolean> =>
  (await session.run(`mountpoint -q ${diskStore}`)).code === 0;

/** Throws if the disks cannot be cloned. */
export async function requireCloneable(disk: Pick<DiskTarget, 'session'>): Promise<void> {
  if (await isCloneable(disk)) return;
  throw new DrillError(
    'The disks of this cluster cannot be cloned, which power cuts and `pool-full` need. Run `drill doctor` to see whether the Docker host has XFS. In a scenario file, `disks` also needs `cloneable: true`.',
  );
}

/** Shell command that clones all disks, as they would be after a power cut at this moment. */
export const cloneDisks = (name: string): string =>
  `cp --reflink=always ${allDisks} ${cloneOf(name)}`;

export const cloneOf = (name: string): string => `${diskStore}/${name}.img`;
