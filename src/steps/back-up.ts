import { join } from 'node:path';
import { acknowledged } from '../backup/take/acknowledged.ts';
import { MemberLags, takeBackup } from '../backup/take/take-backup.ts';
import { writeStream } from '../backup/take/write-stream.ts';
import type { Member } from '../cluster/member.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { privateFolder } from '../lib/private-folder.ts';
import { ownPrefix } from '../record/history/whole-range.ts';
import type { Stage } from '../run/stage.ts';
import { openSnapshot } from '../backup/snapshot/open-snapshot.ts';
import { liveKeys } from '../backup/snapshot/revisions.ts';
import { openSnapshotFile } from '../backup/snapshot/snapshot-file.ts';

/** Result of a backup of one member. */
export type BackedUp =
  | { readonly kind: 'taken'; readonly revision: number }
  | {
      readonly kind: 'refused';
      readonly reason: string;
      /** The member lacks acknowledged writes; otherwise its snapshot was corrupt or incomplete. */
      readonly lags: boolean;
    };

/**
 * Takes a backup of one member into the run's folder and records its contents for `backupsComplete()`.
 * Without `verify` it accepts any snapshot, as `etcdctl snapshot save` does.
 */
export async function backUp(
  { cluster, folder, nowMs, observe }: Pick<Stage, 'cluster' | 'folder' | 'nowMs' | 'observe'>,
  member: Member,
  { verify }: { readonly verify: boolean },
): Promise<BackedUp> {
  const to = privateFolder(join(folder, 'backups'));
  const beganMs = nowMs();
  try {
    const unverified = join(to, `unverified-${member.name}-${Math.round(beganMs)}.db`);
    if (!verify) await writeStream(member.client, unverified);
    const path = verify ? await takeVerified(cluster, member, to) : unverified;
    const { revision } = await openSnapshot(path);
    // The keys and values of others may be secret.
    const contents = contentsOf(path).filter(
      ([key]) => !cluster.isShared || key.startsWith(ownPrefix),
    );
    observe('backup', { beganMs, revision, contents }, member);
    return { kind: 'taken', revision };
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== exitCode.violated) throw error;
    observe('backup-refused', { beganMs, reason: error.message }, member);
    return { kind: 'refused', reason: error.message, lags: error instanceof MemberLags };
  }
}

/** Backs up a healthy member; a rejected backup is a violation. */
export async function backUpHealthy(
  stage: Parameters<typeof backUp>[0],
  member: Member,
  options: { readonly verify: boolean },
): Promise<void> {
  const end = await backUp(stage, member, options);
  if (end.kind === 'taken') return;
  throw new DrillError(
    `The backup of ${member.name} was rejected although it is healthy: ${end.reason}`,
    exitCode.violated,
  );
}

async function takeVerified(
  { members, extraElectionMs: extraMs = 0 }: Stage['cluster'],
  { client: source }: Member,
  folder: string,
): Promise<string> {
  const known = await acknowledged(
    members.map(({ client }) => client),
    undefined,
    extraMs,
  );
  return (await takeBackup({ source, known, folder, extraMs, now: () => new Date() })).path;
}

/** Key, value and revision of every live key. */
function contentsOf(path: string): [string, string, number][] {
  using file = openSnapshotFile(path);
  return Array.from(liveKeys(file), ({ key, value, modRevision }) => [
    key.toString(),
    value.toString(),
    modRevision,
  ]);
}
