import { join } from 'node:path';
import { exitCode } from '../../lib/errors.ts';
import { tryLock } from '../../lib/try-lock.ts';
import { eventually } from '../../lib/wait.ts';
import { cacheFolder } from './cache-folder.ts';

/** Runs a task while no other process on this machine runs one with the same name. */
export async function withLock<T>(name: string, task: () => Promise<T>): Promise<T> {
  const file = join(cacheFolder('locks'), `${name.replaceAll(/[^\w.-]/g, '_')}.lock`);
  const wait = { subject: `the lock ${file}`, withinMs: Infinity, code: exitCode.couldNotRun };
  using _lock = await eventually({ ...wait, everyMs: 100 }, () => tryLock(file));
  return await task();
}
