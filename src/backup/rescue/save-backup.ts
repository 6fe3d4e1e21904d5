import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { drillVersion } from '../../lib/version.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { hashBytes } from '../snapshot/snapshot-file.ts';
import { type Manifest, manifestPath, type Taken } from '../take/manifest.ts';
import { nameOf } from '../take/take-backup.ts';
import { nameFinally, writeText } from '../take/write-stream.ts';
import type { Evidence } from './evidence.ts';
import type { Doubt } from './judge/doubt.ts';
import { type Judgement, reachOf } from './judge/judge.ts';
import type { Replay } from './replay/log.ts';

export interface Result {
  /** Of the database that etcd left, which has no checksum yet. */
  readonly summary: SnapshotSummary;
  readonly applied: Replay;
  readonly doubts: readonly Doubt[];
  readonly isPointInTime: boolean;
}

/** Makes a rebuilt database an ordinary backup in the folder `to`. */
export async function saveBackup(
  { summary, applied, doubts, isPointInTime }: Result,
  { folders, judgement }: Evidence & { readonly judgement: Judgement },
  etcdVersion: string,
  to: string,
): Promise<Taken> {
  const { revision, keys, sha256, members, alarms, orphanedKeys } = summary;
  const takenAt = new Date().toISOString();
  const file = nameOf(takenAt, revision);
  const logs = folders.filter(({ log }) =>
    applied.entries.some(({ stretch }) => log?.stretches.includes(stretch)),
  );
  const member = members.find(({ id }) => id === logs.at(-1)?.log?.memberId) ?? members[0];
  // A restore with etcd 3.4 or older leaves the members of the old cluster in the database.
  const current = members.filter(({ id, isLearner }) => isLearner || judgement.voters.includes(id));
  const listed = isPointInTime || doubts.length > 0 ? members : current;
  const manifest: Manifest = {
    format: 1,
    drillVersion,
    file,
    takenAt,
    verifiedAt: takenAt,
    sizeBytes: summary.sizeBytes + hashBytes,
    sha256,
    revision,
    acknowledgedRevision: revision,
    keys,
    clusterId: judgement.clusterId,
    member: { id: member?.id ?? '', name: member?.name ?? '' },
    members: listed.map(({ name, peerUrls }) => ({ name, peerUrls: [...peerUrls] })),
    etcdVersion,
    storageVersion: summary.version,
    ...(alarms.length > 0 && { alarms: [...alarms] }),
    ...(orphanedKeys && { orphanedKeys }),
    rescued: {
      ...(applied.base.name && { database: applied.base.name }),
      logs: logs.map(({ name }) => name),
      lastEntry: reachOf(applied),
      doubts: doubts.map(({ code }) => code),
      ...(isPointInTime && { isPointInTime }),
    },
  };
  return nameAsBackup(summary.path, manifest, to);
}

/** Gives a database its checksum and its manifest, and moves both into the folder `to` on the same disk. */
export async function nameAsBackup(
  database: string,
  manifest: Manifest,
  to: string,
): Promise<Taken> {
  await appendFile(database, Buffer.from(manifest.sha256, 'hex'), { flush: true });
  await writeText(manifestPath(database), `${JSON.stringify(manifest, null, 2)}\n`);
  const path = join(to, manifest.file);
  // The backup last, so that every backup with a final name has a manifest.
  await nameFinally(to, [
    [manifestPath(database), manifestPath(path)],
    [database, path],
  ]);
  return { path, manifest };
}
