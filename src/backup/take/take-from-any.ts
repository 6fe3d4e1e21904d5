import { rm } from 'node:fs/promises';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { nameOneCluster, SeveralClusters } from '../../etcd/by-cluster.ts';
import type { EtcdClient, EtcdTarget } from '../../etcd/client.ts';
import { EtcdError, needsLogin } from '../../etcd/error.ts';
import { remedyFor, type Silence } from '../../etcd/explain-silence.ts';
import { findMembers } from '../../etcd/find-members.ts';
import { acknowledged, needsRoot, readRevisions } from './acknowledged.ts';
import { findSplit } from '../../etcd/split-cluster.ts';
import { manifestPath } from './manifest.ts';
import { saveRejected } from './save-rejected.ts';
import { noPassword, type Source, survivors } from './survivors.ts';
import { type Backup, type BackupRequest, MemberLags, takeBackup } from './take-backup.ts';
import { NotWritten } from './write-stream.ts';
import { upperMedian } from '../../lib/upper-median.ts';

interface ClusterBackup extends Backup {
  /** The members that answered, named or not. */
  readonly answering: readonly EtcdTarget[];
  /** Those whose snapshot was rejected for another reason than its age. */
  readonly rejected: readonly string[];
}

interface Options {
  /** The cluster has lost its quorum. */
  readonly isSurvivor?: boolean;
  /** Without a good snapshot, the rejected ones are saved. */
  readonly savesRejected?: boolean;
}

/**
 * Takes a backup from the first endpoint that serves a good snapshot. Passes the reason of each
 * failure to `onRefused`. Throws a `DrillError` with all reasons if every endpoint fails.
 */
export async function takeFromAny(
  clients: readonly EtcdClient[],
  request: Omit<BackupRequest, 'source' | 'known' | 'cluster'>,
  onRefused: (reason: string) => void,
  { isSurvivor = false, savesRejected = false }: Options = {},
): Promise<ClusterBackup> {
  const {
    known,
    cluster,
    members = [],
  } = isSurvivor ? {} : await wholeCluster(clients, request.signal);
  await using opened = new AsyncDisposableStack();
  const sources: Source[] = isSurvivor
    ? await survivors(clients, opened, onRefused)
    : votersFirst(clients, members).map((client) => ({ client }));
  const refused: Silence[] = [];
  const doubtful: EtcdClient[] = [];
  /** One that lacks a lease is kept only until another member has served a snapshot. */
  let latest: Backup | undefined;
  const rejected = (): string[] =>
    refused.flatMap(({ target, error }) => (isOfData(error) ? target.member : []));
  const served = (backup: Backup): ClusterBackup => ({
    ...backup,
    answering: members.map(({ target }) => target),
    rejected: rejected(),
  });
  for (const [index, { client: source }] of sources.entries()) {
    const later = sources.slice(index + 1);
    const notNewer = later.flatMap(({ memberId }) => memberId ?? []);
    try {
      const backup = await takeBackup({
        ...request,
        ...(cluster && { cluster }),
        source,
        known,
        notNewer,
        rejectedMembers: rejected(),
      });
      await removeReplaced(latest, backup);
      latest = backup;
      if (!backup.orphanedKeys || later.length === 0) return served(backup);
      throw new DrillError('Its snapshot lacks the lease of a key.', exitCode.violated);
    } catch (error) {
      request.signal?.throwIfAborted();
      if (error instanceof NotWritten) throw error;
      if (savesRejected && isOfData(error)) doubtful.push(source);
      else if (sources.length === 1 && error instanceof DrillError) throw error;
      refused.push({ target: source.target, error });
      onRefused(reasonOf({ target: source.target, error }));
    }
  }
  if (latest) return served(latest);
  throw await noGoodSnapshot(refused, doubtful, request, isSurvivor);
}

async function removeReplaced(earlier: Backup | undefined, backup: Backup): Promise<void> {
  if (earlier === undefined || earlier.path === backup.path) return;
  for (const path of [earlier.path, manifestPath(earlier.path)]) await rm(path);
}

async function noGoodSnapshot(
  refused: readonly Silence[],
  doubtful: readonly EtcdClient[],
  request: Parameters<typeof saveRejected>[1],
  isSurvivor: boolean,
): Promise<DrillError> {
  const outcome =
    doubtful.length > 0
      ? await savedLines(doubtful, request)
      : ['No backup was written, and no older one was removed.'];
  const reasons = refused.map((each) => `  ${reasonOf(each)}`);
  const message = ['No member served a good snapshot:', ...reasons, ...outcome].join('\n');
  const [advice] = refused.flatMap((each) => adviceFor(each, isSurvivor) ?? []);
  const isViolated = refused.some(({ error }) => isViolation(error));
  const code = isViolated ? exitCode.violated : exitCode.couldNotRun;
  return new DrillError(advice === undefined ? message : `${message} ${advice}`, code);
}

async function savedLines(
  sources: readonly EtcdClient[],
  request: Parameters<typeof saveRejected>[1],
): Promise<string[]> {
  const lines = [
    'No older backup was removed. In case nothing better is left, the rejected data was saved unverified:',
  ];
  for (const source of sources) {
    const place = await saveRejected(source, request).catch(
      (error: unknown) => `not saved: ${messageOf(error)}`,
    );
    request.signal?.throwIfAborted();
    lines.push(`  ${source.target.member}: ${place}`);
  }
  return [...lines, 'Check such a file with `drill backup verify` before you restore it.'];
}

function adviceFor(refusal: Silence, isSurvivor: boolean): string | undefined {
  const said = messageOf(refusal.error);
  if (isSurvivor && needsLogin(said)) return noPassword;
  if (said.includes('permission denied')) return needsRoot;
  const isLost = refusal.error instanceof EtcdError && refusal.error.kind === 'lost';
  return remedyFor(refusal) ?? (isLost ? cutOff : undefined);
}

/** Some releases let a learner serve a snapshot, but not hash its data for the comparison. */
export function votersFirst<T extends Pick<EtcdClient, 'target'>>(
  clients: readonly T[],
  members: readonly {
    readonly target: EtcdTarget;
    readonly info: { readonly isLearner: boolean };
  }[],
): T[] {
  const isLearner = ({ target: { address } }: T): boolean =>
    members.some(({ target, info }) => info.isLearner && target.address === address);
  return clients.toSorted((a, b) => Number(isLearner(a)) - Number(isLearner(b)));
}

const isViolation = (error: unknown): boolean =>
  error instanceof DrillError && error.code === exitCode.violated;

const isOfData = (error: unknown): boolean => isViolation(error) && !(error instanceof MemberLags);

const cutOff =
  'The connection ended early: name the address of a member itself if a load balancer or a proxy is in between, and check that the member still runs.';

const reasonOf = ({ target, error }: Silence): string => `${target.member}: ${messageOf(error)}`;

/** A member whose data differs may answer linearizable reads with another revision, so the one that half of the voters have counts. */
async function wholeCluster(clients: readonly EtcdClient[], signal?: AbortSignal) {
  const { clusterId, revision, answered } = await acknowledged(clients, signal);
  const split = await findSplit(answered);
  if (split) throw new DrillError(`${split} ${nameOneCluster}`);
  const cluster = await findMembers(clients.map(({ target }) => target)).catch((error: unknown) => {
    if (error instanceof SeveralClusters) throw error;
    return messageOf(error);
  });
  const members = typeof cluster === 'string' ? [] : cluster.members;
  const median = upperMedian(await readRevisions(members.filter(({ info }) => !info.isLearner)));
  return { cluster, members, known: { clusterId, revision: median ?? revision, answered } };
}
