import { rehearsalAssertions } from '../assertions/rehearsal-checks.ts';
import { type ClusterSpec, parseClusterSpec } from '../cluster/spec.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import { defaultQuotaBytes } from '../etcd/quota.ts';
import { countKeys } from '../etcd/read-keys.ts';
import { allSettled } from '../lib/all-settled.ts';
import { DrillError } from '../lib/errors.ts';
import { type Rehearsal, rehearsalObservation } from '../record/rehearsal.ts';
import type { BareStage } from '../run/bare-stage.ts';
import type { BareScenario } from '../run/scenario.ts';
import type { SnapshotSummary } from '../backup/snapshot/open-snapshot.ts';
import type { PrefixCounts } from '../backup/snapshot/prefixes.ts';
import { isRescued, type Manifest } from '../backup/take/manifest.ts';
import { hadOtherWrites } from '../backup/take/other-history.ts';
import { disagreements } from '../backup/take/verify-backup.ts';
import { found } from './found.ts';
import {
  awaitHealth,
  type InspectOptions,
  inspectRestored,
  writeOnce,
} from './inspect-restored.ts';
import { type NextMinor, tryNextMinor } from './next-minor.ts';
import { restoreCluster } from './restore-cluster.ts';
import { isCompacted, isFutureRevision } from '../etcd/error.ts';

export interface RehearsalPlan extends InspectOptions {
  readonly snapshot: SnapshotSummary;
  readonly manifest: Manifest | undefined;
  /** Absent: etcd's default. */
  readonly quotaBytes: number | undefined;
  /** Of a user of the backed-up cluster. Absent: the certificate of `root`. */
  readonly credentials: EtcdTarget['credentials'];
  /** Endpoints of the live cluster to compare with. */
  readonly live: readonly EtcdTarget[] | undefined;
  readonly nextMinor: NextMinor;
  /** Only for a moment of saved changes. */
  readonly changes?: Rehearsal['changes'];
  /** Leaves the restored cluster running. */
  readonly keep: boolean;
}

/**
 * Restores a backup into a private cluster and compares every key with the file. The file and the
 * cluster that it came from are only read. Keys and values stay out of the record: it has no load, so
 * the history is empty, and the observations count keys by prefix.
 */
export const rehearsalDrill = (plan: RehearsalPlan): BareScenario => ({
  kind: 'bare-scenario',
  definition: {
    summary: 'Restores a backup into a private cluster and compares every key with the file.',
    assertions: rehearsalAssertions.map((make) => make()),
  },
  credentials: plan.credentials,
  timeline: (stage) => rehearse(plan, stage),
});

/** What the private cluster is made of. */
export function rehearsalSpec(
  members: number,
  { quotaBytes, snapshot }: Pick<RehearsalPlan, 'quotaBytes' | 'snapshot'>,
  etcdVersion: string,
): ClusterSpec {
  // A database above the default quota gets more room, so that the other checks can run.
  const room = 2 * snapshot.databaseBytes;
  const quota = quotaBytes ?? (room < defaultQuotaBytes ? undefined : room);
  // etcd logs the keys of slow requests as warnings.
  const quiet = etcdVersion.startsWith('3.3.')
    ? '--log-package-levels=*=ERROR'
    : '--log-level=error';
  return parseClusterSpec({
    members,
    // Without client certificates, every user of this machine could read the secrets in the backup.
    tls: true,
    ...(quota !== undefined && { quotaBytes: quota }),
    extraFlags: [quiet],
  });
}

async function rehearse(plan: RehearsalPlan, stage: BareStage): Promise<void> {
  const { snapshot, manifest, live, nextMinor, keep } = plan;
  const { members, signal, step } = stage;
  const [first, ...others] = members;
  if (first === undefined) throw new Error('a cluster without members was prepared');
  const observe = (facts: Partial<Rehearsal>): void => stage.observe(rehearsalObservation, facts);

  observe(factsOfFile(plan));
  if (live !== undefined)
    observe({
      live: await step('ask the live cluster', () => askLive(live, snapshot, manifest?.clusterId)),
    });

  const write = await restore(plan, first, stage);
  await stage.started();
  const { prefixes, ...restored } = await inspectRestored(
    [first, ...others],
    snapshot,
    plan,
    stage,
  );
  const peakMemoryBytes = process.resourceUsage().maxRSS * 1024;
  observe({
    restored: { ...restored, write },
    prefixes: prefixRows(snapshot.prefixes, prefixes),
    peakMemoryBytes,
  });

  // The memory may not be enough for both clusters.
  if (nextMinor.image.kind === 'found' && !keep)
    await step('stop the restored cluster', () => allSettled(members.map((one) => one.kill())));
  observe({ nextMinor: await tryNextMinor(nextMinor, snapshot, stage) });
  signal.throwIfAborted();
}

/** Measures the recovery; returns the revision of the first write. */
async function restore(
  { snapshot }: RehearsalPlan,
  first: BareStage['members'][number],
  { members, signal, recovery, nowMs }: BareStage,
) {
  let write: Awaited<ReturnType<typeof writeOnce>> | undefined;
  try {
    await recovery('restore the backup', nowMs(), async (phase) => {
      await restoreCluster(members, snapshot, phase, signal);
      write = await phase('first write', () => writeOnce(first.client, signal));
      await phase('full health', () => awaitHealth(members, signal));
    });
  } catch (error) {
    // A cluster that answers, but is not healthy, can still be compared.
    if (write === undefined || signal.aborted) throw error;
  }
  if (write === undefined) throw new Error('the restore ended without a write');
  return write;
}

function factsOfFile({
  snapshot,
  manifest,
  quotaBytes,
  changes,
}: RehearsalPlan): Partial<Rehearsal> {
  const { prefixes, kubernetes: _, copy: _copy, ...summary } = snapshot;
  return {
    snapshot: summary,
    manifest: manifest ? { ...manifest, ...(isRescued(manifest) && { isRescued: true }) } : null,
    manifestErrors: manifest === undefined ? [] : disagreements(snapshot, manifest),
    quota: { bytes: quotaBytes ?? defaultQuotaBytes, isDefault: quotaBytes === undefined },
    prefixes: prefixRows(prefixes, undefined),
    ...(changes && { changes }),
  };
}

/** Counts in the file, next to those of the restored cluster. */
function prefixRows(
  { rows, others }: PrefixCounts,
  served: PrefixCounts | undefined,
): Rehearsal['prefixes'] {
  const servedRows = new Map(served?.rows.map(({ prefix, ...counts }) => [prefix, counts]));
  const none = served === undefined ? null : { keys: 0, bytes: 0 };
  const hasOthers = others.keys > 0 || (served?.others.keys ?? 0) > 0;
  return [
    ...rows.map((row) => ({ ...row, served: servedRows.get(row.prefix) ?? none })),
    ...(hasOthers ? [{ prefix: null, ...others, served: served?.others ?? null }] : []),
  ];
}

/**
 * Counts the keys of a live cluster at the revision of the backup, at every endpoint that
 * answers. The number counts only if the last writes show that it is the cluster of the backup.
 */
export async function askLive(
  endpoints: readonly EtcdTarget[],
  backup: Pick<SnapshotSummary, 'path' | 'copy' | 'revision'>,
  backupClusterId?: string,
): Promise<NonNullable<Rehearsal['live']>> {
  const reasons: string[] = [];
  const counts = [];
  /** Members that answered, and contradict the backup. */
  const objections: string[] = [];
  for (const target of endpoints) {
    await using client = openClient(target);
    let clusterId = backupClusterId;
    let hadOtherKeys = false;
    const answer = await found(async () => {
      const current = await countKeys(client);
      ({ clusterId } = current);
      const { keys } = await countKeys(client, backup.revision);
      hadOtherKeys = await hadOtherWrites(backup, client);
      if (hadOtherKeys)
        throw new DrillError(
          `${target.address} had other keys at revision ${backup.revision}: it is another cluster, was rebuilt or restored since, or has lost writes`,
        );
      return { endpoint: target.address, ...current, keys };
    });
    if (answer.kind === 'found') {
      counts.push(answer.value);
      continue;
    }
    const isOther = backupClusterId !== undefined && clusterId !== backupClusterId;
    const reason = isOther
      ? `${target.address} is in cluster ${clusterId}, but the backup is from cluster ${backupClusterId}`
      : explained(answer.reason, backup.revision);
    reasons.push(reason);
    if (!isOther && (hadOtherKeys || isFutureRevision(answer.reason))) objections.push(reason);
  }
  const [value] = counts;
  if (objections.length > 0) return { kind: 'unknown', reason: objections.join('; ') };
  if (value === undefined) return { kind: 'unknown', reason: reasons.join('; ') };
  if (counts.every(({ keys }) => keys === value.keys)) return { kind: 'found', value };
  const each = counts.map(({ endpoint, keys }) => `${keys} on ${endpoint}`).join(', ');
  return {
    kind: 'unknown',
    reason: `The live members have different numbers of keys at revision ${backup.revision}: ${each}. Run \`drill diagnose\``,
  };
}

function explained(reason: string, revision: number): string {
  if (isCompacted(reason))
    return `The live cluster has compacted revision ${revision}, so its keys cannot be counted (${reason})`;
  if (isFutureRevision(reason))
    return `The live cluster has not reached revision ${revision}: it is another cluster, or was restored since (${reason})`;
  return reason;
}
