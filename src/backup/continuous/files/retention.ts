import { type KeptBackup, takenMs } from '../../take/backup-folder.ts';
import type { Base, Chain, LinkedFile } from './chains.ts';

export interface DatedChain extends Chain {
  /** When its last block was written. */
  readonly endMs: number;
}

/**
 * What rotation may remove if every moment since `sinceMs` must stay restorable: of the `due` backups those that no such
 * moment begins with, and the older files that follow no backup that stays.
 */
export function removable(
  chains: readonly DatedChain[],
  due: readonly KeptBackup[],
  sinceMs: number,
): { readonly backups: KeptBackup[]; readonly files: LinkedFile[] } {
  const needed = chains.flatMap((chain) => neededBases(chain, sinceMs)).map(({ path }) => path);
  const backups = due.filter(({ path }) => !needed.includes(path));
  const stays = (base: Base | undefined): boolean =>
    base !== undefined && backups.every(({ path }) => path !== base.path);
  const files = chains.flatMap(({ files: all, bases, endMs }) =>
    all.filter(({ last = 0 }, at) => {
      const next = all[at + 1];
      const isOld = (next ? Date.parse(next.header.startedAt) : endMs) < sinceMs;
      const follows = bases.findLast(({ since }) => since <= at);
      // The changes that arrive while a backup is taken are in a file that does not name it yet.
      const overlaps = bases.filter(
        ({ since, manifest }) => since > at && manifest.revision < last,
      );
      return isOld && ![follows, ...overlaps].some(stays);
    }),
  );
  return { backups, files };
}

function neededBases({ bases, endMs }: DatedChain, sinceMs: number): readonly Base[] {
  if (endMs < sinceMs) return [];
  const first = bases.findLastIndex((base) => takenMs(base) <= sinceMs);
  return bases.slice(Math.max(0, first));
}
