import { randomUUID } from 'node:crypto';
import { chooseBump } from '../../backup/restore/choose-bump.ts';
import { restoredRevision } from '../../backup/restore/restored-revision.ts';
import { membersOf, type VerifiedBackup } from '../../backup/take/verify-backup.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { canBump } from '../../etcd/restore-tool.ts';
import { settingOf } from '../../etcd/settings.ts';
import { quorum } from '../../facts/quorum.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import type { Plan } from './state.ts';
import { anyHasMark, hasMark, membersIn, plansIn, type Site, type Survey } from './survey.ts';

export interface Wishes {
  /** 0 keeps the revision of the backup. By default, the plan chooses a value. */
  readonly bump: number | undefined;
  /** Accept a backup of members at other addresses. */
  readonly newAddresses: boolean;
}

/** The latest restore, unless it has ended. Throws a `DrillError` while it is being undone. */
export function unfinishedIn(survey: Survey): Plan | undefined {
  const [latest] = plansIn(survey);
  if (latest === undefined || anyHasMark(survey, latest, 'undone')) return undefined;
  if (anyHasMark(survey, latest, 'undoing'))
    throw new DrillError(
      `The restore of ${latest.backup.path} is partly undone. Finish that first, with \`--undo --yes\`.`,
    );
  const placed = survey.sites.filter((site) => hasMark(site, latest, 'placed'));
  const isFinished = placed.length > 0 && placed.every((site) => hasMark(site, latest, 'finished'));
  return isFinished ? undefined : latest;
}

/** The plan of the unfinished restore of this backup, or else a new one. `versions` are those of the members' tools. */
export function planRestore(
  backup: VerifiedBackup,
  survey: Survey,
  versions: readonly string[],
  wishes: Wishes,
): Plan {
  const { summary, manifest } = backup;
  const { sites } = survey;
  for (const site of sites) refuseForced(site);
  const unfinished = unfinishedIn(survey);
  if (unfinished?.backup.sha256 === summary.sha256) return requireResumable(unfinished, survey);
  if (unfinished) refuseHalfPlaced(unfinished, survey);
  if (!wishes.newAddresses) refuseForeign(backup, sites);
  const bump = bumpFor(backup, survey, versions, wishes.bump);
  const namesOf = (has: (site: Site) => unknown): string[] =>
    sites.filter(has).map(({ name }) => name);
  return {
    format: 1,
    id: randomUUID().slice(0, 8),
    startedAt: new Date().toISOString(),
    backup: { path: summary.path, sha256: summary.sha256, clusterId: manifest?.clusterId },
    bump,
    revision: restoredRevision(summary, bump),
    members: sites.map(({ name, host }) => ({ name, peerUrls: [...host.member.peerUrls] })),
    old: {
      clusterId: sites.find(({ status }) => status?.leader)?.status?.clusterId,
      withData: namesOf(({ entries }) => entries.includes('member')),
      withLeader: namesOf(({ status }) => status?.leader),
    },
  };
}

function refuseForced({ name, host }: Site): void {
  if (isSwitchedOn(settingOf(host.member.invocation, 'force-new-cluster')))
    throw new DrillError(
      `${name} starts with \`--force-new-cluster\`, so it would drop the other members of the restored cluster. Remove that setting first.`,
    );
}

function requireResumable(plan: Plan, survey: Survey): Plan {
  const members = membersIn(survey, plan);
  if (members.length < quorum(plan.members.length))
    throw new DrillError(
      `The unfinished restore is that of ${listed(plan.members.map(({ name }) => name))}, and drill reaches no majority of them. Go on with the cluster file of that restore.`,
    );
  // A member that is restored a second time would forget its votes and writes.
  const emptied = members.find((site) => !hasMark(site, plan, 'staged'));
  if (emptied && anyHasMark(survey, plan, 'aside'))
    throw new DrillError(
      `${emptied.name} has lost its files since the unfinished restore began. Undo that restore with \`--undo\`, and then restore again.`,
    );
  return plan;
}

/** `--undo` could not bring back a cluster that is half old and half restored. */
function refuseHalfPlaced(plan: Plan, survey: Survey): void {
  const isPlaced = membersIn(survey, plan).every((site) => hasMark(site, plan, 'placed'));
  if (anyHasMark(survey, plan, 'aside') && !isPlaced)
    throw new DrillError(
      `The restore of ${plan.backup.path} is unfinished. Finish it with that file, or undo it with \`--undo\`.`,
    );
}

/** The id of a cluster changes with each restore, but its addresses stay. */
function refuseForeign(backup: VerifiedBackup, sites: readonly Site[]): void {
  const former = membersOf(backup).flatMap(({ peerUrls }) => peerUrls);
  const now = sites.flatMap(({ host }) => host.member.peerUrls);
  if (!former.some((url) => now.includes(url)))
    throw new DrillError(
      `${backup.summary.path} is a backup of the members at ${listed(former)}, but this cluster is at ${listed(now)}. To restore it here anyway, run again with \`--new-addresses\`.`,
    );
}

function bumpFor(
  { summary }: VerifiedBackup,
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
