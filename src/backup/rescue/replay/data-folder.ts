import { closeSync, constants, openSync, writeFileSync } from 'node:fs';
import { chmod, copyFile, mkdir, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DrillError } from '../../../lib/errors.ts';
import { contentPath } from '../../packed/snapshot-source.ts';
import { openSnapshotFile } from '../../snapshot/snapshot-file.ts';
import { headOf } from '../read-database.ts';
import { encode, type Message, numbered } from '../wal/protobuf.ts';
import { type Checksum, framed, recordTypes } from '../wal/records.ts';
import { encodeSnapFile, encodeVoters, type RaftSnapshot } from '../wal/snap-file.ts';
import { guestId, visitOf } from './guest.ts';
import type { Log } from './log.ts';

export const databaseIn = (folder: string): string => join(folder, 'member/snap/db');

/** The index of the last entry in the folder of a replay. */
export const removalIndexOf = ({ lastIndex }: Log): number => lastIndex + 2;

/** Writes the data folder of a member that has this database, and knows that these entries are committed. */
export async function writeDataFolder(folder: string, log: Log): Promise<void> {
  const { base, term } = log;
  for (const part of ['snap', 'wal'])
    await mkdir(join(folder, 'member', part), { recursive: true, mode: 0o700 });
  const snapshot = { index: base.index, term, voters: base.members.map(({ id }) => id) };
  if (base.index > 0) {
    const name = `member/snap/${nameOf(term, base.index)}.snap`;
    await writeFile(join(folder, name), encodeSnapFile(snapshot, v2StoreOf(base)));
  }
  const written = await Promise.allSettled([
    copyDatabase(base, databaseIn(folder)),
    writeLog(join(folder, `member/wal/${nameOf(0, 0)}.wal`), snapshot, log),
  ]);
  for (const each of written) if (each.status === 'rejected') throw each.reason;
}

const nameOf = (...numbers: readonly number[]): string =>
  numbers.map((number) => number.toString(16).padStart(16, '0')).join('-');

/** Up to 3.5, etcd takes its members and its version from the store of the v2 API. */
function v2StoreOf({ members, clusterVersion }: Log['base']): string {
  const values = members.map(({ id, name, peerUrls, clientUrls, isLearner }) => [
    id,
    {
      raftAttributes: JSON.stringify({ peerURLs: peerUrls, isLearner }),
      attributes: JSON.stringify({ name, clientURLs: clientUrls }),
    },
  ]);
  const cluster = {
    members: Object.fromEntries(values),
    ...(clusterVersion && { version: clusterVersion }),
  };
  return JSON.stringify({ Root: nodeOf('', { 0: cluster, 1: {} }) });
}

function nodeOf(path: string, content: string | object): object {
  if (typeof content === 'string') return { Path: path, Value: content };
  const children = Object.entries(content).map(([name, child]: [string, string | object]) => [
    name,
    nodeOf(`${path}/${name}`, child),
  ]);
  return { Path: path || '/', Children: Object.fromEntries(children) };
}

async function copyDatabase(
  { name, path, copy, transaction }: Log['base'],
  to: string,
): Promise<void> {
  if (path === undefined) return;
  await copyFile(contentPath({ path, copy }), to, constants.COPYFILE_FICLONE);
  await chmod(to, 0o600);
  if (headOf(name, { path, copy }).transaction !== transaction)
    throw new DrillError(`${path} changed while drill read it. Stop that etcd, or use \`--on\`.`);
  await trimDatabase(to);
}

/** Cuts off a checksum, and the room that etcd keeps for growth. */
export async function trimDatabase(path: string): Promise<void> {
  using file = openSnapshotFile(path);
  const { pageCount, pageSize } = file.database.meta;
  await truncate(path, pageCount * pageSize);
}

async function writeLog(path: string, snapshot: RaftSnapshot, entries: Log): Promise<void> {
  const commit = removalIndexOf(entries);
  const id = guestId(commit);
  using log = openLog(path);
  log.write(recordTypes.crc, []);
  // With a cluster id of its own, no real member would talk to it.
  log.write(recordTypes.metadata, numbered(id, id));
  log.write(recordTypes.snapshot, numbered(0, 0));
  let { term } = snapshot;
  if (snapshot.index > 0)
    log.write(recordTypes.snapshot, numbered(snapshot.index, term, encodeVoters(snapshot.voters)));
  await entries.forEach(({ changesMembers, term: own, index, data }) => {
    term = own;
    log.write(recordTypes.entry, numbered(Number(changesMembers), term, index, data));
  });
  for (const [at, data] of visitOf(id).entries())
    log.write(recordTypes.entry, numbered(1, term, commit - 1 + at, data));
  log.write(recordTypes.state, numbered(term, 0, commit));
  log.flush();
}

const framesPerWrite = 32;

function openLog(path: string) {
  const file = openSync(path, 'wx', 0o600);
  const checksum: Checksum = {};
  const frames: Buffer[] = [];
  const flush = (): void => writeFileSync(file, Buffer.concat(frames.splice(0)));
  const write = (type: number, message: Message): void => {
    if (frames.push(framed(type, encode(message), checksum)) >= framesPerWrite) flush();
  };
  return { write, flush, [Symbol.dispose]: () => closeSync(file) };
}
