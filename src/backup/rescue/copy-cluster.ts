import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describeMember } from '../../cluster/external/describe/describe-member.ts';
import {
  guessedFolder,
  type MemberDescription,
  runsAs,
} from '../../cluster/external/describe/description.ts';
import { machineName, type MemberLocation } from '../../cluster/external/identify-members.ts';
import { openClient } from '../../etcd/client.ts';
import { knowsDataFolder } from '../../etcd/settings.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { codeOf, DrillError, messageOf } from '../../lib/errors.ts';
import { NotWritten, writeStream } from '../take/write-stream.ts';
import { copyDatabase, copyLog, isStillCopy, type MemberFiles } from './copy-member.ts';
import { archivesOf } from './member-archive.ts';
import type { Source } from './read-folder.ts';
import type { Release } from './replay/find-etcd.ts';
import type { Surroundings } from './rescue.ts';
import { settleLog } from './wal/live-log.ts';

/** A copy of the files of a member. That of an unreachable one is empty. */
export interface Copied extends Source {
  readonly place: MemberLocation;
  readonly state: 'running' | 'stopped' | 'unreachable';
  /** It runs, and served a snapshot. */
  readonly answers?: boolean;
  readonly member?: MemberDescription;
  /** What its program says, if the caller has asked it. */
  readonly release?: Release | undefined;
}

/** Copies the files of the members in a cluster file, whether or not they run. Throws if none can be reached. */
export async function copyCluster(
  places: readonly MemberLocation[],
  { work, warn, signal }: Pick<Surroundings, 'work' | 'warn' | 'signal'>,
): Promise<Copied[]> {
  const failures: string[] = [];
  const copy = async (place: MemberLocation, at: number): Promise<Copied> => {
    const to = join(work, `member-${at}`);
    try {
      return await copyOne(place, to, { warn, signal });
    } catch (error) {
      signal?.throwIfAborted();
      refuseFull(error, work);
      const name = machineName(place) ?? place.target.member;
      failures.push(`The files of ${name} were not read: ${messageOf(error)}`);
      // A part of a log would look like a whole one.
      await rm(to, { recursive: true, force: true });
      await mkdir(to);
      return { name, place, dataFolder: to, state: 'unreachable', unread: `the files of ${name}` };
    }
  };
  const copies = await allSettled(places.map(copy));
  if (failures.length === places.length)
    throw new DrillError(
      [...failures, 'Copy the data folders yourself, and name them instead of `--on`.'].join('\n'),
    );
  for (const failure of failures) warn(failure);
  return copies;
}

/** A full disk on this machine is not the fault of a member. */
function refuseFull(error: unknown, folder: string): void {
  if (error instanceof NotWritten) throw error;
  const codes = [error, error instanceof Error && error.cause].map(codeOf);
  if (codes.includes('ENOSPC') || codes.includes('EDQUOT'))
    throw new NotWritten(
      `There is no room for the files of the members in ${folder}. Make room there, or name another folder with \`--to\`.`,
    );
}

/** The database of a running member changes while it is copied, so etcd is asked for a snapshot first. */
async function copyOne(
  place: MemberLocation,
  to: string,
  { warn, signal }: Pick<Surroundings, 'warn' | 'signal'>,
): Promise<Copied> {
  const member = await describeMember(place);
  const { name, isRunning } = member;
  const files = { ...member, archiveOf: archivesOf(member, signal) };
  const snap = join(to, 'snap');
  await mkdir(snap, { recursive: true, mode: 0o700 });
  const refusal = isRunning ? await saveSnapshot(place, join(snap, 'db'), signal) : undefined;
  const answers = isRunning && refusal === undefined;
  const failure = answers ? undefined : await copyStillDatabase(member, files, to, signal);
  if (failure !== undefined) {
    warn(
      `The database of ${name} was not read: ${failure}${refusal ? ` It served no snapshot either: ${refusal}` : ''}`,
    );
    await rm(snap, { recursive: true });
  }
  await copyLog(files, to);
  if (!knowsDataFolder(member.invocation) && (await readdir(join(to, 'wal'))).length === 0)
    throw guessedFolder(member);
  // A member that seems stopped may be between two restarts.
  await settleLog(join(to, 'wal'), () => copyLog(files, to));
  const state = isRunning ? 'running' : 'stopped';
  const unread = failure !== undefined && { unread: `the database of ${name}` };
  return { name, place, dataFolder: to, state, answers, member, ...unread };
}

/** Returns why not, because a bad sector in the database must not cost the log. */
async function copyStillDatabase(
  member: MemberDescription,
  files: MemberFiles,
  to: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  try {
    await rm(join(to, 'snap/db'), { force: true }); // A part of a snapshot.
    await copyDatabase(files, to);
    if (await isStillCopy(files, to)) return undefined;
    return `it changed while it was copied, because etcd runs or keeps restarting. Stop ${runsAs(member)} so that it stays down.`;
  } catch (error) {
    signal?.throwIfAborted();
    refuseFull(error, to);
    return messageOf(error);
  }
}

/** Returns why not: a member without a quorum may not answer, or accept no password. */
async function saveSnapshot(
  { target }: MemberLocation,
  path: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  await using client = openClient(target);
  try {
    await writeStream(client, path, signal);
    return undefined;
  } catch (error) {
    if (error instanceof NotWritten || signal?.aborted) throw error;
    return messageOf(error);
  }
}
