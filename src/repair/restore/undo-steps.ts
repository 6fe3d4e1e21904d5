import { quorum } from '../../facts/quorum.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import type { Verdict } from '../../record/verdict.ts';
import { hasSeparateLog, moveData } from '../data-folder.ts';
import { refuse } from '../shell.ts';
import type { Command, Step } from '../step.ts';
import { startChecksOf } from '../host-checks.ts';
import {
  type Access,
  awaitMembers,
  awaitRunning,
  controlPlaneSteps,
  inFolder,
  saveStep,
  stopSteps,
} from './shared-steps.ts';
import { once, type Plan, stateFolder, suffixes } from './state.ts';
import { anyHasMark, hasMark, marksOf, type Site, type Survey } from './survey.ts';

/** The size of the old database is unknown. */
const startsWithinMs = 300_000;

/** The steps that are left to bring back the data from before a restore. Throws a `DrillError` if that is gone. */
export function undoSteps(plan: Plan, survey: Survey, access: Access): Step[] {
  const known = survey.sites.filter((site) => marksOf(site, plan) && !hasRejoined(site, plan));
  for (const site of known) requireOldData(site, plan);
  const isPlaced = anyHasMark(survey, plan, 'aside');
  const started = startedBy(plan, survey);
  const serving = started.filter(({ name }) => plan.old.withLeader.includes(name));
  const waited = serving.length >= quorum(plan.old.withLeader.length) ? serving : [];
  const marking = (mark: 'undoing' | 'undone') =>
    known.map((site) => [inFolder(site, once(plan, mark))]);
  const back = {
    id: 'return',
    title: isPlaced
      ? 'Move the restored data aside, and the old data back'
      : 'Remove the restored data, which etcd has not used',
    effect: 'the restore was undone',
    commands: known.map((site) => [returning(site, plan)]),
    isOutage: isPlaced,
  };
  const start = {
    id: 'start',
    title: started.length > 0 ? `Start ${nameList(started)}` : 'Start no member',
    commands: started.map(({ host }) => [host.start]),
    client: {
      perform: async (signal: AbortSignal) => ({
        verdict: await judge(waited, plan, access, signal),
      }),
      // Only on demand, because not every shell can be printed.
      get script() {
        return awaitRunning(waited);
      },
    },
    isOutage: isPlaced,
  };
  const saves = isPlaced && !anyHasMark(survey, plan, 'withdrawn');
  return [
    { id: 'check', title: 'Check the hosts', commands: known.map((site) => checksOf(site, plan)) },
    { id: 'begin', title: 'Mark the restore as being undone', commands: marking('undoing') },
    ...(saves ? [saveStep(survey.sites, access)] : []),
    ...(isPlaced ? stopSteps(restoredIn(plan, survey)) : []),
    back,
    start,
    ...controlPlaneSteps(survey.sites, waited),
    { id: 'finish', title: 'Mark the restore as undone', commands: marking('undone') },
  ];
}

/** A host that was away during an undo still has the restored data. */
export const isUndone = (plan: Plan, { sites }: Survey): boolean =>
  sites.every(
    (site) => !marksOf(site, plan) || hasMark(site, plan, 'undone') || hasRejoined(site, plan),
  );

/** It was away during the undo, and was replaced since. */
const hasRejoined = (site: Site, plan: Plan): boolean =>
  hasMark(site, plan, 'placed') && !hasMark(site, plan, 'undoing') && runsOldData(site, plan);

/** The members that may run on restored data, also one that joined since. One that was left out may never have stopped. */
export const restoredIn = (plan: Plan, { sites }: Survey): Site[] =>
  sites.filter((site) =>
    marksOf(site, plan) && !hasRejoined(site, plan)
      ? !hasMark(site, plan, 'returned')
      : !runsOldData(site, plan),
  );

/** The members that ran on their old data. Empty ones could start a new cluster. */
export const startedBy = (plan: Plan, survey: Survey): Site[] =>
  survey.sites.filter(
    (site) =>
      plan.old.withData.includes(site.name) &&
      plan.old.running.includes(site.name) &&
      (marksOf(site, plan) !== undefined || !anyHasMark(survey, plan, 'aside')),
  );

const runsOldData = ({ status }: Site, { old }: Plan): boolean =>
  status !== undefined && status.clusterId === old.clusterId;

const hasOldDataAside = (site: Site, plan: Plan): boolean =>
  hasMark(site, plan, 'aside') &&
  !hasMark(site, plan, 'withdrawn') &&
  plan.old.withData.includes(site.name);

const cannotUndo =
  'so the restore cannot be undone. Restore the backup that it saved in before-restore instead.';

function requireOldData(site: Site, plan: Plan): void {
  const folder = `member.${suffixes(plan).old}`;
  if (hasOldDataAside(site, plan) && !site.entries.includes(folder))
    throw new DrillError(
      `The old data of ${site.name}, ${site.host.member.dataFolder}/${folder}, is gone, ${cannotUndo}`,
    );
}

function checksOf(site: Site, plan: Plan): Command[] {
  const hasLog = hasOldDataAside(site, plan) && hasSeparateLog(site.host.member);
  const log = `[ -d "\${logs}${suffixes(plan).old}" ] || ${refuse(`The old log is gone, ${cannotUndo}`)}`;
  return [...startChecksOf(site.host), ...(hasLog ? [inFolder(site, [log])] : [])];
}

function returning(site: Site, plan: Plan): Command {
  const { member } = site.host;
  const { staged, old, undone } = suffixes(plan);
  return inFolder(site, [
    `if [ -e ${stateFolder(plan)}/aside ]; then`,
    ...once(plan, 'withdrawn', moveData(member, { to: undone })).map((line) => `  ${line}`),
    'fi',
    ...once(plan, 'returned', moveData(member, { from: old })),
    // Only copies of the backup.
    `rm -rf ${stateFolder(plan)}/attempt-* member.${staged}${hasSeparateLog(member) ? ` "\${logs}${staged}"` : ''}`,
  ]);
}

async function judge(
  waited: readonly Site[],
  { old }: Plan,
  access: Access,
  signal: AbortSignal,
): Promise<Verdict> {
  const check = {
    assertion: 'undone',
    title: 'The old data is back',
    counts: {},
    measurements: [],
  };
  if (waited.length === 0) {
    const summary = `The old files are back, but the old cluster did not serve before the restore: run ${advice`diagnose --on ${access.file ?? ''}`}`;
    return { ...check, status: 'held', summary };
  }
  const answers = await awaitMembers(waited, access, { withinMs: startsWithinMs, signal });
  const other = answers.find(({ status }) => status.clusterId !== old.clusterId);
  if (other) {
    const message = `${other.target.member} is in the cluster ${other.status.clusterId}, but the old one is ${old.clusterId}`;
    return { ...check, status: 'violated', summary: message, violations: [{ message }] };
  }
  if (answers.length === 0)
    return { ...check, status: 'inconclusive', summary: 'The members serve, but refuse the login' };
  const revision = Math.max(...answers.map(({ status }) => status.revision));
  return { ...check, status: 'held', summary: `The old cluster serves, at revision ${revision}` };
}
