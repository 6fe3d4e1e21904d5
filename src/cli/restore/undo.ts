import { dirname } from 'node:path';
import { standardInput } from '../../backup/packed/snapshot-source.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount, count } from '../../lib/format.ts';
import { nameList } from '../../lib/listed.ts';
import { type Changes, changesSince } from '../../repair/restore/changes.ts';
import { type Plan, suffixes } from '../../repair/restore/state.ts';
import {
  anyHasMark,
  hasMark,
  plansIn,
  requireReach,
  type Survey,
} from '../../repair/restore/survey.ts';
import { isUndone, restoredIn, startedBy, undoSteps } from '../../repair/restore/undo-steps.ts';
import { scriptOf } from '../../repair/script.ts';
import { commandLine } from '../command-line.ts';
import { performRepair } from '../repair.ts';
import { print, say } from '../screen.ts';
import { accessOf, openCluster } from './open-cluster.ts';
import { type GivenFlags, restoreFlags } from './restore-flags.ts';
import { asideText, stepLines } from './short-plan.ts';

/** `restore --undo`: brings back the data from before the latest restore, or says what that would drop. */
export async function undoRestore(
  flags: GivenFlags & { readonly on: string },
): Promise<number | void> {
  await using opened = new AsyncDisposableStack();
  const survey = await openCluster(flags, opened);
  requireReach(survey, flags['old-cluster-stopped']);
  const [plan] = plansIn(survey);
  if (plan === undefined)
    throw new DrillError(
      `The members of ${flags.on} know of no restore by \`--on\`, so there is nothing to undo.`,
    );
  const which = `the restore of ${plan.backup.path} that began at ${plan.startedAt}`;
  if (isUndone(plan, survey))
    return say(`Nothing to do: ${which} is undone.`, ...earlierData(survey));
  const steps = undoSteps(plan, survey, accessOf(flags, dirname(plan.backup.path)));
  const effects = await effectsOf(plan, survey);
  if (flags.script) return print(scriptOf([`Undoes ${which}.`, ...effects], steps));
  const command = commandLine('restore', restoreFlags, { ...flags, yes: true });
  say(`This undoes ${which}.`, ...effects);
  if (!flags.yes) {
    say(...stepLines(steps), 'This is only the plan. To undo the restore, run:');
    return print(`  ${command}`);
  }
  const repair = {
    name: 'restore --undo',
    summary: `Undoes ${which}.`,
    command,
    etcdVersion: survey.sites.find(({ status }) => status)?.status?.version ?? 'unknown',
    parameters: { backup: plan.backup.path, id: plan.id },
    notices: effects,
    prepared: [],
    steps,
    ifUnfinished: 'The undo is unfinished. Run the same command to go on.',
  };
  const { exitCode, isComplete, tookMs } = await performRepair(repair, flags.output ?? 'reports');
  const placed = survey.sites.filter((site) => hasMark(site, plan, 'placed'));
  if (isComplete)
    say(
      `Undone in ${formatDuration(tookMs)}. ${asideText('restored', placed, suffixes(plan).undone)}`.trim(),
    );
  return exitCode;
}

/** Only the latest restore can be undone. */
function earlierData(survey: Survey): string[] {
  const lines = plansIn(survey).map((plan) => {
    const { old } = suffixes(plan);
    const sites = survey.sites.filter(({ entries }) => entries.includes(`member.${old}`));
    const kept = asideText('old', sites, old);
    const folder = plan.backup.path === standardInput ? 'reports' : dirname(plan.backup.path);
    return (
      kept &&
      `An earlier restore began at ${plan.startedAt}. ${kept} If it could save a backup, that is in ${folder}/before-restore.`
    );
  });
  return [...new Set(lines)].filter(Boolean);
}

async function effectsOf(plan: Plan, survey: Survey): Promise<string[]> {
  if (!anyHasMark(survey, plan, 'aside'))
    return ['It has not replaced any data, so no write is dropped.'];
  const restored = restoredIn(plan, survey);
  const started = startedBy(plan, survey);
  const stopped = restored.filter((site) => !started.includes(site));
  return [
    droppedText(await changesSince(plan, restored)),
    'The revision goes back: restart every client that watches.',
    ...(stopped.length > 0
      ? [
          `These members stay stopped, because they did not run on old data when the restore began: ${nameList(stopped)}.`,
        ]
      : []),
  ];
}

function droppedText(changes: Changes | undefined): string {
  const kept = 'The restored data is kept aside.';
  if (changes === undefined)
    return `No restored member answers, so drill cannot tell which writes since the restore it drops. ${kept}`;
  const { revisions, keys } = changes;
  if (revisions === 0) return `Nothing was written since the restore. ${kept}`;
  const names = keys?.first.map((key) => JSON.stringify(key)).join(', ');
  const more =
    keys && keys.count > keys.first.length
      ? ` and ${count(keys.count - keys.first.length)} more`
      : '';
  return `It drops ${amount(revisions, 'write')} since the restore${names ? `, to ${names}${more}` : ''}. ${kept}`;
}
