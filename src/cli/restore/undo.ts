import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { backupPath, standardInput } from '../../backup/packed/snapshot-source.ts';
import { readManifest } from '../../backup/take/manifest.ts';
import { backupsIfAny } from '../../backup/take/backup-folder.ts';
import { formatDuration } from '../../lib/duration.ts';
import { exitCode as exitCodes } from '../../lib/errors.ts';
import { amount, count } from '../../lib/format.ts';
import { nameList } from '../../lib/listed.ts';
import { newLock } from '../../repair/lock.ts';
import { type Changes, changesSince } from '../../repair/restore/changes.ts';
import { chooseUndo, restoreLines, type UndoRequest } from '../../repair/restore/choose-undo.ts';
import { hasMark } from '../../repair/restore/member-state.ts';
import { nameOf } from '../../repair/restore/progress.ts';
import { type Plan, suffixes } from '../../repair/restore/state.ts';
import { isDown, requireReach, type Survey } from '../../repair/restore/survey.ts';
import { restoredIn, startedBy, undoSteps } from '../../repair/restore/undo-steps.ts';
import { scriptOf } from '../../repair/script.ts';
import { performRepair } from '../repair.ts';
import { print, say } from '../screen.ts';
import { accessOf, openCluster } from './open-cluster.ts';
import type { GivenFlags } from './restore-flags.ts';
import { asideText, stepLines } from './short-plan.ts';
import { undoCommand } from './ways-out.ts';

/** `restore --undo`: brings back the data from before a restore, or says what that would drop. */
export async function undoRestore(
  flags: GivenFlags & { readonly on: string },
): Promise<number | void> {
  await using opened = new AsyncDisposableStack();
  const survey = await openCluster(flags, opened);
  requireReach(survey, flags['old-cluster-stopped']);
  // Without `--yes`, each of these first says what it would drop.
  const commandFor = (plan: Plan): string => undoCommand(flags, plan, false);
  const backup = flags.file === undefined ? undefined : await namedBackup(flags.file);
  const { kind, plan } = chooseUndo(survey, { id: flags.id, backup, commandFor });
  const which = nameOf(plan);
  if (kind === 'undone')
    return say(`Nothing to do: ${which} is undone.`, ...restoreLines(survey, commandFor));
  if (kind === 'unnamed') {
    say(
      'Nothing was changed: no restore was just interrupted, and any other is undone only with its `--id`.',
      ...restoreLines(survey, commandFor),
    );
    return flags.yes || flags.script ? exitCodes.couldNotRun : undefined;
  }
  const steps = undoSteps({
    plan,
    survey,
    lock: newLock('undo', flags['break-lock'], opened),
    access: accessOf(flags, dirname(plan.backup.path)),
  });
  const effects = await effectsOf(plan, survey);
  if (flags.script) return print(scriptOf([`Undoes ${which}.`, ...effects], steps));
  const command = undoCommand(flags, plan);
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
    // The report says itself what was dropped.
    notices: effects.slice(1),
    facts: { wasDown: isDown(survey) },
    prepared: [],
    steps,
    ifUnfinished: `The undo is unfinished. To go on:\n  ${command}`,
  };
  const { exitCode, isComplete, tookMs } = await performRepair(repair, flags.output ?? 'reports');
  const placed = survey.sites.filter((site) => hasMark(site, plan, 'placed'));
  if (isComplete)
    say(
      `Undone in ${formatDuration(tookMs)}. ${asideText('restored', placed, suffixes(plan).undone)}`.trim(),
    );
  return exitCode;
}

/** A backup is known by the checksum in its manifest, and else by its path. It may have been deleted since the restore. */
async function namedBackup(file: string): Promise<UndoRequest['backup']> {
  const path = backupPath(file);
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  const manifests = isFolder
    ? (await backupsIfAny(path)).map(({ manifest }) => manifest)
    : [path === standardInput ? undefined : await readManifest(path)];
  const checksums = manifests.flatMap((manifest) => manifest?.sha256 ?? []);
  const isOf = ({ backup }: Plan): boolean =>
    checksums.includes(backup.sha256) ||
    (isFolder ? dirname(backup.path) === path : checksums.length === 0 && backup.path === path);
  return { path, isOf };
}

async function effectsOf(plan: Plan, survey: Survey): Promise<string[]> {
  const restored = restoredIn(plan, survey);
  if (restored.length === 0) return ['No member has the restored data, so no write is dropped.'];
  const started = startedBy(plan, survey);
  const stopped = restored.filter((site) => !started.includes(site));
  return [
    droppedText(await changesSince(plan, restored)),
    'The revision goes back: restart every client that watches.',
    ...(stopped.length > 0
      ? [
          `These members stay stopped, because they did not run before the restore, or have no old data: ${nameList(stopped)}.`,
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
