import { accessSync, constants } from 'node:fs';
import { explained } from '../lib/errors.ts';
import { ignoredFolder } from '../lib/private-folder.ts';

/** Creates the folder with `create` if needed, and checks that files can be written there. */
export function writableFolder(
  path: string,
  flag = '--output',
  create: (path: string) => unknown = ignoredFolder,
): string {
  const makeWritable = (): void => {
    create(path);
    accessSync(path, constants.W_OK | constants.X_OK);
  };
  explained(
    makeWritable,
    (reason) => `Cannot write to ${path}: ${reason}. Choose another folder with \`${flag}\`.`,
  );
  return path;
}

export function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
