import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { contentPath, type UnpackedCopy } from '../../backup/packed/snapshot-source.ts';
import { type Cluster, withElection } from '../../cluster/cluster.ts';
import type { Member } from '../../cluster/member.ts';
import { restoreTool } from '../../etcd/restore-tool.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Phase } from '../../lib/phase.ts';
import { enterFolder, type Folders, hasSeparateLog } from '../data-folder.ts';
import type { NearHost } from '../hosts/data-host.ts';
import { startedHost } from '../hosts/started.ts';
import { command, runCommand } from '../step.ts';
import { storesOf } from '../stores.ts';
import { keeping, type NewCluster, restoring, swapping, untagging } from './data-commands.ts';
import { suffixes } from './state.ts';

export interface Restore {
  readonly snapshot: string;
  /** Where the bytes are, if the snapshot is packed. */
  readonly copy?: UnpackedCopy | undefined;
  /**
   * Added to the revision. Everything below counts as compacted, so that clients which remember a
   * revision of the old cluster get an error, instead of waiting for it.
   */
  readonly bump?: number;
  /** The snapshot is a raw copy of a database. */
  readonly isRaw?: true | undefined;
}

export interface RestoredInto {
  readonly members: readonly Member[];
  readonly token: string;
}

const electsWithinMs = 30_000;
const filesWithinMs = 10 * 60_000;
/** etcd allocates a file of its log, and the next one. */
const newLogBytes = 2 * 64_000_000;

/**
 * Replaces a cluster by a new one from a snapshot: stops all members, restores their files, starts them
 * and waits for a leader. The old data is lost. Call it in `beginEpoch`, so that no client writes before
 * the restored state is recorded.
 */
export async function restoreMembers(
  cluster: Pick<Cluster, 'members' | 'elects' | 'renew' | 'extraElectionMs'>,
  restore: Restore,
  phase: Phase,
): Promise<void> {
  const { members } = cluster;
  // Faster than a stop, which waits for watches and saves what is replaced anyway.
  await phase('stop', () => allSettled(members.filter(isAlive).map((member) => member.kill())));
  await phase('restore', () => restoreStopped(members, restore));
  cluster.renew();
  await phase('start', () => allSettled(members.map((member) => member.start())));
  await phase('elect', () => cluster.elects({ within: withElection(cluster, electsWithinMs) }));
}

const isAlive = ({ state }: Member): boolean => state === 'running' || state === 'paused';

/**
 * Replaces the files of stopped members by those of a snapshot, with the tool of each member's etcd version. If the tool
 * rejects the snapshot, the old files stay, unless the disk had no room for both.
 */
export async function restoreStopped(
  members: readonly Member[],
  { snapshot: path, copy, bump, isRaw }: Restore,
  // A new token gives new ids, so that no member of the old cluster can join by mistake.
  into: RestoredInto = { members, token: `drill-${randomUUID()}` },
): Promise<void> {
  const running = members.find(isAlive);
  if (running)
    throw new DrillError(
      `${running.name} is ${running.state}, and its files can only be replaced while it is not: stop it first.`,
    );
  // A version that cannot restore is refused before any member changes.
  for (const { image } of members) restoreTool(image.version, { bump });
  const backup = { path, copy };
  const sizeBytes = statSync(contentPath(backup), { throwIfNoEntry: false })?.size ?? 0;
  const peers = into.members.map(({ name, peerUrl }) => ({ name, peerUrls: [peerUrl] }));
  await allSettled(
    members.map((member) => {
      const { version } = member.image;
      const cluster = { members: peers, token: into.token, bump, isRaw, version };
      return member.files((files) =>
        replaceData(startedHost(member, files, backup), cluster, sizeBytes),
      );
    }),
  );
}

async function replaceData(host: NearHost, cluster: NewCluster, sizeBytes: number): Promise<void> {
  const { member, files, backupPath } = host;
  const restore = { id: randomUUID().slice(0, 8) };
  const attempt = 'drill-restoring';
  const run = (lines: readonly string[]): Promise<string> =>
    runCommand(command(files, lines, { withinMs: filesWithinMs }));
  const discarding = `rm -rf ${member.dataFolder}/${attempt}`;
  await run([discarding, ...makingRoom(member, sizeBytes)]);
  try {
    await runCommand(restoring(host, cluster, backupPath, attempt));
  } catch (error) {
    await run([discarding]);
    throw error;
  }
  const old = storesOf(member).map((store) => store.folder(suffixes(restore).old));
  await run([
    ...enterFolder(member),
    ...keeping(member, restore, attempt),
    ...swapping(member, restore),
    untagging(member, restore),
    `rm -rf ${attempt} ${old.join(' ')}`,
  ]);
}

/** Creates the folders. On a disk that is too small for the old and the restored data, the old data goes first. */
function makingRoom(member: Folders, sizeBytes: number): string[] {
  const needs = new Map([[member.dataFolder, sizeBytes + newLogBytes]]);
  if (hasSeparateLog(member)) needs.set(member.logFolder, newLogBytes);
  const fits = [...needs].map(
    ([folder, bytes]) => `[ $(($(stat -fc '%a * %S' ${posix.dirname(folder)}))) -ge ${bytes} ]`,
  );
  const folders = [...needs.keys()].join(' ');
  return [`${fits.join(' && ')} || rm -rf ${folders}`, `mkdir -p -m 700 ${folders}`];
}
