import { join } from 'node:path';
import type { Disk } from '../../diagnosis/state/disk.ts';
import { DrillError, exitCode, explained, messageOf } from '../../lib/errors.ts';
import { count } from '../../lib/format.ts';
import { Damaged } from '../snapshot/damaged.ts';
import { openSnapshot, type SnapshotSummary } from '../snapshot/open-snapshot.ts';
import type { Taken } from '../take/manifest.ts';
import type { Database, Evidence, Folder } from './evidence.ts';
import { sharedPuts } from './judge/databases.ts';
import type { Doubt } from './judge/doubt.ts';
import { doubtsAboutNewer, doubtsAboutOtherFolders } from './judge/newer-data.ts';
import { judge, type Judgement, reachOf, type Route } from './judge/judge.ts';
import { nothingSaved } from './nothing-saved.ts';
import { type Deletions, readPast, replayUntil } from './point-in-time.ts';
import { type FoundBackups, readBackups } from './read-backups.ts';
import { putCollector, unreadableDatabase } from './read-database.ts';
import { readFolder, type Source } from './read-folder.ts';
import type { Replay } from './replay/log.ts';
import type { Etcd } from './replay/find-etcd.ts';
import { EtcdExited, type Workplace, replay, ReplayFailed } from './replay/replay.ts';
import { saveBackup } from './save-backup.ts';

export interface Surroundings {
  /** An empty folder on the disk of `to`: see `withWorkFolder`. */
  readonly work: string;
  /** Finds an etcd for these entries. */
  readonly etcdFor: (replay: Replay) => Promise<Etcd>;
  readonly warn: (message: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** What was read, and what follows from it. */
export interface Examined extends Evidence, FoundBackups {
  readonly judgement: Judgement;
  /** The `member` folders on the disks of the members, if drill has looked there. */
  readonly disks?: readonly Disk[];
}

export interface Rescued extends Taken {
  /** Why acknowledged writes may be missing. */
  readonly doubts: readonly Doubt[];
  /** Only with `until`. */
  readonly past?: Deletions;
}

/** Reads the members and the backups that matter for a replay up to `revision`. The backups stay open until the result is disposed. */
export async function examine(
  sources: readonly Source[],
  backupPlaces: readonly string[],
  revision: number | 'oldest',
  { warn, signal }: Pick<Surroundings, 'warn' | 'signal'>,
): Promise<Examined & AsyncDisposable> {
  const folders: Folder[] = [];
  const unread = sources.flatMap((source) => source.unread ?? []);
  for (const source of sources) {
    const folder = await readFolder(source, signal);
    folders.push(folder);
    if (folder.database !== unreadableDatabase) continue;
    warn(`The disk cannot read the database of ${folder.name}. Copy it with \`ddrescue\`.`);
    unread.push(`the database of ${folder.name}`);
  }
  await using opened = new AsyncDisposableStack();
  const found = await readBackups(backupPlaces, folders, revision, warn, opened);
  const judgement = judge({ folders, backups: found.backups });
  const held = opened.move();
  return {
    ...found,
    folders,
    unread: [...unread, ...found.unread],
    judgement,
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

/** Saves the best backup that can be rebuilt, or the one at the revision `until`. Throws if there is none. */
export function rescue(
  examined: Examined,
  { to, until }: { readonly to: string; readonly until?: number | undefined },
  surroundings: Surroundings,
): Promise<Rescued> {
  const { routes, witnesses } = examined.judgement;
  const early = routes.filter(({ base }) => base.revision <= (until ?? Infinity));
  if (routes.length > 0 && early.length === 0) throw tooEarly(routes, until, examined);
  return byFirstThatWorks(early, examined, surroundings, async (route, place, hasExited) => {
    const past = until === undefined ? undefined : await readPast(route, place);
    const agreedRevision = past ? (await verify(past.path, route, witnesses)).agreedRevision : 0;
    const { path, applied } =
      past && until !== undefined
        ? await replayUntil(until, route, past, place)
        : { path: await replay(route, place), applied: route };
    const { summary } = await verify(path, applied, witnesses);
    // What may be missing at the end of the log comes after a committed entry.
    const isSettled = past !== undefined && isCommitted(applied, witnesses);
    // From a backup of before a restore, the entries would make other revisions than they did on the members.
    const isProven = agreedRevision > route.base.revision;
    const newer = past
      ? []
      : [
          ...doubtsAboutNewer(examined, summary.revision),
          ...doubtsAboutOtherFolders(examined.disks ?? [], summary.keys),
        ];
    const doubts = [...route.doubts, ...newer, ...doubtsAboutRelease(place.etcd, applied, summary)]
      .filter(({ code }) => !isSettled || !aboutTheEnd.has(code))
      .filter(({ code }) => !isProven || code !== 'unproven-backup');
    if (hasExited && doubts.length > 0) doubts.push({ code: 'replay-failed' });
    surroundings.signal?.throwIfAborted();
    const result = { summary, applied, doubts, isPointInTime: past !== undefined };
    const saved = await saveBackup(result, examined, place.etcd.version, to);
    return { ...saved, doubts, ...(past && { past: past.summary }) };
  });
}

/** etcd checks permissions when it applies an entry, and releases of one minor version differ in that. */
const doubtsAboutRelease = (
  { isGuess, version }: Etcd,
  { entries }: Replay,
  { authEnabled }: SnapshotSummary,
): Doubt[] =>
  isGuess && authEnabled && entries.length > 0 ? [{ code: 'other-release', version }] : [];

const isCommitted = ({ entries }: Replay, witnesses: readonly Database[]): boolean =>
  entries
    .slice(-1)
    .every(
      ({ stretch, to }) => to <= stretch.committed || witnesses.some(({ index }) => to <= index),
    );

const aboutTheEnd = new Set<Doubt['code']>(['minority', 'unknown-voters', 'gap']);

/** The large deletions from the oldest database on that the log reaches. */
export async function listDeletions(
  examined: Examined,
  surroundings: Surroundings,
): Promise<Deletions> {
  const routes = examined.judgement.routes.toSorted(
    (a, b) => reachOf(b) - reachOf(a) || a.base.index - b.base.index,
  );
  const { summary } = await byFirstThatWorks(routes, examined, surroundings, readPast);
  return summary;
}

/** Tries each database once, with the best log for it. `hasExited`: etcd ended early on a route before this one. */
async function byFirstThatWorks<T>(
  routes: readonly Route[],
  examined: Examined,
  { work, etcdFor, warn, signal }: Surroundings,
  use: (route: Route, place: Workplace, hasExited: boolean) => Promise<T>,
): Promise<T> {
  let hasExited = false;
  for (const route of routes) {
    if (routes.find(({ base }) => base === route.base) !== route) continue;
    const place = { etcd: await etcdFor(route), folder: join(work, 'replay'), signal };
    try {
      return await explained(
        () => use(route, place, hasExited),
        (reason) =>
          `Could not rebuild the data in ${work}: ${reason}. Check that its disk has room for a copy of the database and the log, or choose another with \`--to\`.`,
      );
    } catch (error) {
      if (![ReplayFailed, EtcdExited, Damaged].some((kind) => error instanceof kind)) throw error;
      hasExited ||= error instanceof EtcdExited;
      const why = error instanceof Damaged ? error.detail : messageOf(error);
      warn(`The replay from ${route.base.name || 'an empty database'} failed: ${why}`);
    }
  }
  throw nothingSaved(examined, { hasRoutes: routes.length > 0, hasExited });
}

/**
 * Reads the whole result. It must have what each sound database had after the same entries. `agreedRevision` is that of
 * the newest put that one of them has, too.
 */
async function verify(
  path: string,
  applied: Replay,
  witnesses: readonly Database[],
): Promise<{ readonly summary: SnapshotSummary; readonly agreedRevision: number }> {
  const { puts, visit } = putCollector();
  const summary = await openSnapshot(path, { skipHashCheck: true, visit });
  for (const witness of witnesses) {
    const differing = sharedPuts(witness, { puts }).find(({ own, other }) => own !== other);
    const isBehind = witness.index <= reachOf(applied) && witness.revision > summary.revision;
    if (differing || isBehind)
      throw new ReplayFailed(
        `its result differs from ${witness.name} at revision ${differing?.revision ?? witness.revision}`,
      );
  }
  const newest = witnesses.flatMap((witness) => [...sharedPuts(witness, { puts }).take(1)]);
  return { summary, agreedRevision: Math.max(0, ...newest.map(({ revision }) => revision)) };
}

function tooEarly(
  routes: readonly Route[],
  until: number | undefined,
  { unread }: Examined,
): DrillError {
  const oldest = Math.min(...routes.map(({ base }) => base.revision));
  return new DrillError(
    `The oldest database that was read and that the logs reach is at revision ${count(oldest)}, after \`--until ${until}\`. Name an older backup with \`--backup\`. If the cluster runs and has not compacted that revision, use \`drill recover\`.`,
    unread.length > 0 ? exitCode.couldNotRun : exitCode.violated,
  );
}
