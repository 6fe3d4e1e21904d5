import { join, resolve } from 'node:path';
import minorOf from 'semver/functions/minor.js';
import type { IdentifiedMember } from '../../cluster/external/identify-members.ts';
import { lacksKeys } from '../../facts/lacks-keys.ts';
import { advice } from '../../lib/advice.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import {
  identityOf,
  newestBackup,
  newestFinds,
  oldestBackupMs,
  whyForeign,
} from './newest-backup.ts';
import { backupsIfAny } from './backup-folder.ts';
import { requireIntact } from './verify-backup.ts';

/** Requires a backup of this cluster that is intact and less than a day old, in the folder `backup`. `waiver` says how to do without. */
export async function requireBackup(
  members: readonly IdentifiedMember[],
  file: string,
  backup: string,
  waiver: string,
): Promise<void> {
  if (members.length === 0) return;
  const folder = resolve(backup);
  const backups = await backupsIfAny(folder);
  const cluster = identityOf(members);
  const { clusterId, revision, askedMs: nowMs } = cluster;
  const { lostKeys, staleMembers } = newestFinds(backups, cluster) ?? {};
  const damage = lostKeys
    ? lacksKeys(lostKeys)
    : staleMembers &&
      members.some(({ status }) => minorOf(status.version) >= 7) &&
      'has members that the cluster did not list, and etcd 3.7 counts those for the quorum after a restart. If one was being removed at that time, take a new backup';
  if (damage)
    throw new DrillError(
      `The newest backup ${damage}. ${advice`diagnose --on ${file} --backup ${join(backup)}`} says what to do.`,
    );
  const newest = newestBackup(backups, nowMs, clusterId);
  const refuse = (what: string): never => {
    const take = advice`backup --on ${file} --to ${join(backup)}`;
    throw new DrillError(`${what}. Take one with ${take}, or ${waiver}.`);
  };
  if (newest === undefined)
    return refuse(`There is no complete backup of this cluster in ${folder}`);
  const { path, manifest } = newest;
  const ageMs = nowMs - Date.parse(manifest.takenAt);
  if (ageMs > oldestBackupMs) refuse(`The newest backup, ${path}, is ${formatDuration(ageMs)} old`);
  const foreign = await whyForeign(newest, cluster);
  if (foreign === 'higher-revision')
    refuse(
      `The newest backup, ${path}, ends at revision ${manifest.revision}, but the cluster is at ${revision}: it began anew since, or is another one`,
    );
  await requireIntact(path);
  if (foreign === 'other-data')
    refuse(
      `The newest backup, ${path}, has other data than the cluster had at revision ${manifest.revision}: the cluster was rebuilt or restored since, or is another one`,
    );
}
