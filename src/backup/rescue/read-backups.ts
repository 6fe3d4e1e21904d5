import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DrillError, explained, ifForUser, isSystemError, messageOf } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { packers } from '../packed/packers.ts';
import { isPointInTime, type Manifest } from '../take/manifest.ts';
import { openBackup, type OpenedBackup } from '../take/open-backup.ts';
import { verifyBackup } from '../take/verify-backup.ts';
import { type Database, type Folder, isIntact, termAt } from './evidence.ts';
import { type Head, headOf, putCollector } from './read-database.ts';
import { isReplayed } from './replay/guest.ts';

interface Candidate extends Head {
  readonly manifest: Manifest | undefined;
  readonly takenMs: number;
  /** The index in the result of a rescue is not that of the cluster's log, so no replay can begin with it. */
  readonly isRescued: boolean;
  /** A named backup stays open, because a pipe can be read only once. */
  readonly opened?: OpenedBackup;
}

export interface FoundBackups {
  /** Those that a replay can begin with, newest first. */
  readonly backups: readonly Database[];
  /** The best result of an earlier rescue, if it is ahead of them. It can only be restored. */
  readonly earlier?: Database | undefined;
  /** What drill could not read, for a reason that says nothing about the data. */
  readonly unread: readonly string[];
}

interface Reading {
  readonly folders: readonly Folder[];
  readonly warn: (message: string) => void;
  readonly held: AsyncDisposableStack;
  readonly unread: string[];
}

/**
 * Reads the backups that matter: the newest one of the cluster, and the newest one up to `revision` that a log reaches,
 * or else the oldest such one. `places` are files and folders; `warn` hears of backups that were not used. They stay
 * open until `held` is disposed.
 */
export async function readBackups(
  places: readonly string[],
  folders: readonly Folder[],
  revision: number | 'oldest',
  warn: (message: string) => void,
  held: AsyncDisposableStack,
): Promise<FoundBackups> {
  const reading: Reading = { folders, warn, held, unread: [] };
  const candidates: Candidate[] = [];
  for (const place of new Set(places)) candidates.push(...(await candidatesIn(place, reading)));
  const read = new Map<Candidate, Database | undefined>();
  const readFirstIntact = async (some: readonly Candidate[]): Promise<Database | undefined> => {
    for (const candidate of some) {
      if (!read.has(candidate)) read.set(candidate, await verified(candidate, reading));
      if (read.get(candidate)) return read.get(candidate);
    }
    return undefined;
  };
  const taken = candidates
    .filter((each) => !each.isRescued)
    .toSorted((a, b) => b.takenMs - a.takenMs);
  const reached = taken.filter((candidate) => isReached(candidate, folders));
  const newest = await readFirstIntact(taken);
  await readFirstIntact(
    revision === 'oldest'
      ? reached.toReversed()
      : reached.filter((candidate) => candidate.revision <= revision),
  );
  const earlier = await readFirstIntact(
    candidates
      .filter((each) => each.isRescued && each.revision > (newest?.revision ?? 0))
      .filter(({ manifest }) => !manifest || !isPointInTime(manifest))
      .toSorted((a, b) => b.revision - a.revision),
  );
  const backups = taken.flatMap((candidate) => read.get(candidate) ?? []);
  return { backups, earlier, unread: reading.unread };
}

/** A folder may contain anything, but a file that was named must be of use. */
async function candidatesIn(place: string, reading: Reading): Promise<Candidate[]> {
  const { folders, warn, held } = reading;
  const paths = explained(
    () => statSync(place).isDirectory() && readdirSync(place).filter(mayBeBackup),
    (reason) => `Cannot read the backups in ${place}: ${reason}. Check \`--backup\`.`,
  );
  if (!paths) {
    const opened = held.use(await openBackup(place));
    const candidate = candidateOf(opened);
    if (isOfCluster(candidate, folders) && !candidate.isRescued) return [{ ...candidate, opened }];
    throw new DrillError(
      `${place} is not a snapshot that etcd took of this cluster. Name another one with \`--backup\`, or none.`,
    );
  }
  const found: Candidate[] = [];
  const files = paths.map((name) => join(place, name));
  for (const path of withoutOlderPacked(files, warn)) {
    await using backup = await openBackup(path).catch((error: unknown) =>
      skip(path, error, reading),
    );
    const candidate = backup && candidateIfSnapshot(backup, reading);
    if (candidate && isOfCluster(candidate, folders)) found.push(candidate);
  }
  return found;
}

/** Unpacking the backups of a month would prolong the outage. */
function withoutOlderPacked(paths: readonly string[], warn: (message: string) => void): string[] {
  const older = paths
    .filter((path) => packers.some(({ suffix }) => path.endsWith(suffix)))
    .toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)
    .slice(mostPacked);
  if (older[0] !== undefined)
    warn(
      `Not read: ${amount(older.length, 'older packed file')}, such as ${older[0]}. To use one, name it with \`--backup\`.`,
    );
  return paths.filter((path) => !older.includes(path));
}

const mostPacked = 3;

const mayBeBackup = (name: string): boolean => !/^\.|\.(?:json|part|tgz|tar\.\w+)$/.test(name);

function candidateIfSnapshot(backup: OpenedBackup, reading: Reading): Candidate | undefined {
  try {
    return candidateOf(backup);
  } catch (error) {
    if (isSystemError(error)) return skip(backup.path, error, reading);
    if (error instanceof DrillError) return undefined;
    throw error;
  }
}

function candidateOf(backup: OpenedBackup): Candidate {
  const { path, manifest } = backup;
  const head = headOf(path, backup);
  const takenMs = manifest ? Date.parse(manifest.takenAt) : statSync(path).mtimeMs;
  const isRescued = manifest?.rescued !== undefined || isReplayed(head);
  return { ...head, manifest, takenMs, isRescued };
}

function isOfCluster(
  { isBackup, manifest, members }: Candidate,
  folders: readonly Folder[],
): boolean {
  if (!isBackup) return false;
  // With every disk lost, there is no data to compare a backup with.
  if (!folders.some(({ log, database }) => log !== undefined || isIntact(database))) return true;
  return folders.some(({ log, database }) => {
    if (manifest && log?.clusterId) return manifest.clusterId === log.clusterId;
    const ids = [
      log?.memberId,
      ...(isIntact(database) ? database.members.map(({ id }) => id) : []),
    ];
    return members.some(({ id }) => ids.includes(id));
  });
}

const isReached = ({ index, term }: Head, folders: readonly Folder[]): boolean =>
  folders
    .flatMap(({ log }) => log?.stretches ?? [])
    .map((stretch) => termAt(stretch, index))
    .some((logged) => logged !== undefined && (term === 0 || term === logged));

async function verified(
  { opened, ...head }: Candidate,
  reading: Reading,
): Promise<Database | undefined> {
  const { puts, visit } = putCollector();
  try {
    const backup = opened ?? reading.held.use(await openBackup(head.path));
    await verifyBackup(backup, { visit });
    return { ...head, copy: backup.copy, puts };
  } catch (error) {
    return skip(head.path, error, reading);
  }
}

function skip(path: string, error: unknown, { warn, unread }: Reading): undefined {
  if (isSystemError(error)) {
    unread.push(path);
    warn(`${path} was not read. ${messageOf(error)}`);
  } else warn(`A backup was not used. ${ifForUser(error).message}`);
}
