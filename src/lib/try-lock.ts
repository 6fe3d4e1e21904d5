import { DatabaseSync } from 'node:sqlite';
import { DrillError, messageOf } from './errors.ts';

const busy = 5;

/**
 * Locks a file until the result is disposed, or returns undefined if somebody holds the lock. It is a SQLite file lock,
 * which the kernel releases when its owner dies.
 */
export function tryLock(file: string): Disposable | undefined {
  const database = new DatabaseSync(file, { timeout: 0 });
  try {
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
    return database;
  } catch (error) {
    database.close();
    if (error instanceof Error && 'errcode' in error && error.errcode === busy) return undefined;
    throw new DrillError(`Cannot lock ${file}: ${messageOf(error)}`, undefined, error);
  }
}
