import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type EtcdTarget, openClient } from '../../../etcd/client.ts';
import { askStatus, isAnswer } from '../../../etcd/locate-member.ts';
import { allSettled } from '../../../lib/all-settled.ts';
import { DrillError, explained, ifForUser } from '../../../lib/errors.ts';
import { makeFolder } from '../../../lib/private-folder.ts';
import { tryLock } from '../../../lib/try-lock.ts';
import { sleep } from '../../../lib/wait.ts';
import { removeLeftovers } from '../../take/part-files.ts';
import { withPatientLogin } from '../../take/patient-login.ts';
import type { Backup } from '../../take/take-backup.ts';
import { takeFromAny } from '../../take/take-from-any.ts';
import { readCatalog } from '../files/chains.ts';
import { changesIn, momentsIn } from '../files/change-file.ts';
import type { GapReason, Position } from '../files/header.ts';
import { syncPath } from '../files/write-file.ts';
import { requireFollowable } from './ask-member.ts';
import { endOfBackup, endOfFolder } from './chain-end.ts';
import { ChainWriter } from './chain-writer.ts';
import { followAny } from './follow-any.ts';
import { repeat } from './follow-member.ts';
import { lostFile } from './lost-file.ts';
import { openMembers } from './members.ts';
import { type Renewal, renewBase } from './renew-base.ts';
import { makeRoomIfLow, requireRoom, type Room } from './room.ts';

export interface FollowRequest
  extends Room, Pick<Renewal, 'isOnce' | 'tell' | 'onBackup' | 'signal'> {
  /** Called again before a full backup, and while no member can be reached. */
  readonly readTargets: () => Promise<readonly EtcdTarget[]>;
}

const flushEveryMs = 100;
/** A chain that ends sooner delays the next full backup, each time twice as long. */
const shortChainMs = 300_000;
const shortChainsOnce = 3;

/**
 * Saves the changes of a cluster in a folder of backups, from where that ends, until `signal` aborts; with `isOnce`, until it
 * is current. Takes a full backup whenever the chain cannot go on. Returns what is on the disk.
 */
export async function follow(request: FollowRequest): Promise<Position | undefined> {
  const { folder, isOnce, tell, signal } = request;
  using locks = new DisposableStack();
  locks.use(lockFolder(folder));
  using members = await openMembers(request.readTargets);
  const seen: Renewal['seen'] = {};
  const warn = (message: string): void => tell({ event: 'warning', message });
  const catalog = await readCatalog(folder);
  const baseAtStart = catalog.chains.flatMap(({ bases }) => bases).at(-1)?.manifest;
  // On a full disk, the follower would end before a full backup is due.
  if (baseAtStart) await makeRoomIfLow(request, baseAtStart);
  const end = endOfFolder(await readCatalog(folder), warn);
  let chain = end && new ChainWriter(changesIn(folder), end, catalog.newestName);
  const takeFull = async (until: AbortSignal): Promise<Backup> => {
    // The lock is lost with the folder of the changes.
    if (!existsSync(lockIn(folder))) locks.use(lockFolder(folder));
    const base = chain?.base ?? baseAtStart;
    if (base) await requireRoom(request, base);
    await members.readTargets().catch((error: unknown) => warn(ifForUser(error).message));
    return takeFullBackup(members.sources(seen.address), request, until);
  };
  let fresh: Backup | undefined;
  try {
    for (let shortChains = 0; ; shortChains += 1) {
      const startedMs = performance.now();
      const reason = chain
        ? await extend({ ...request, chain, members, seen, takeFull }, fresh)
        : firstReason(catalog.newestName);
      if (reason === undefined) break;
      if (performance.now() - startedMs > shortChainMs) shortChains = 0;
      if (isOnce && shortChains === shortChainsOnce) throw neverCurrent(reason);
      await sleep(Math.min(1000 * (2 ** shortChains - 1), shortChainMs), signal);
      fresh = await takeFull(signal).catch((error: unknown) => {
        if (signal.aborted) return undefined;
        if (isOnce || chain === undefined) throw error;
        // The old chain is tried again, because the members that could continue it may be back.
        tell({ event: 'backup-failed', why: ifForUser(error).message });
        return undefined;
      });
      if (fresh) chain = await beginChain(fresh, reason, chain, catalog.newestName, request);
      if (signal.aborted) break;
    }
  } finally {
    await chain?.[Symbol.asyncDispose]();
  }
  return chain && lostFile(folder, chain) === undefined ? chain.saved : undefined;
}

const lockIn = (folder: string): string => join(changesIn(folder), '.lock');

const lockFolder = (folder: string): Disposable =>
  explained(
    () => createAndLock(folder),
    (reason) =>
      `Cannot save changes in ${folder}: ${reason}. Run drill as the owner of that folder.`,
  );

function createAndLock(folder: string): Disposable {
  // Made here, so that they do not belong to whoever restores first.
  for (const inner of [changesIn(folder), momentsIn(folder)]) makeFolder(inner, 0o700);
  syncPath(folder);
  const lock = tryLock(lockIn(folder));
  if (lock) return lock;
  throw new DrillError(
    `Another drill already saves changes in ${folder}. Stop it, or name another folder with \`--to\`.`,
  );
}

const firstReason = (newestName: string | undefined): GapReason =>
  newestName === undefined ? 'first' : 'damaged';

async function beginChain(
  backup: Backup,
  reason: GapReason,
  before: ChainWriter | undefined,
  newestName: string | undefined,
  { folder, tell }: FollowRequest,
): Promise<ChainWriter> {
  await before?.[Symbol.asyncDispose]();
  const end = endOfBackup(backup, reason);
  const chain = new ChainWriter(changesIn(folder), end, before?.newestName ?? newestName);
  await chain.flush(backup.manifest);
  if (reason !== 'first') tell({ event: 'gap', reason, after: before?.saved.revision });
  return chain;
}

/** Extends a chain for as long as possible. Returns why it ends; undefined if the follower is done. */
async function extend(renewal: Renewal, fresh: Backup | undefined): Promise<GapReason | undefined> {
  const { chain, folder, tell, onBackup } = renewal;
  const ended = new AbortController();
  const signal = AbortSignal.any([renewal.signal, ended.signal]);
  let lost: string | undefined;
  const flush = async (): Promise<void> => {
    await chain.flush();
    lost ??= lostFile(folder, chain);
    if (lost === undefined) tell({ event: 'saved', position: chain.saved, base: chain.base });
    else ended.abort();
  };
  // Rotation reads whole backups, so the watch does not wait for it.
  const reported = fresh ? onBackup(fresh) : Promise.resolve();
  const renewing = Promise.all([reported, renewBase({ ...renewal, signal })]);
  const following = followAny({ ...renewal, signal });
  const tasks = [renewing, following, repeat(flushEveryMs, signal, flush)];
  await allSettled(tasks.map((task) => task.finally(() => ended.abort())));
  await flush();
  if (lost === undefined) return following;
  tell({ event: 'warning', message: `${lost} is missing or incomplete.` });
  return 'damaged';
}

async function takeFullBackup(
  targets: readonly EtcdTarget[],
  { folder, tell }: FollowRequest,
  signal: AbortSignal,
): Promise<Backup> {
  signal.throwIfAborted();
  for (const { status } of (await Promise.all(targets.map(askStatus))).filter(isAnswer))
    requireFollowable(status.version);
  await removeLeftovers(folder, Date.now());
  await using opened = new AsyncDisposableStack();
  const clients = targets.map((target) => opened.use(openClient(withPatientLogin(target))));
  return await takeFromAny(clients, { folder, now: () => new Date(), signal }, (message) =>
    tell({ event: 'warning', message }),
  );
}

const neverCurrent = (reason: GapReason): DrillError =>
  new DrillError(
    `The changes could not be followed from any of ${shortChainsOnce} full backups in a row (${reason}). If the cluster compacts faster than a backup is taken, let it keep more revisions.`,
  );
