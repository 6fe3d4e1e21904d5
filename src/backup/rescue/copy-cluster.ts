import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { addAbortSignal, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describeMember } from '../../cluster/external/describe/describe-member.ts';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { machineName, type Place } from '../../cluster/external/identify-members.ts';
import { runInPod } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import { runOnHost } from '../../cluster/external/ssh.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { openClient } from '../../etcd/client.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { quoted } from '../../lib/advice.ts';
import { codeOf, DrillError, messageOf } from '../../lib/errors.ts';
import { openSnapshotFile } from '../snapshot/snapshot-file.ts';
import { NotWritten, writeStream } from '../take/write-stream.ts';
import { copyContainer, copyMember, type Folders } from './copy-container.ts';
import type { Source } from './read-folder.ts';
import type { Surroundings } from './rescue.ts';
import { settleLog } from './wal/live-log.ts';

/** A copy of the files of a member. That of an unreachable one is empty. */
export interface Copied extends Source {
  readonly state: 'running' | 'stopped' | 'unreachable';
  /** It runs, and served a snapshot. */
  readonly answers?: boolean;
  readonly member?: MemberDescription;
}

/** Copies the files of the members in a cluster file, whether or not they run. Throws if none can be reached. */
export async function copyCluster(
  places: readonly Place[],
  { work, warn, signal }: Pick<Surroundings, 'work' | 'warn' | 'signal'>,
): Promise<Copied[]> {
  const failures: string[] = [];
  const copy = async (place: Place, at: number): Promise<Copied> => {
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
      return { name, dataFolder: to, state: 'unreachable' };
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
  place: Place,
  to: string,
  { warn, signal }: Pick<Surroundings, 'warn' | 'signal'>,
): Promise<Copied> {
  const member = await describeMember(place);
  const { name, isRunning } = member;
  const [snapshot, database] = [`${to}.db`, join(to, 'snap/db')];
  const refusal = isRunning ? await saveSnapshot(place, snapshot, signal) : undefined;
  const answers = isRunning && refusal === undefined;
  const source = await copyFiles({ ...member, onlyLog: answers }, to, signal).catch(
    async (error: unknown) => {
      refuseFull(error, to);
      // A bad sector in the database must not cost the log.
      await rm(to, { recursive: true, force: true });
      const log = await copyFiles({ ...member, onlyLog: true }, to, signal);
      if (!answers) warn(`The database of ${name} was not read: ${messageOf(error)}`);
      return log;
    },
  );
  if (isRunning && existsSync(join(to, 'wal')))
    await settleLog(join(to, 'wal'), () => copyFiles({ ...member, onlyLog: true }, to, signal));
  if (answers) {
    await mkdir(join(to, 'snap'), { recursive: true });
    await rename(snapshot, database);
  } else if (isRunning && !(await standsStill(member, to, signal))) {
    warn(`The database of ${name} was not used: it keeps changing, and ${refusal}`);
    await rm(database, { force: true });
  }
  return { ...source, state: isRunning ? 'running' : 'stopped', answers, member };
}

/** Returns why not: a member without a quorum may not answer, or accept no password. */
async function saveSnapshot(
  { target }: Place,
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

/** Whether a second copy of the database is at the same transaction as the first. */
async function standsStill(
  member: MemberDescription,
  first: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const second = `${first}-again`;
  await copyFiles(member, second, signal);
  const [before, after] = [first, second].map((folder) => transactionOf(join(folder, 'snap/db')));
  await rm(second, { recursive: true });
  return before === after;
}

function transactionOf(path: string): bigint | undefined {
  if (!existsSync(path)) return undefined;
  using file = openSnapshotFile(path);
  return file.database.meta.transaction;
}

async function copyFiles(
  member: MemberDescription & Folders,
  to: string,
  signal: AbortSignal | undefined,
): Promise<Source> {
  const { runner } = member;
  if (runner.kind === 'container')
    return copyContainer(await connectEngine({ env: process.env }), runner.container, member, to);
  const runScript = async (script: string): Promise<ChildProcess> =>
    runner.kind === 'stateful-pod'
      ? runInPod(runner.etcd.where, await filesContainer(runner.etcd), 'sh', '-c', script)
      : runOnHost(runner.host, `sh -c ${quoted(script)}`);
  return copyMember(member, to, async (folder) => {
    const tar = await runScript(tarScript(folder));
    return Readable.from(archiveFrom(tar, `${folder} of ${member.name}`, signal), {
      objectMode: false,
    });
  });
}

/** Empty for a missing folder. Status 1 of `tar` says that a file grew meanwhile; other failures end the stream. */
const tarScript = (
  folder: string,
): string => `[ -e ${quoted(folder)} ] || exit 0; cd ${quoted(folder)} || exit 2
tar -chf - --exclude='*.tmp' --exclude='*.snap.db' . || [ $? = 1 ]`;

async function* archiveFrom(child: ChildProcess, folder: string, signal: AbortSignal | undefined) {
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error(`${child.spawnfile} has no pipes`);
  const ended = Promise.all([text(stderr), once(child, 'close')]);
  try {
    yield* signal ? addAbortSignal(signal, stdout) : stdout;
    const [said, [status]] = await ended;
    if (status !== 0)
      throw new DrillError(
        `\`tar\` failed in ${folder}: ${said.trim().split('\n')[0]}. If the disk is failing, copy it with \`ddrescue\`.`,
      );
  } finally {
    child.kill();
  }
}
