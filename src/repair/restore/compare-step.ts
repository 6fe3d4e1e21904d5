import { compareRestored } from '../../backup/restore/verify-restore.ts';
import type { VerifiedBackup } from '../../backup/take/verify-backup.ts';
import { openClient } from '../../etcd/client.ts';
import { advice, quoted } from '../../lib/advice.ts';
import { durationText } from '../../lib/duration.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { amount, count } from '../../lib/format.ts';
import type { Step, StepResult } from '../step.ts';
import { hasMark } from './member-state.ts';
import { type Access, startsWithinMs, targetOf } from './shared-steps.ts';
import { type Plan, tokenOf } from './state.ts';
import type { Site } from './survey.ts';

interface Compared {
  readonly plan: Plan;
  readonly backup: VerifiedBackup;
  readonly access: Access;
}

const check = {
  assertion: 'restored',
  title: 'The cluster serves the backup',
  counts: {},
  measurements: [],
};

/** Compares the restored members with the backup. If that is not possible, the restore goes on, but does not pass. */
export function compareStep(members: readonly Site[], restore: Compared): Step {
  const { plan, backup, access } = restore;
  const { path, isRaw, databaseBytes } = backup.summary;
  const verify = [
    `${access.program} restore verify ${quoted(path)} --on ${quoted(access.file ?? '')}`,
    `--bump-revision ${plan.bump} --token ${tokenOf(plan)}`,
    `--wait ${durationText(startsWithinMs(databaseBytes))}`,
    ...(isRaw ? ['--skip-hash-check'] : []),
    ...(plan.members.length === 1 ? ['--new-addresses'] : []),
  ];
  return {
    id: 'compare',
    title: 'Compare with the backup',
    ...(access.file === undefined && {
      notes: ['Run `drill restore verify` on a machine that reaches the members.'],
    }),
    client: {
      perform: () => compare(members, restore),
      script: access.file ? [`${verify.join(' ')} || { compared=$?; [ $compared = 2 ]; }`] : [],
    },
  };
}

async function compare(members: readonly Site[], restore: Compared): Promise<StepResult> {
  const { plan, backup, access } = restore;
  await using opened = new AsyncDisposableStack();
  const targets = await Promise.all(members.map(targetOf));
  // The users are those of the backup now.
  const [first, ...others] = targets.map(({ credentials, ...target }) =>
    opened.use(
      openClient({ ...target, ...(backup.summary.authEnabled && credentials && { credentials }) }),
    ),
  );
  if (first === undefined) throw new Error('A restore has no members');
  try {
    const { keys, alarms, notAsked, goneKeys, changedKeys } = await compareRestored(
      backup,
      [first, ...others],
      plan.bump,
      tokenOf(plan),
    );
    const where = notAsked.length === 0 ? 'every member' : amount(members.length, 'member');
    const summary = `${count(keys)} of ${amount(backup.summary.keys, 'key')} match on ${where}`;
    const warnings = [...new Set(alarms.map(({ alarm }) => alarm))].map(
      (alarm) =>
        `The alarm ${alarm} of the backup is active, so the cluster refuses writes. ${advice`diagnose --on ${access.file ?? ''}`} says how to clear it.`,
    );
    const wasPlaced = members.every((site) => hasMark(site, plan, 'placed'));
    if (wasPlaced && goneKeys + changedKeys > 0)
      warnings.push(
        `The data was restored at ${plan.startedAt}, and clients have since deleted ${count(goneKeys)} and changed ${count(changedKeys)} of its keys. To restore them, too, run the command once more.`,
      );
    return { verdict: { ...check, status: 'held', summary, counts: { keys } }, warnings };
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    const { code, message } = error;
    if (code !== exitCode.violated)
      return { verdict: { ...check, status: 'inconclusive', summary: message } };
    return {
      verdict: { ...check, status: 'violated', summary: message, violations: [{ message }] },
    };
  }
}
