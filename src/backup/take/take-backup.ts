import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import minorOf from 'semver/functions/minor.js';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { MemberStatus } from '../../etcd/admin-answers.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import type { FoundCluster } from '../../etcd/find-members.ts';
import { type OpenOptions, openSnapshot, type SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { drillVersion } from '../../lib/version.ts';
import { eventually } from '../../lib/wait.ts';
import { type Acknowledged, isCurrent } from './acknowledged.ts';
import {
  compareData,
  type CompareOptions,
  countKeys,
  type DataComparison,
} from './compare-data.ts';
import { manifestPath, type Manifest } from './manifest.ts';
import { partPath } from './part-files.ts';
import { nameFinally, writeAndRead, writeText } from './write-stream.ts';

/** A verified backup that contains every write acknowledged before it was taken. */
export interface Backup {
  readonly path: string;
  readonly manifest: Manifest;
  /** Absent if the members were not to be compared. */
  readonly comparison?: DataComparison;
  /** The version to which a downgrade is enabled. */
  readonly downgradeTo?: string;
  /** How many keys have a lease that the file lacks. */
  readonly orphanedKeys?: number;
  /** The snapshot contains objects of Kubernetes. */
  readonly isOfKubernetes?: true;
}

export interface BackupRequest extends Omit<CompareOptions, 'sourceCount'> {
  readonly source: EtcdClient;
  /** See `acknowledged`; undefined for a survivor, whose cluster has no leader to ask. */
  readonly known: Acknowledged | undefined;
  /** To compare the data of its members; or why they are unknown. */
  readonly cluster?: FoundCluster | string;
  /** For a survivor: the ids of the members that are known to have no newer data. */
  readonly notNewer?: readonly string[];
  /** For the manifest. */
  readonly rejectedMembers?: readonly string[];
  readonly folder: string;
  readonly now: () => Date;
  /** How much longer than usual an election of this cluster may take. */
  readonly extraMs?: number;
}

/** The member lacks writes that the cluster has acknowledged. */
export class MemberLags extends DrillError {}

/** A follower that needs longer counts as lagging. */
const caughtUpWithinMs = 5000;

/**
 * Saves a snapshot of one member. The file gets its final name only after it was verified: it is
 * intact, and has every write that the cluster had acknowledged before. Throws a `DrillError` and
 * removes the file otherwise, with exit code 1 if the snapshot is at fault (`MemberLags` if it is only
 * old). A killed process leaves a file for `removeLeftovers`.
 */
export async function takeBackup(request: BackupRequest): Promise<Backup> {
  const { source, folder, now, signal } = request;
  const known = request.known ?? (await stateOf(source));
  const status = await caughtUp(request, known);
  const takenAt = now().toISOString();
  const part = partPath(folder, nameOf(takenAt, status.revision));
  const made = [part];
  try {
    let sourceCount: CompareOptions['sourceCount'];
    // The member counts its keys while the file is verified.
    const onRevision = (revision: number): void => {
      if (request.cluster) sourceCount = countKeys(source, revision);
    };
    const summary = await writeAndRead(source, part, signal, (hashing) =>
      readBack(source, part, { hashing, onRevision }),
    );
    if (summary.revision < known.revision) throw lags(source, summary.revision, known);
    // A survivor may have the last copy, and the keys are not affected.
    if (request.known) await refuseAhead(source, status, summary);
    if (summary.alarms.some(({ alarm }) => alarm === 'CORRUPT')) throw corrupt(source);
    const comparison = request.cluster
      ? await compareData(source, summary, request.cluster, { ...request, sourceCount })
      : undefined;
    const file = nameOf(takenAt, summary.revision);
    const members = await membersIn(summary, source);
    const others = members.filter(({ id }) => id !== status.memberId);
    const staleMembers = minorOf(status.version) < 6 ? 0 : summary.members.length - members.length;
    const manifest: Manifest = {
      ...manifestOf({ ...summary, members }, status, known),
      ...(request.known === undefined && { survivor: true }),
      ...memberLists(request, others, comparison),
      ...(comparison?.lostKeys && { lostKeys: comparison.lostKeys }),
      ...(summary.orphanedKeys && { orphanedKeys: summary.orphanedKeys }),
      ...(staleMembers > 0 && { staleMembers }),
      file,
      takenAt,
      verifiedAt: now().toISOString(),
      member: { id: status.memberId, name: nameIn(summary, status) },
    };
    // Reading the file takes long enough for an interrupt.
    signal?.throwIfAborted();
    const path = join(folder, file);
    const named = partPath(folder, file);
    made.push(named, manifestPath(named), manifestPath(path));
    await writeText(manifestPath(named), `${JSON.stringify(manifest, null, 2)}\n`);
    // Renames the backup last, so that every backup with a final name has a manifest.
    await nameFinally(folder, [
      [part, named],
      [manifestPath(named), manifestPath(path)],
      [named, path],
    ]);
    const { downgradeTo, orphanedKeys } = summary;
    return {
      path,
      manifest,
      ...(comparison && { comparison }),
      ...(downgradeTo && { downgradeTo }),
      ...(orphanedKeys && { orphanedKeys }),
      ...(summary.kubernetes && { isOfKubernetes: true }),
    };
  } catch (error) {
    for (const path of made) await rm(path, { force: true });
    throw error;
  }
}

/** The members that a person has to look at. */
function memberLists(
  { known, notNewer = [], rejectedMembers = [] }: BackupRequest,
  others: SnapshotSummary['members'],
  comparison: DataComparison | undefined,
): Partial<Manifest> {
  const { different = [] } = comparison ?? {};
  const silent = known ? [] : others.filter(({ id }) => !notNewer.includes(id));
  // A member that has never started has no name.
  const names = silent.map(({ id, name }) => name || id);
  return {
    ...(names.length > 0 && { silentMembers: names.toSorted() }),
    ...(different.length > 0 && { differingMembers: [...different] }),
    ...(rejectedMembers.length > 0 && { rejectedMembers: [...rejectedMembers] }),
  };
}

/** What a member without a leader has applied. */
async function stateOf(source: EtcdClient): Promise<Acknowledged> {
  const { clusterId, revision } = await openAdmin(source).status();
  return { clusterId, revision };
}

/** Reads the written file again, to find damage. */
async function readBack(
  source: EtcdClient,
  part: string,
  options: OpenOptions,
): Promise<SnapshotSummary> {
  try {
    return await openSnapshot(part, options);
  } catch (error) {
    const local = systemErrorOf(error);
    if (local !== undefined)
      throw new DrillError(
        `The snapshot of ${source.target.member} cannot be read back from ${part}: ${local.message}. Check the disk, or name another folder with \`--to\`; no partial file is left.`,
        undefined,
        error,
      );
    if (!(error instanceof DrillError)) throw error;
    throw new DrillError(
      `The snapshot of ${source.target.member} is invalid, or was damaged on its way to the disk: ${error.message}`,
      exitCode.violated,
      error,
    );
  }
}

/** One wrong bit in the revision of its last compaction is enough, and no other member can be compared at that revision. */
async function refuseAhead(
  source: EtcdClient,
  { memberId }: MemberStatus,
  { revision }: SnapshotSummary,
): Promise<void> {
  // The last snapshot of a dying member is worth keeping.
  const status = await openAdmin(source)
    .status()
    .catch(() => undefined);
  if (status?.memberId === memberId && status.revision < revision)
    throw new DrillError(
      `The snapshot of ${source.target.member} ends at revision ${revision}, but that member is only at ${status.revision}: its database is damaged. Take the backup from another member, and replace this one.`,
      exitCode.violated,
    );
}

/** An error of this host, which is not the member's fault. */
function systemErrorOf(error: unknown): Error | undefined {
  if (!(error instanceof Error)) return undefined;
  return 'syscall' in error ? error : systemErrorOf(error.cause);
}

/** Names sort by time. */
export const nameOf = (takenAt: string, revision: number): string =>
  `etcd-${takenAt.replaceAll(/[^0-9TZ]/g, '')}-r${revision}.db`;

/** Waits until the member has what the cluster acknowledged; an isolated one never does. */
async function caughtUp(
  { source, signal, extraMs = 0 }: BackupRequest,
  known: Acknowledged,
): Promise<MemberStatus> {
  const admin = openAdmin(source);
  let seen: MemberStatus | undefined;
  try {
    return await eventually(
      {
        subject: `an answer from ${source.target.member}`,
        withinMs: caughtUpWithinMs + extraMs,
        code: exitCode.couldNotRun,
        ...(signal && { signal }),
      },
      async () => {
        const status = await admin.status();
        seen = status;
        if (status.clusterId !== known.clusterId) throw elsewhere(source, status, known);
        if (status.errors.some((text) => /alarm:\s*CORRUPT/.test(text))) throw corrupt(source);
        if (status.revision < known.revision) return undefined;
        return (await isCurrent(source, status, known)) ? status : undefined;
      },
    );
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof DrillError && error.code === exitCode.violated) throw error;
    throw seen === undefined ? error : lags(source, seen.revision, known);
  }
}

function lags(source: EtcdClient, revision: number, known: Acknowledged): MemberLags {
  const sign =
    revision < known.revision
      ? `it is at revision ${revision}, but the cluster has acknowledged revision ${known.revision}`
      : 'it cannot confirm with the leader that its data is current';
  return new MemberLags(
    `${source.target.member} lags or is isolated: ${sign}. Take the backup from another member, and check this one.`,
    exitCode.violated,
  );
}

const elsewhere = (
  source: EtcdClient,
  { clusterId }: MemberStatus,
  known: Acknowledged,
): DrillError =>
  new DrillError(
    `${source.target.member} is in cluster ${clusterId}, but the other endpoints are in cluster ${known.clusterId}. Name the endpoints of one cluster.`,
    exitCode.violated,
  );

const corrupt = (source: EtcdClient): DrillError =>
  new DrillError(
    `${source.target.member} has the alarm CORRUPT: its data may be wrong. \`drill diagnose\` finds the member that differs, if one still does, and says how to end the alarm. Keep the backups from before it.`,
    exitCode.violated,
  );

/** A restore with etcd 3.4 or older leaves the members of the old cluster in the database. */
async function membersIn({ members }: SnapshotSummary, source: EtcdClient) {
  const listed = await openAdmin(source)
    .memberList({ linearizable: false })
    .catch(() => []);
  const current = members.filter(({ id }) => listed.some((each) => each.id === id));
  return current.length > 0 ? current : members;
}

/** From the verified file, because another request to the member could fail. */
const nameIn = ({ members }: SnapshotSummary, { memberId }: MemberStatus): string =>
  members.find(({ id }) => id === memberId)?.name ?? '';

const manifestOf = (
  summary: SnapshotSummary,
  status: MemberStatus,
  known: Acknowledged,
): Omit<Manifest, 'file' | 'takenAt' | 'verifiedAt' | 'member'> => ({
  format: 1,
  drillVersion,
  sizeBytes: summary.sizeBytes,
  sha256: summary.sha256,
  revision: summary.revision,
  acknowledgedRevision: known.revision,
  keys: summary.keys,
  clusterId: known.clusterId,
  members: summary.members.map(({ name, peerUrls }) => ({ name, peerUrls: [...peerUrls] })),
  etcdVersion: status.version,
  storageVersion: summary.version,
  ...(summary.alarms.length > 0 && { alarms: [...summary.alarms] }),
});
