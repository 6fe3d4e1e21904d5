import { quorum } from '../../facts/quorum.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { instant } from '../../lib/format.ts';
import { nameList } from '../../lib/listed.ts';
import type { Verdict } from '../../record/verdict.ts';
import { startChecksOf } from '../host-checks.ts';
import { releasing, underLock } from '../lock.ts';
import type { Step } from '../step.ts';
import { requireLiveData, storesOf } from '../stores.ts';
import { hasMark, marksOf, stateOf } from './member-state.ts';
import { moves, moving, removingCopies, requireSource } from './moves.ts';
import { anyHasMark, hasMovedData } from './progress.ts';
import {
  type Access,
  asideOn,
  awaitMembers,
  awaitRunning,
  controlPlaneSteps,
  lockHosts,
  type Planned,
  saveStep,
  stopSteps,
} from './shared-steps.ts';
import { isMarked, marking, type Plan, suffixes } from './state.ts';
import type { Site, Survey } from './survey.ts';

/** The size of the old database is unknown. */
const startsWithinMs = 300_000;

/** The steps that are left to bring back the data from before a restore. Throws a `DrillError` if that is gone. */
export function undoSteps(undo: Planned): Step[] {
  const { plan, survey, access, lock } = undo;
  const known = sitesToUndo(plan, survey);
  const isOutage = hasMovedData({ sites: known }, plan);
  if (isOutage) requireOldData(undo);
  const started = startedBy(plan, survey);
  const serving = started.filter(({ name }) => plan.old.withLeader.includes(name));
  const waited = serving.length >= quorum(plan.old.withLeader.length) ? serving : [];
  const onEach = (linesOf: (site: Site) => string[], sites = known) =>
    sites.map((site) => [underLock(lock, site.host, linesOf(site))]);
  const saves = isOutage && !anyHasMark(survey, plan, 'undoing');
  const placed = survey.sites.filter((site) => hasMark(site, plan, 'placed'));
  return [
    {
      id: 'check',
      title: 'Check the hosts',
      commands: known.map(({ host }) => startChecksOf(host)),
    },
    lockHosts(undo),
    ...(saves ? [saveStep(survey.sites, access)] : []),
    {
      id: 'begin',
      title: 'Mark the restore as being undone',
      commands: onEach((site) => [...beginning(site, plan), ...marking(plan, 'undoing')]),
    },
    ...stopSteps(restoredIn(plan, survey), lock),
    {
      id: 'return',
      title: isOutage
        ? 'Move the restored data aside, and the old data back'
        : 'Remove the restored data, which etcd has not used',
      effect: `the restore of ${instant(plan.startedAt)} was undone`,
      facts: {
        aside: asideOn(placed, suffixes(plan).undone),
        ...(placed.length > 0 && { dropsAfter: { revision: plan.revision } }),
      },
      commands: onEach((site) => returning(site, plan)),
      isOutage,
    },
    { ...startStep(started, waited, undo), isOutage, facts: { staysDown: waited.length === 0 } },
    ...controlPlaneSteps(survey.sites, waited),
    {
      id: 'finish',
      title: 'Mark the restore as undone',
      commands: onEach(
        (site) => [...(known.includes(site) ? marking(plan, 'undone') : []), releasing(lock)],
        [...survey.sites],
      ),
    },
  ];
}

/** A host that was away during an undo still has the restored data. */
export const isUndone = (plan: Plan, survey: Survey): boolean =>
  sitesToUndo(plan, survey).length === 0;

/** The hosts that know the restore, except those that were away during its undo, and were replaced since. */
function sitesToUndo(plan: Plan, survey: Survey): Site[] {
  const isOver = anyHasMark(survey, plan, 'undone');
  return survey.sites.filter(
    (site) =>
      marksOf(site, plan) &&
      !hasMark(site, plan, 'undone') &&
      !(isOver && stateOf(site, plan).live === 'other'),
  );
}

/** The members that may run on restored data, also one that joined since. One that was left out may never have stopped. */
export function restoredIn(plan: Plan, survey: Survey): Site[] {
  const moved = sitesToUndo(plan, survey).filter((site) => stateOf(site, plan).live !== 'old');
  const hasJoined = (site: Site): boolean =>
    !marksOf(site, plan) && (!site.status || site.status.clusterId !== plan.old.clusterId);
  return moved.length === 0 ? [] : [...moved, ...survey.sites.filter(hasJoined)];
}

/** The members that ran on old data which is still there. Empty ones could start a new cluster. */
export const startedBy = (plan: Plan, survey: Survey): Site[] =>
  survey.sites.filter(
    (site) =>
      plan.old.running.includes(site.name) &&
      hasOldData(site, plan, survey) &&
      (!marksOf(site, plan) || sitesToUndo(plan, survey).includes(site)),
  );

/** A host that does not know the restore was never stopped, or has lost its disk and joined the restored cluster. */
const hasOldData = (site: Site, plan: Plan, survey: Survey): boolean =>
  plan.old.withData.includes(site.name) &&
  (marksOf(site, plan) !== undefined || !anyHasMark(survey, plan, 'placed')) &&
  stateOf(site, plan).oldData === 'whole';

/** A minority without its old data stays stopped, and can be replaced. */
function requireOldData({ plan, survey, access: { file = '', saveTo } }: Planned): void {
  const { withData } = plan.old;
  const lacking = survey.sites.filter(
    (site) => withData.includes(site.name) && !hasOldData(site, plan, survey),
  );
  if (lacking.length === 0 || withData.length - lacking.length >= quorum(withData.length)) return;
  throw new DrillError(
    `The old data of ${nameList(lacking)} (member.${suffixes(plan).old}) is missing or incomplete, so an undo would leave the cluster down. If the restore could save a backup, restore that one: ${advice`restore ${saveTo} --on ${file} --abandon`}.`,
  );
}

/** Fails before anything stops if old data has vanished since the survey. */
function beginning(site: Site, plan: Plan): string[] {
  const { member } = site.host;
  const { oldData } = stateOf(site, plan);
  if (oldData === 'whole') return requireSource(moves.return, member, plan);
  // An empty folder stands in for deleted data, so that whatever is live is moved aside.
  const folders = storesOf(member).map((store) => store.folder(suffixes(plan).old));
  return oldData === 'deleted'
    ? [`${isMarked(plan, 'undoing')} || mkdir -p -m 700 ${folders.join(' ')}`]
    : [];
}

function returning(site: Site, plan: Plan): string[] {
  const { member } = site.host;
  return [
    ...(stateOf(site, plan).oldData === 'whole' ? requireSource(moves.return, member, plan) : []),
    ...moving(moves.return, member, plan),
    removingCopies(member, plan.id),
  ];
}

const startStep = (
  started: readonly Site[],
  waited: readonly Site[],
  { plan, access, lock }: Planned,
): Step => ({
  id: 'start',
  title: started.length > 0 ? `Start ${nameList(started)}` : 'Start no member',
  commands: started.map(({ host }) => [
    underLock(lock, host, requireLiveData(host.member)),
    host.start,
  ]),
  client: {
    perform: async (signal) => ({ verdict: await judge(waited, plan, access, signal) }),
    // Only on demand, because not every shell can be printed.
    get script() {
      return awaitRunning(waited);
    },
  },
});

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
    const diagnose = advice`diagnose --on ${access.file ?? ''}`;
    const [status, why] =
      old.withLeader.length === 0
        ? (['held', 'the old cluster did not serve before the restore'] as const)
        : (['inconclusive', 'too few members were started for a quorum'] as const);
    return { ...check, status, summary: `The old files are back, but ${why}: run ${diagnose}` };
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
