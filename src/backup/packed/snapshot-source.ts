import { resolve } from 'node:path';

/** The path of a backup that is given as `-`. */
export const standardInput = '/dev/stdin';

/** The path of a backup that the command line names. */
export const backupPath = (given: string): string =>
  given === '-' ? standardInput : resolve(given);

/** The name of a snapshot, and where its bytes are. */
export interface SnapshotSource {
  /** As the user knows it. Messages and plans name this path. */
  readonly path: string;
  /** Only for a backup that is packed or came through a pipe. It lasts as long as the backup is open. */
  readonly copy?: UnpackedCopy | undefined;
}

export interface UnpackedCopy {
  /** Threads and child processes can open it, but a container cannot mount it. */
  readonly path: string;
  /** The words of a command that prints the same bytes; absent for the standard input. */
  readonly command?: readonly string[] | undefined;
}

/** Where the bytes of a snapshot can be read. */
export const contentPath = ({ path, copy }: SnapshotSource): string => copy?.path ?? path;

/** A path alone stands for a plain file, such as the database of a member. */
export const sourceOf = (source: SnapshotSource | string): SnapshotSource =>
  typeof source === 'string' ? { path: source } : source;
