import { resolve } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

/** The path of a backup that is given as `-`. */
export const standardInput = '/dev/stdin';

/** The path of a backup that the command line names. */
export const backupPath = (given: string): string =>
  given === '-' ? standardInput : resolve(given);

export interface UnpackedCopy {
  /** Threads and child processes can open it, but a container cannot mount it. */
  readonly path: string;
  /** The words of a command that prints the same bytes; absent for the standard input. */
  readonly command?: readonly string[] | undefined;
}

/** Where the snapshot of a backup can be read: in the file itself, or in the copy of `unpacked`. Messages name the backup. */
export const contentPath = (backup: string): string => copyOf(backup)?.path ?? backup;

/** Threads that start later inherit this data. */
export const copyOf = (backup: string): UnpackedCopy | undefined =>
  getEnvironmentData(keyOf(backup)) as UnpackedCopy | undefined;

export const setCopy = (backup: string, copy: UnpackedCopy | undefined): void =>
  setEnvironmentData(keyOf(backup), copy);

const keyOf = (backup: string): string => `unpacked ${backup}`;
