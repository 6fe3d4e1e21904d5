import { restoredIds } from '../../backup/restore/running-members.ts';
import { isRescued, type Manifest } from '../../backup/take/manifest.ts';
import type { StatusAnswer } from '../../etcd/locate-member.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { instant } from '../../lib/format.ts';
import { nameList } from '../../lib/listed.ts';
import { releasing, underLock } from '../lock.ts';
import { refuse } from '../shell.ts';
import { CannotGoOn, type Step } from '../step.ts';
import { requireLiveData } from '../stores.ts';
import { compareSteps } from './compare-step.ts';
import { hasMark, stateOf } from './member-state.ts';
import { moves, removingCopies, requireSource } from './moves.ts';
import { hasMovedData, membersIn } from './progress.ts';
import {
  asideOn,
  awaitMembers,
  awaitRunning,
  controlPlaneSteps,
  lockHosts,
  type Restore,
  saveStep,
  startsWithinMs,
  stopSteps,
} from './shared-steps.ts';
import { stageSteps } from './stage-steps.ts';
import { placing } from './stage.ts';
import { isMarked, marking, type Plan, suffixes, tokenOf } from './state.ts';
import type { Site } from './survey.ts';

/**
 * The steps that are left of a restore. The data is restored beside the old data while that still serves, so the outage
 * is only: stop, rename, start.
 */
export function restoreSteps(restore: Restore): Step[] {
  const { plan, survey, access, lock } = restore;
  const members = membersIn(survey, plan);
  const unstaged = members.filter((site) => !stateOf(site, plan).hasRestoredData);
  // Also a host that was left out, and is back with its old data.
  const unplaced = survey.sites.filter((site) => stateOf(site, plan).live !== 'restored');
  const save = saveStep(survey.sites, access, (answers) => refuseOvertaken(restore, answers));
  const controlPlane = controlPlaneSteps(survey.sites, members);
  return [
    lockHosts(restore, (site) => requireOpen(site, plan)),
    ...stageSteps(unstaged, restore),
    ...(hasMovedData(survey, plan) ? [] : [save]),
    {
      id: 'ready',
      title: 'Check that every member has its restored data',
      commands: members.map(({ host }) => [
        underLock(lock, host, requireSource(moves.place, host.member, plan)),
      ]),
    },
    ...stopSteps(unplaced, lock),
    placeStep(members, restore),
    startStep(members, restore),
    ...compareSteps(members, restore, controlPlane),
    finishStep(members, restore),
  ];
}

/** A script may be run again after its end. */
function requireOpen(site: Site, plan: Plan): string[] {
  const ends = hasMark(site, plan, 'finished')
    ? ['undoing' as const]
    : (['undoing', 'finished'] as const);
  return [
    `${ends.map((mark) => `! ${isMarked(plan, mark)}`).join(' && ')} ||`,
    `  ${refuse('This restore has ended. For another one, print a new script, or run drill again.')}`,
  ];
}

/** The revision was chosen with the plan, and the old cluster has gone on writing since. */
function refuseOvertaken({ plan }: Restore, answers: readonly StatusAnswer[]): void {
  const reached = Math.max(0, ...answers.map(({ status }) => status.revision));
  if (plan.bump > 0 && reached >= plan.revision)
    throw new CannotGoOn(
      `The cluster is at revision ${reached}, but the restored one would start at ${plan.revision}, so clients that watch would miss changes. Nothing has stopped. Run the command again with \`--abandon\`, and without \`--bump-revision\`.`,
    );
}

function placeStep(members: readonly Site[], { plan, backup, lock }: Restore): Step {
  const withData = members.filter(({ name }) => plan.old.withData.includes(name));
  return {
    id: 'place',
    title: 'Move the old data aside, and the restored data into its place',
    facts: {
      aside: asideOn(withData, suffixes(plan).old),
      dropsAfter: { revision: backup.summary.revision, clusterId: backup.manifest?.clusterId },
    },
    commands: members.map(({ host }) => [placing(host, plan, lock)]),
    isOutage: true,
  };
}

function startStep(members: readonly Site[], { plan, backup, access, lock }: Restore): Step {
  const ids = restoredIds(plan.members, tokenOf(plan)).map(({ id }) => id);
  const withinMs = startsWithinMs(backup.summary.databaseBytes);
  const perform = async (signal: AbortSignal) => {
    const answers = await awaitMembers(members, access, { withinMs, signal });
    const other = answers.find(({ status }) => !ids.includes(status.memberId));
    if (other === undefined) return undefined;
    throw new DrillError(
      `${other.target.member} did not start with the restored data: ${other.target.address} answers as member ${other.status.memberId}. Check its endpoint in the cluster file, and whether a script changes its \`--data-dir\` or \`--wal-dir\`.`,
      exitCode.violated,
    );
  };
  return {
    id: 'start',
    title: `Start ${nameList(members)}, from revision ${plan.revision}`,
    effect: `${nameList(members)} started from ${sourceText(backup.manifest)}`,
    commands: members.map(({ host }) => [
      underLock(lock, host, requireLiveData(host.member)),
      host.start,
    ]),
    // Otherwise the comparison waits.
    client: { perform, script: access.file ? [] : awaitRunning(members) },
    isOutage: true,
  };
}

function sourceText(manifest: Manifest | undefined): string {
  if (manifest === undefined) return 'the backup';
  const when = instant(manifest.takenAt);
  return isRescued(manifest)
    ? `the data up to revision ${manifest.revision}, rescued at ${when}`
    : `the backup of ${when}`;
}

const finishStep = (members: readonly Site[], { plan, survey, access, lock }: Restore): Step => ({
  id: 'finish',
  title: 'Mark the restore as finished',
  commands: survey.sites.map((site) => [
    underLock(lock, site.host, [
      ...(members.includes(site)
        ? [removingCopies(site.host.member, plan.id), ...marking(plan, 'finished')]
        : []),
      releasing(lock),
    ]),
  ]),
  client: { perform: async () => undefined, script: access.file ? ['exit ${compared-0}'] : [] },
});
