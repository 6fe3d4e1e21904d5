import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DrillError, explained, ifForUser } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { packers } from '../packed/packers.ts';
import type { Manifest } from '../take/manifest.ts';
import { openBackup, type OpenedBackup } from '../take/open-backup.ts';
import { verifyBackup } from '../take/verify-backup.ts';
import { type Database, type Folder, isIntact, termAt } from './evidence.ts';
import { type Head, headOf, putCollector } from './read-database.ts';
import { isReplayed } from './replay/guest.ts';

interface Candidate extends Head {
  readonly manifest: Manifest | undefined;
  readonly takenMs: number;
  /** A named backup stays open, because a pipe can be read only once. */
  readonly opened?: OpenedBackup;
}

/**
 * Reads the backups that matter, newest first: the newest one of the cluster, and the newest one up to `revision` that
 * a log reaches, or else the oldest such one. `places` are files and folders; `warn` hears of damaged backups.
 * They stay open until `held` is disposed.
 */
export async function readBackups(
  places: readonly string[],
  folders: readonly Folder[],
  revision: number | 'oldest',
  warn: (message: string) => void,
  held: AsyncDisposableStack,
): Promise<Database[]> {
  const candidates: Candidate[] = [];
  for (const place of new Set(places))
    candidates.push(...(await candidatesIn(place, folders, warn, held)));
  candidates.sort((a, b) => b.takenMs - a.takenMs);
  const read = new Map<Candidate, Database | undefined>();
  const readFirstIntact = async (some: readonly Candidate[]): Promise<void> => {
    for (const candidate of some) {
      if (!read.has(candidate)) read.set(candidate, await verified(candidate, warn, held));
      if (read.get(candidate)) return;
    }
  };
  const reached = candidates.filter((candidate) => isReached(candidate, folders));
  await readFirstIntact(candidates);
  await readFirstIntact(
    revision === 'oldest'
      ? reached.toReversed()
      : reached.filter((candidate) => candidate.revision <= revision),
  );
  return candidates.flatMap((candidate) => read.get(candidate) ?? []);
}

/** A folder may contain anything, but a file that was named must be of use. */
async function candidatesIn(
  place: string,
  folders: readonly Folder[],
  warn: (message: string) => void,
  held: AsyncDisposableStack,
): Promise<Candidate[]> {
  const paths = explained(
    () => statSync(place).isDirectory() && readdirSync(place).filter(mayBeBackup),
    (reason) => `Cannot read the backups in ${place}: ${reason}. Check \`--backup\`.`,
  );
  if (!paths) {
    const opened = held.use(await openBackup(place));
    const candidate = candidateOf(opened);
    if (isUsable(candidate, folders)) return [{ ...candidate, opened }];
    throw new DrillError(
      `${place} is not a snapshot that etcd took of this cluster. Name another one with \`--backup\`, or none.`,
    );
  }
  const found: Candidate[] = [];
  const files = paths.map((name) => join(place, name));
  for (const path of withoutOlderPacked(files, warn)) {
    await using backup = await openBackup(path).catch((error: unknown) => warnUnused(error, warn));
    const candidate = backup && candidateIfSnapshot(backup);
    if (candidate && isUsable(candidate, folders)) found.push(candidate);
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

function candidateIfSnapshot(backup: OpenedBackup): Candidate | undefined {
  try {
    return candidateOf(backup);
  } catch (error) {
    if (error instanceof DrillError) return undefined;
    throw error;
  }
}

function candidateOf(backup: OpenedBackup): Candidate {
  const { path, manifest } = backup;
  const head = headOf(path, backup);
  const takenMs = manifest ? Date.parse(manifest.takenAt) : statSync(path).mtimeMs;
  return { ...head, manifest, takenMs };
}

/** The index in an earlier result of a rescue is not that of the cluster's log. */
function isUsable(candidate: Candidate, folders: readonly Folder[]): boolean {
  const { isBackup, manifest, members } = candidate;
  if (!isBackup || manifest?.rescued || isReplayed(candidate)) return false;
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
  warn: (message: string) => void,
  held: AsyncDisposableStack,
): Promise<Database | undefined> {
  const { puts, visit } = putCollector();
  try {
    const backup = opened ?? held.use(await openBackup(head.path));
    await verifyBackup(backup, { visit });
    return { ...head, copy: backup.copy, puts };
  } catch (error) {
    return warnUnused(error, warn);
  }
}

function warnUnused(error: unknown, warn: (message: string) => void): undefined {
  warn(`A backup was not used. ${ifForUser(error).message}`);
}
