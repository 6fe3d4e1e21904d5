import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { codeOf } from './errors.ts';

/** Creates a folder for users' data: only its owner can read it, and Git ignores it. */
export const privateFolder = (path: string): string => ignoredFolder(path, 0o700);

/** Creates a folder that Git ignores. A folder that exists stays as its owner made it. */
export function ignoredFolder(path: string, mode?: number): string {
  if (makeFolder(path, mode)) writeFileSync(join(path, '.gitignore'), '*\n');
  return path;
}

/** Creates a folder and its parents, and says whether it is new. Node's recursive `mkdir` never returns below /proc. */
export function makeFolder(path: string, mode = 0o777): boolean {
  if (existsSync(path)) return false;
  makeFolder(dirname(path));
  try {
    mkdirSync(path, { mode });
    return true;
  } catch (error) {
    // Shards of one matrix start at the same moment.
    if (codeOf(error) === 'EEXIST') return false;
    throw error;
  }
}
