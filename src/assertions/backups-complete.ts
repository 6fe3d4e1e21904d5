import { firstRevision } from '../record/history/epoch.ts';
import { epochsOf, type Epoch } from '../record/history/epochs.ts';
import type { Operation } from '../record/history/operation.ts';
import {
  eventsOf,
  observed,
  type Observed,
  type RecordedRun,
} from '../record/journal/recorded-run.ts';
import { amount, sentenceCase } from '../lib/format.ts';
import { describeOperation, defineCheck, type Findings } from './assertion.ts';
import { differences } from './evidence/differences.ts';
import { effectsOf, inRange } from './evidence/effects.ts';
import { eventLog, type EventLog } from './evidence/event-log.ts';
import { ownKeys } from '../record/history/whole-range.ts';

/**
 * Each backup (`backup` observation: member, start, revision and contents) ends at or after the revision
 * of every write acknowledged before it started, and holds what the watchers saw up to its revision.
 */
export const backupsComplete = defineCheck(
  'backups-complete',
  'Every backup holds all data acknowledged before it started',
  judge,
);

function judge(run: RecordedRun): Findings {
  const backups = observed(run, 'backup');
  const refused = observed(run, 'backup-refused');
  const saved = eventsOf(run, 'observation').filter(({ name }) => name === 'backup-saved').length;
  if (backups.length === 0 && saved > 0)
    return { gaps: ['`saveBackup` does not record what a backup holds. Take one with `backUp`'] };
  if (backups.length + refused.length === 0) return { skipped: 'No backup was taken' };
  const judged = epochsOf(run.history).flatMap((epoch) => {
    const { number, start, next } = epoch;
    const fromMs = number === 1 ? -Infinity : (start?.startedMs ?? -Infinity);
    const own = backups.filter(
      ({ beganMs }) => beganMs >= fromMs && beganMs < (next?.startedMs ?? Infinity),
    );
    if (own.length === 0) return [];
    const log = eventLog(epoch);
    return own.map((backup) => ({
      missing: lacks(backup, epoch),
      compared: compare(backup, log, epoch),
    }));
  });
  const missing = judged.flatMap((each) => each.missing);
  const compared = judged.map((each) => each.compared);
  const keys = compared.reduce((sum, each) => sum + each.keys, 0);
  return {
    violations: [...missing, ...compared.flatMap(({ wrong }) => wrong)],
    gaps: [
      backups.length === 0 && `Every backup was refused (${refused.length} tried)`,
      ...compared.flatMap(({ gaps }) => gaps),
    ],
    counts: { backups: backups.length, refused: refused.length, keys },
    held: `${amount(backups.length, 'backup')} complete, ${amount(keys, 'key')} compared; ${refused.length} refused${saved > 0 ? `. Not checked: ${saved} taken with \`saveBackup\`` : ''}`,
  };
}

/** Counts the missing writes, and returns the one with the highest revision as an example. */
function lacks({ member, beganMs, revision }: Observed<'backup'>, epoch: Epoch) {
  const positions = epoch.positions()[Symbol.iterator]();
  let missing = 0;
  let last: { operation: Operation; position: number; revision: number } | undefined;
  for (const operation of epoch.operations()) {
    const position = positions.next().value ?? -1;
    const { outcome, returnedMs } = operation;
    if (outcome.status !== 'ok' || returnedMs >= beganMs || effectsOf(operation).length === 0)
      continue;
    if (outcome.result.revision <= revision) continue;
    missing += 1;
    if (outcome.result.revision > (last?.revision ?? 0))
      last = { operation, position, revision: outcome.result.revision };
  }
  if (last === undefined) return [];
  const example = describeOperation(last.operation, last.position);
  return [
    {
      message: `${amount(missing, 'write')} acknowledged before the backup of ${member} started ${missing === 1 ? 'is' : 'are'} missing from it (revision ${revision}), such as ${example}`,
      operations: [last.position],
      moments: [
        { t: last.operation.returnedMs, member: last.operation.member, text: 'acknowledged' },
        { t: beganMs, member, text: 'backup started' },
      ],
    },
  ];
}

function compare(backup: Observed<'backup'>, log: EventLog, { start, isShared }: Epoch) {
  const { member, revision, contents } = backup;
  // No watcher sees the keys of others.
  const held = contents.filter(([key]) => !isShared || inRange(key, ownKeys.key, ownKeys.end));
  const base = { keys: held.length, wrong: [], gaps: [] };
  const firstWrite = (start === undefined ? 1 : firstRevision(start)) + 1;
  const covered =
    start?.unknownBecause === undefined &&
    log.covered.some(({ from, through }) => from <= firstWrite && revision <= through);
  if (!covered) {
    const why = `The backup of ${member} (revision ${revision}) cannot be checked: no watcher saw every revision up to it`;
    return { ...base, gaps: [why] };
  }
  const values = new Map(
    held.map(([key, value, modRevision]) => [
      key,
      { key, value, modRevision, createRevision: 0, version: 0 },
    ]),
  );
  const read = { source: `the backup of ${member}`, invokedMs: backup.beganMs, revision, values };
  return {
    ...base,
    wrong: [...differences(log, read, { initial: start?.state() }).values()].map((text) => ({
      message: sentenceCase(text),
    })),
  };
}
