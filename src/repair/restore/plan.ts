import { randomUUID } from 'node:crypto';
import { chooseBump } from '../../backup/restore/choose-bump.ts';
import { restoredRevision } from '../../backup/restore/restored-revision.ts';
import { membersOf, type PeekedBackup } from '../../backup/take/verify-backup.ts';
import { withNewestData } from '../../diagnosis/data/newest.ts';
import { canBump } from '../../etcd/restore-tool.ts';
import { quorum } from '../../facts/quorum.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { requireFit } from '../require-fit.ts';
import { hasLiveData, hasMark, marksOf, stateOf } from './member-state.ts';
import { anyHasMark, membersIn, nameOf, plansIn, progressOf, unfinishedIn } from './progress.ts';
import type { Plan } from './state.ts';
import type { Site, Survey } from './survey.ts';

export interface Wishes {
  /** 0 keeps the revision of the backup. By default, the plan chooses a value. */
  readonly bump: number | undefined;
  /** Accept a backup of members at other addresses. */
  readonly newAddresses: boolean;
  /** The user says that members which drill cannot stop are stopped. */
  readonly oldClusterStopped: boolean;
  /** Begin a new restore, even if another one is unfinished. */
  readonly abandon: boolean;
  /** The lines that say how to go on with a restore, undo it or abandon it, as whole commands. */
  waysOut(plan: Plan, canGoOn: boolean): string[];
}

/** The plan of the unfinished restore of this backup, or else a new one. `versions` are those of the members' tools. */
export function planRestore(
  backup: PeekedBackup,
  survey: Survey,
  versions: readonly string[],
  wishes: Wishes,
): Plan {
  const { summary, manifest } = backup;
  const { sites } = survey;
  for (const { host } of sites) requireFit(host.member);
  const unfinished = unfinishedIn(survey);
  if (unfinished && !wishes.abandon) return resume(unfinished, summary.sha256, survey, wishes);
  if (!wishes.newAddresses) refuseForeign(backup, survey);
  if (!wishes.oldClusterStopped) refuseAbsent(backup, survey);
  const newest = withNewestData(sites);
  const bump = bumpFor(backup, survey, versions, wishes.bump);
  const namesOf = (has: (site: Site) => unknown): string[] =>
    sites.filter(has).map(({ name }) => name);
  return {
    format: 2,
    id: randomUUID().slice(0, 8),
    startedAt: new Date().toISOString(),
    backup: { path: summary.path, sha256: summary.sha256, clusterId: manifest?.clusterId },
    bump,
    revision: restoredRevision(summary, bump),
    members: sites.map(({ name, host }) => ({ name, peerUrls: [...host.member.peerUrls] })),
    old: {
      clusterId: newest[0]?.status?.clusterId,
      withData: namesOf(hasLiveData),
      running: namesOf(({ host }) => host.member.isRunning),
      withLeader: namesOf((site) => newest.includes(site) && site.status?.leader),
    },
  };
}

function resume(plan: Plan, sha256: string, survey: Survey, { waysOut }: Wishes): Plan {
  const obstacle = obstacleTo(plan, survey);
  if (obstacle === undefined && plan.backup.sha256 === sha256) return plan;
  const why = `Cannot begin another restore, because ${nameOf(plan)} is unfinished.`;
  const message = obstacle ? `Cannot go on with ${nameOf(plan)}: ${obstacle}.` : why;
  throw new DrillError([message, ...waysOut(plan, obstacle === undefined)].join('\n'));
}

/** Why an unfinished restore cannot go on. */
function obstacleTo(plan: Plan, survey: Survey): string | undefined {
  if (progressOf(survey, plan) === 'undoing') return 'it is partly undone';
  const members = membersIn(survey, plan);
  if (members.length < quorum(plan.members.length))
    return `its members are ${listed(plan.members.map(({ name }) => name))}, and this cluster file reaches no majority of them`;
  // A member that is restored a second time would forget its votes and writes.
  const mayHaveRun = (site: Site): boolean =>
    marksOf(site, plan) ? hasMark(site, plan, 'placed') : anyHasMark(survey, plan, 'placed');
  const emptied = members.find(
    (site) => mayHaveRun(site) && stateOf(site, plan).live !== 'restored',
  );
  return emptied && `${emptied.name} has lost its restored data since`;
}

/** The id of a cluster changes with each restore, but its addresses stay. */
function refuseForeign(backup: PeekedBackup, { sites, listed: members }: Survey): void {
  const former = membersOf(backup).flatMap(({ peerUrls }) => peerUrls);
  const now = sites.flatMap(({ host }) => host.member.peerUrls);
  if (!former.some((url) => now.includes(url)))
    throw new DrillError(
      `${backup.summary.path} is a backup of the members at ${listed(former)}, but this cluster is at ${listed(now)}. To restore it here anyway, run again with \`--new-addresses\`.`,
    );
  // A setting that is stale since `etcdctl member update` shows only once the member has no data.
  const known = [...former, ...members.flatMap(({ peerUrls }) => peerUrls)];
  const moved = sites.find(({ host }) => !host.member.peerUrls.some((url) => known.includes(url)));
  if (moved)
    throw new DrillError(
      `By its settings, ${moved.name} is at ${moved.host.member.peerUrls.join(',')}, where the backup has no member. Correct its \`--initial-advertise-peer-urls\`. If it has moved or joined since, run again with \`--new-addresses\`.`,
    );
}

function refuseAbsent(backup: PeekedBackup, survey: Survey): void {
  const absent = absentMembers(backup, survey);
  if (absent.length > 0)
    throw new DrillError(
      `The cluster also has ${listed(absent)}, which the cluster file lacks. Add every member to the file. If you are sure that the others are stopped or removed, run again with \`--old-cluster-stopped\`.`,
    );
}

/** The names of the old members that drill does not reach. Unless the cluster is intact, those in its backup count, too. */
export function absentMembers(backup: PeekedBackup, { sites, listed: members }: Survey): string[] {
  const isSite = ({ name, peerUrls }: Plan['members'][number]): boolean =>
    sites.some(
      ({ host: { member } }) =>
        member.name === name || member.peerUrls.some((url) => peerUrls.includes(url)),
    );
  const [{ status } = {}] = withNewestData(sites);
  const isIntact =
    members.length > 0 &&
    status?.leader !== undefined &&
    status.revision >= backup.summary.revision;
  const former = membersOf(backup);
  const all = [...members, ...(!isIntact && former.some(isSite) ? former : [])];
  return [...new Set(all.filter((each) => each.name && !isSite(each)).map(({ name }) => name))];
}

function bumpFor(
  { summary }: PeekedBackup,
  survey: Survey,
  versions: readonly string[],
  wished: number | undefined,
): number {
  const tooOld = versions.find((version) => !canBump(version));
  if (tooOld !== undefined && wished !== 0)
    throw new DrillError(
      `etcd ${tooOld} cannot raise the revision, so clients that watch would miss changes without an error. Run again with \`--bump-revision 0\`, and restart those clients afterwards.`,
    );
  const seen = [
    ...survey.sites.map(({ status }) => status?.revision ?? 0),
    ...plansIn(survey).map(({ revision }) => revision),
  ];
  return wished ?? chooseBump(summary, Date.now(), Math.max(0, ...seen));
}
