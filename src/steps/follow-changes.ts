import { join } from 'node:path';
import { readCatalog } from '../backup/continuous/files/chains.ts';
import { momentsIn } from '../backup/continuous/files/change-file.ts';
import type { FollowEvent } from '../backup/continuous/follow/follow-event.ts';
import { follow } from '../backup/continuous/follow/follow.ts';
import { findMoment } from '../backup/continuous/moment/find-moment.ts';
import { saveMoment } from '../backup/continuous/moment/save-moment.ts';
import type { Backup } from '../backup/take/take-backup.ts';
import type { Member } from '../cluster/member.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { privateFolder } from '../lib/private-folder.ts';
import { eventually } from '../lib/wait.ts';
import type { Stage } from '../run/stage.ts';

/** What `drill backup --follow` does, until it is disposed. */
export interface Follower extends AsyncDisposable {
  /** The full backup that it began with. */
  readonly backup: Backup;
  /** The member that it follows now, or followed last. */
  member(): Member;
  /** Waits until the revision is on the disk. */
  reaches(revision: number): Promise<void>;
  /** Replays the changes up to a revision, and saves the result as a backup. */
  replay(revision: number): Promise<Backup>;
}

const withinMs = 60_000;

/** Takes a full backup into the run's folder, and then saves every change of the cluster beside it. */
export async function followChanges({
  cluster,
  folder: runFolder,
  observe,
}: Pick<Stage, 'cluster' | 'folder' | 'observe'>): Promise<Follower> {
  const folder = privateFolder(join(runFolder, 'backups'));
  const stop = new AbortController();
  let [followed, savedRevision] = ['', 0];
  let first: Backup | undefined;
  const tell = (told: FollowEvent): void => {
    if (told.event === 'saved') return void (savedRevision = told.position.revision);
    if (told.event === 'following' && cluster.members.some(({ name }) => name === told.member))
      followed = told.member;
    observe('follower', JSON.parse(JSON.stringify(told)));
  };
  const following = follow({
    folder,
    isOnce: false,
    signal: stop.signal,
    tell,
    readTargets: async () => cluster.members.map(({ client }) => client.target),
    onBackup: async (backup) => void (first ??= backup),
  });
  // An error of the follower ends every wait, and is thrown there or at the end.
  following.catch((error: unknown) => stop.abort(error));
  const until = <T>(subject: string, check: () => T | undefined): Promise<T> =>
    eventually({ subject, withinMs, code: exitCode.violated, signal: stop.signal }, check);
  await using running = new AsyncDisposableStack();
  running.defer(async () => {
    stop.abort();
    await following;
  });
  const backup = await until('the first full backup', () => (followed ? first : undefined));
  const held = running.move();
  return {
    backup,
    member: () => cluster.member(followed),
    async reaches(revision) {
      await until(`revision ${revision} on the disk`, () => savedRevision >= revision || undefined);
    },
    replay: (revision) => replayUpTo(revision, folder, { cluster, observe }),
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

async function replayUpTo(
  revision: number,
  folder: string,
  { cluster, observe }: Pick<Stage, 'cluster' | 'observe'>,
): Promise<Backup> {
  const [{ image } = {}] = cluster.members;
  if (image === undefined) throw new DrillError('The cluster has no member.');
  const engine = await connectEngine({ env: process.env });
  const catalog = await readCatalog(folder);
  const { path, manifest, base } = await saveMoment(findMoment(catalog, { revision }), catalog, {
    to: momentsIn(folder),
    etcdFor: async () => ({ kind: 'image', engine, ...image }),
    warn: (reason) => observe('replay-warning', { reason }),
  });
  observe('replayed', { revision, keys: manifest.keys, from: base.manifest.revision });
  return { path, manifest };
}
