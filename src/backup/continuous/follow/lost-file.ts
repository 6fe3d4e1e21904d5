import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { packedCopyOf } from '../../take/backup-folder.ts';
import { manifestPath } from '../../take/manifest.ts';
import type { ChainWriter } from './chain-writer.ts';

/** The path of a file that the newest moment needs, and that was moved, removed or replaced. */
export function lostFile(folder: string, { base, neededFiles }: ChainWriter): string | undefined {
  const path = join(folder, base.file);
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  const hasBase = size === undefined ? packedCopyOf(path) !== undefined : size === base.sizeBytes;
  return hasBase ? [manifestPath(path), ...neededFiles].find((each) => !existsSync(each)) : path;
}
