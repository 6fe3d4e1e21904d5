import { randomUUID } from 'node:crypto';
import { canBump } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';
import type { OpenedBackup } from '../take/open-backup.ts';
import { type PeekedBackup, type VerifiedBackup, verifyBackup } from '../take/verify-backup.ts';
import type { UnpackedCopy } from '../packed/snapshot-source.ts';
import { peekSnapshot, type SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { refuseNewer } from '../snapshot/refuse-newer.ts';
import { withAddedMembers } from './added-members.ts';
import { chooseBump } from './choose-bump.ts';
import type { Tool } from './find-tool.ts';
import {
  type Address,
  addressesOf,
  probeAll,
  type Probed,
  refuseRunning,
  refuseSilent,
  restoredIds,
} from './running-members.ts';
import type { PlannedMember } from './planned-member.ts';
import { refuseLeftOut, refuseMixedUp, refuseSecond } from './refuse-unfit.ts';
import { releaseOf } from './release-of.ts';

export interface RestoreRequest {
  readonly snapshot: OpenedBackup;
  readonly members: readonly PlannedMember[];
  /** `host:port` of the old cluster, which must be stopped. */
  readonly endpoints: readonly string[];
  readonly token?: string;
  /** 0 keeps the revision of the backup. By default, the plan chooses a value. */
  readonly bump?: number;
  readonly skipHashCheck: boolean;
  /** The restore follows at once, so nobody reads what the plan asks to confirm. */
  readonly yes: boolean;
  /** The user says that the old cluster is stopped, where that cannot be checked. */
  readonly oldClusterStopped: boolean;
  /** Accept other names, addresses or members than in the backup. */
  readonly newAddresses: boolean;
  /** `version`: that of the backed-up cluster, if the backup says it. */
  readonly findTool: (version: string | undefined) => Promise<Tool>;
}

export interface RestorePlan {
  readonly snapshot: string;
  readonly copy?: UnpackedCopy;
  /** Of the snapshot, when the plan was made. */
  readonly sha256: string;
  readonly members: readonly PlannedMember[];
  /** Unique per restore, because the ids of cluster and members depend on it. */
  readonly token: string;
  readonly tool: Tool;
  /** Added to the revision; everything below counts as compacted. */
  readonly bump?: number;
  /** The snapshot is a raw copy of a database. */
  readonly isRaw?: true;
}

interface CheckedPlan {
  readonly plan: RestorePlan;
  /** Addresses of old and new members, with their answers. */
  readonly probed: readonly Probed[];
}

/** A plan that passed all checks, and what it restores. */
export interface SettledRestore extends CheckedPlan, VerifiedBackup {}

/** A plan that passed all checks but the verification of its backup. */
export interface DraftedRestore extends CheckedPlan {
  readonly verify: () => Promise<SettledRestore>;
}

/** Checks the backup, the members, the version of the tool, and that the old cluster is stopped. Changes nothing. */
export async function settlePlan(request: RestoreRequest): Promise<SettledRestore> {
  const backup = await verifyBackup(request.snapshot, request);
  return { ...backup, ...(await checkPlan(request, backup)) };
}

/** The same, but it leaves the verification for later, so that the restore tool can run meanwhile. */
export async function draftPlan(request: RestoreRequest): Promise<DraftedRestore> {
  const { snapshot } = request;
  const verified = () => verifyBackup(snapshot, request);
  try {
    const summary = peekSnapshot(snapshot);
    if (summary !== undefined) {
      const checked = await checkPlan(request, { summary, manifest: snapshot.manifest });
      return { ...checked, verify: async () => ({ ...(await verified()), ...checked }) };
    }
  } catch (error) {
    // Damage explains any other error. A backup of Kubernetes is checked again, because it gets other advice.
    if ((await verified()).summary.kubernetes === undefined) throw error;
  }
  const settled = await settlePlan(request);
  return { ...settled, verify: async () => settled };
}

async function checkPlan(
  request: RestoreRequest,
  backup: PeekedBackup & { readonly summary: Pick<SnapshotSummary, 'kubernetes'> },
): Promise<CheckedPlan> {
  const { members } = request;
  const { summary, manifest } = backup;
  const former = { ...summary, ...(await withAddedMembers(backup, members)) };
  if (!request.newAddresses) {
    refuseMixedUp(former, members);
    refuseLeftOut(former, members, manifest?.etcdVersion ?? summary.clusterVersion);
  }
  const token = request.token ?? `drill-${randomUUID()}`;
  const ids = restoredIds(members, token);
  // Ids follow from the peer addresses and the token.
  if (ids.some(({ id }) => summary.members.some((old) => old.id === id)))
    throw new DrillError(
      `The backed-up cluster has the token ${token}, so a member with old data could join the restored one. Make a new plan without \`--token\`.`,
    );
  const probed = await probeAll(placesOf(request, former), ids);
  refuseRunning(probed, { ...request, kubernetes: summary.kubernetes });
  if (!request.newAddresses) refuseSecond(former, probed);
  if (request.yes && !request.oldClusterStopped) refuseSilent(probed);
  const tool = await request.findTool(releaseOf(backup, members));
  refuseNewer(summary, tool.version);
  const bump = request.bump ?? defaultBump(summary, tool, request);
  const plan = {
    snapshot: summary.path,
    ...(summary.copy && { copy: summary.copy }),
    sha256: summary.sha256,
    members,
    token,
    tool,
    ...(bump > 0 && { bump }),
    ...(summary.isRaw && { isRaw: true as const }),
  };
  return { plan, probed };
}

function defaultBump(
  summary: PeekedBackup['summary'],
  tool: Tool,
  { yes }: RestoreRequest,
): number {
  if (canBump(tool.version)) return chooseBump(summary);
  if (!yes) return 0;
  throw new DrillError(
    `etcd ${tool.version} cannot raise the revision, so clients that watch would miss changes without an error. Name a newer tool with \`--etcdutl\` or \`--etcd\`, or run again with \`--bump-revision 0\` and restart those clients afterwards.`,
  );
}

/** Includes the members named in the backup: they may run although the plan omits them. */
function placesOf(
  { endpoints, members }: RestoreRequest,
  summary: Pick<VerifiedBackup['summary'], 'members'>,
): Address[] {
  const planned = members.flatMap(({ peerUrls }) => peerUrls);
  const formerUrls = (hasStarted: boolean): string[] =>
    summary.members
      .filter(({ name }) => (name !== '') === hasStarted)
      .flatMap(({ peerUrls }) => peerUrls);
  const former = formerUrls(true);
  const isElsewhere = !former.some((url) => planned.includes(url));
  const named = [...endpoints.map((address) => `http://${address}`), ...planned];
  const own = isElsewhere ? named : [...named, ...former];
  // A member that never started has no data, and often a mistyped address.
  const unrelated = [...(isElsewhere ? former : []), ...formerUrls(false)].filter(
    (url) => !own.includes(url),
  );
  return [...addressesOf(own), ...addressesOf(unrelated, { isUnrelated: true })];
}
