import { newestOf, sameHash } from '../../backup/restore/same-hash.ts';
import { compareRestored } from '../../backup/restore/verify-restore.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdClient, openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { advice, quoted } from '../../lib/advice.ts';
import { durationText } from '../../lib/duration.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { amount, count } from '../../lib/format.ts';
import type { Verdict } from '../../record/verdict.ts';
import type { ClientPart, Step, StepResult } from '../step.ts';
import { hasMark } from './member-state.ts';
import { type Restore, startsWithinMs, targetOf } from './shared-steps.ts';
import { tokenOf } from './state.ts';
import type { Site } from './survey.ts';

const check = {
  assertion: 'restored',
  title: 'The cluster serves the backup',
  counts: {},
  measurements: [],
};

/**
 * Compares the restored members with the backup. If that is not possible, the restore goes on, but does not pass. A
 * control plane does not start on data that is seen to be wrong, for which a hash is enough.
 */
export function compareSteps(
  members: readonly Site[],
  restore: Restore,
  controlPlane: readonly Step[],
): Step[] {
  const { notes, script } = forScripts(restore);
  const compare = { id: 'compare', title: 'Compare with the backup' };
  const perform: ClientPart['perform'] = (_signal, show) => compareKeys(members, restore, show);
  if (controlPlane.length === 0) return [{ ...compare, notes, client: { perform, script } }];
  const hash = {
    id: 'hash',
    title: 'Check that the members have the restored data',
    notes,
    client: { perform: () => compareHashes(members, restore), script },
    isOutage: true,
  };
  return [hash, ...controlPlane, { ...compare, client: { perform, script: [] } }];
}

function forScripts({ plan, backup, access }: Restore) {
  const { path, isRaw, databaseBytes } = backup.summary;
  const verify = [
    `${access.program} restore verify ${quoted(path)} --on ${quoted(access.file ?? '')}`,
    `--bump-revision ${plan.bump} --token ${tokenOf(plan)}`,
    `--wait ${durationText(startsWithinMs(databaseBytes))}`,
    ...(isRaw ? ['--skip-hash-check'] : []),
    ...(plan.members.length === 1 ? ['--new-addresses'] : []),
  ];
  return access.file === undefined
    ? { notes: ['Run `drill restore verify` on a machine that reaches the members.'], script: [] }
    : { notes: [], script: [`${verify.join(' ')} || { compared=$?; [ $compared = 2 ]; }`] };
}

/**
 * Each tool has checked the backup against its SHA-256, and each member has started with the id that only its result has.
 * So it is enough that they agree, and have as many keys as the backup.
 */
async function compareHashes(members: readonly Site[], restore: Restore): Promise<StepResult> {
  const { plan, verification } = restore;
  const { summary } = (await verification).backup;
  await using opened = new AsyncDisposableStack();
  const clients = await openClients(members, restore, opened);
  try {
    const keys = await openAdmin(clients[0]).countKeys(plan.revision);
    if (keys !== summary.keys)
      throw new DrillError(
        `${clients[0].target.member} has ${amount(keys, 'key')}, but the backup has ${count(summary.keys)}.`,
        exitCode.violated,
      );
    await sameHash(clients, await newestOf(clients));
    return { detail: `${amount(keys, 'key')}, with the same hash` };
  } catch (error) {
    if (error instanceof DrillError && error.code === exitCode.violated)
      return { verdict: verdictOf(error) };
    if (!(error instanceof DrillError || error instanceof EtcdError)) throw error;
    const next = 'The control plane starts anyway, and the comparison of every key follows.';
    return { isSkipped: true, detail: 'not possible', warnings: [`${error.message}\n${next}`] };
  }
}

async function openClients(
  members: readonly Site[],
  { backup }: Restore,
  opened: AsyncDisposableStack,
): Promise<[EtcdClient, ...EtcdClient[]]> {
  const targets = await Promise.all(members.map(targetOf));
  // The users are those of the backup now.
  const [first, ...others] = targets.map(({ credentials, ...target }) =>
    opened.use(
      openClient({ ...target, ...(backup.summary.authEnabled && credentials && { credentials }) }),
    ),
  );
  if (first === undefined) throw new Error('A restore has no members');
  return [first, ...others];
}

async function compareKeys(
  members: readonly Site[],
  restore: Restore,
  show: (progress: string) => void,
): Promise<StepResult> {
  const { plan, access } = restore;
  const { backup } = await restore.verification;
  await using opened = new AsyncDisposableStack();
  const clients = await openClients(members, restore, opened);
  const wasPlaced = members.every((site) => hasMark(site, plan, 'placed'));
  const onRead = (keys: number): void =>
    show(`${count(keys)} of ${amount(backup.summary.keys, 'key')}`);
  try {
    const { keys, alarms, notAsked, goneKeys, changedKeys } = await compareRestored(
      backup,
      clients,
      { bump: plan.bump, token: tokenOf(plan), countsChanges: wasPlaced, onRead },
    );
    const where = notAsked.length === 0 ? 'every member' : amount(members.length, 'member');
    const summary = `${count(keys)} of ${amount(backup.summary.keys, 'key')} match on ${where}`;
    const warnings = [...new Set(alarms.map(({ alarm }) => alarm))].map(
      (alarm) =>
        `The alarm ${alarm} of the backup is active, so the cluster refuses writes. ${advice`diagnose --on ${access.file ?? ''}`} says how to clear it.`,
    );
    if (goneKeys + changedKeys > 0)
      warnings.push(
        `The data was restored at ${plan.startedAt}, and clients have since deleted ${count(goneKeys)} and changed ${count(changedKeys)} of its keys. To restore them, too, run the command once more.`,
      );
    return { verdict: { ...check, status: 'held', summary, counts: { keys } }, warnings };
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return { verdict: verdictOf(error) };
  }
}

const verdictOf = ({ code, message }: DrillError): Verdict =>
  code === exitCode.violated
    ? { ...check, status: 'violated', summary: message, violations: [{ message }] }
    : { ...check, status: 'inconclusive', summary: message };
