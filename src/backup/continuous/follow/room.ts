import { statfs } from 'node:fs/promises';
import { DrillError } from '../../../lib/errors.ts';
import { bytes } from '../../../lib/format.ts';
import type { Manifest } from '../../take/manifest.ts';

export interface Room {
  readonly folder: string;
  /** Removes what has expired, without a new full backup. */
  readonly makeRoom?: () => Promise<void>;
}

type Sized = Pick<Manifest, 'sizeBytes'>;

/** What a full backup must leave for the changes that arrive meanwhile. */
const spareBytes = 64 << 20;

/** Throws unless a backup like `base` fits, because a full disk would end the saving of changes, too. */
export async function requireRoom(room: Room, base: Sized): Promise<void> {
  await makeRoomIfLow(room, base);
  const free = await freeBytes(room.folder);
  if (free >= neededBytes(base)) return;
  throw new DrillError(
    `A full backup is due and needs ${bytes(neededBytes(base))}, but ${room.folder} has ${bytes(free)} free. Make room there, or keep fewer backups.`,
  );
}

export async function makeRoomIfLow({ folder, makeRoom }: Room, base: Sized): Promise<void> {
  if ((await freeBytes(folder)) < neededBytes(base)) await makeRoom?.();
}

const neededBytes = ({ sizeBytes }: Sized): number => sizeBytes + spareBytes;

async function freeBytes(folder: string): Promise<number> {
  const { bavail, bsize } = await statfs(folder);
  return bavail * bsize;
}
