import { allSettled } from '../../lib/all-settled.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameOf, unfinishedIn } from '../../repair/restore/progress.ts';
import type { Restore } from '../../repair/restore/shared-steps.ts';
import { roomCheckOf, stageOnlySteps } from '../../repair/restore/stage-only.ts';
import type { Survey } from '../../repair/restore/survey.ts';
import { watchLeader } from '../../repair/restore/watch-leader.ts';
import { runCommand } from '../../repair/step.ts';
import { commandLine } from '../command-line.ts';
import { performRepair, type Prepared } from '../repair.ts';
import { say } from '../screen.ts';
import { type GivenFlags, restoreFlags } from './restore-flags.ts';
import { undoCommand } from './ways-out.ts';

/** `restore --stage-only`: performs or prints the part of a restore that needs no outage. */
export async function stageOnly(
  restore: Restore,
  prepared: readonly Prepared[],
  flags: GivenFlags,
): Promise<number | void> {
  const { backup, survey, version, lock } = restore;
  const { path } = backup.summary;
  const steps = stageOnlySteps(restore, await watchLeader(survey.sites, lock.held));
  const command = commandLine('restore', restoreFlags, { ...flags, yes: true });
  if (!flags.yes) {
    await allSettled(survey.sites.map(({ host }) => runCommand(roomCheckOf(host, restore))));
    const titles = steps.map(({ title }, index) => `  ${index + 1}. ${title}`);
    const head = `Stage ${path} on one host at a time. That loads its disk, but stops no member.`;
    return say(head, '', ...titles, '', 'Nothing was changed. To do this:', `  ${command}`);
  }
  const { exitCode, isComplete, tookMs } = await performRepair(
    {
      name: 'stage-only',
      summary: `Stages ${path} on the hosts of ${flags.on}, and removes it again.`,
      command,
      etcdVersion: version,
      parameters: { backup: path },
      notices: [],
      prepared,
      steps,
      ifUnfinished:
        'No member was stopped. If a copy of the backup is left on a host, the next `--stage-only` or restore removes it.',
    },
    flags.output ?? 'reports',
  );
  if (isComplete)
    say(
      `Staged the backup on every host in ${formatDuration(tookMs)}, and removed it again. No member was stopped.`,
      'A restore stages on all hosts at once, before its outage begins.',
    );
  return exitCode;
}

/** Refuses to leave out a host, or to remove what an unfinished restore has staged. */
export function requireStageable(survey: Survey, flags: GivenFlags): void {
  const [away] = survey.unreachable;
  if (away)
    throw new DrillError(
      `Cannot stage a backup on every host, because drill does not reach ${away.host}. ${away.reason}`,
    );
  const plan = unfinishedIn(survey);
  if (plan === undefined) return;
  throw new DrillError(
    `Cannot stage a backup, because ${nameOf(plan)} is unfinished. Finish it first, or read how to undo it:\n  ${undoCommand(flags, plan, false)}`,
  );
}
