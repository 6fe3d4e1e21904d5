import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { DrillError } from '../../../lib/errors.ts';
import { cutText } from '../../../lib/format.ts';
import {
  databaseIn,
  removalIndexOf,
  type Replay,
  trimDatabase,
  writeDataFolder,
} from './data-folder.ts';
import type { Etcd } from './find-etcd.ts';
import { isReplayed } from './guest.ts';
import { runEtcd } from './run-etcd.ts';

/** Where and with what entries are applied. */
export interface Workplace {
  readonly etcd: Etcd;
  /** Each replay empties it. */
  readonly folder: string;
  readonly signal?: AbortSignal | undefined;
}

/** etcd did not get to the end of the entries, perhaps because of damage that only it notices. */
export class ReplayFailed extends DrillError {}

/** Lets etcd apply entries to a copy of a database, and returns the path of that copy. */
export async function replay(what: Replay, { etcd, folder, signal }: Workplace): Promise<string> {
  await rm(folder, { recursive: true, force: true });
  await writeDataFolder(folder, what);
  const learners = what.base.members.filter(({ isLearner }) => isLearner).length;
  const { status, output } = await runEtcd(etcd, { folder, learners, signal });
  const path = databaseIn(folder);
  // Its status says nothing: a member that stops before it has served may end with 0 or 1.
  if (!existsSync(path) || !isReplayed({ path, index: removalIndexOf(what) }))
    throw new ReplayFailed(`etcd ${etcd.version} exited with ${status}: ${lastWords(output)}`);
  await trimDatabase(path);
  return path;
}

function lastWords(output: string): string {
  const lines = output.trim().split('\n');
  const fatal = lines.find((line) => /^panic:|^fatal error:|"level":"(?:fatal|panic)"/.test(line));
  return cutText(fatal ?? lines.at(-1) ?? '', 400);
}
