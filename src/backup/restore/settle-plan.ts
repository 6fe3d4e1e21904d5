import { randomUUID } from 'node:crypto';
import { canBump } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';
import type { OpenedBackup } from '../take/open-backup.ts';
import { type VerifiedBackup, verifyBackup } from '../take/verify-backup.ts';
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
import { refuseOccupied } from './member-folders.ts';
import { localMembers, type PlannedMember } from './planned-member.ts';
import { refuseLeftOut, refuseMixedUp, refuseSecond } from './refuse-unfit.ts';
import { releaseOf } from './release-of.ts';
import type { RestorePlan } from './restore-files.ts';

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

/** A plan that passed all checks, and what it restores. */
export interface SettledRestore extends VerifiedBackup {
  readonly plan: RestorePlan;
  /** Addresses of old and new members, with their answers. */
  readonly probed: readonly Probed[];
}

/**
 * Checks everything before the restore changes anything: backup, members, data directories, version of
 * the tool, and that the old cluster is stopped.
 */
export async function settlePlan(request: RestoreRequest): Promise<SettledRestore> {
  const { snapshot, members } = request;
  refuseOccupied(localMembers({ members }));
  const backup = await verifyBackup(snapshot, request);
  const { summary, manifest } = backup;
  const former = await withAddedMembers(backup, members);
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
    members,
    token,
    tool,
    ...(bump > 0 && { bump }),
    ...(summary.isRaw && { isRaw: true as const }),
  };
  return { plan, summary, probed, ...(manifest && { manifest }) };
}

function defaultBump(
  summary: VerifiedBackup['summary'],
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
