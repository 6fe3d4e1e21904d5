import { z } from 'zod';
import { mayHaveUndoneMore, undoneWrites } from '../facts/objects.ts';
import { lengthOf } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { epochTitle } from '../record/history/epoch.ts';
import { type Epoch, epochsOf } from '../record/history/epochs.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement, Violation } from '../record/verdict.ts';
import { atLeastIf, defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { rpoMs, tellLeftBehind, violationsOf } from './evidence/left-behind.ts';
import { startsForObjects } from './evidence/reused-revisions.ts';
import { type Survey, surveyWrites } from './evidence/survey-writes.ts';
import {
  hasFailedPowerCut,
  hasUncheckedPowerCut,
  unjudgedPowerCuts,
} from './survives-power-cuts.ts';
import { tooLate } from './time/late.ts';

/**
 * The loss that a drill allows when it restores a snapshot or forces a new cluster: none, every write after
 * the restored revision, or such writes if at most `within` lies between the backup and the last write lost.
 * For a forced cluster, that time starts at the first write lost.
 */
const allowedLoss = z.union([
  z.enum(['none', 'after-restore']),
  z.strictObject({ within: durationOption }),
]);
type Allowed = Readonly<z.output<typeof allowedLoss>>;

const options = z.strictObject({ allowedLoss: allowedLoss.optional() });

/**
 * Every acknowledged write is among the events that watchers saw, at the revision of its response, and the
 * last event of each key matches the final reads through every member or, before a restore, the state that
 * the next epoch starts with, including leases and versions. A write that was refused or never sent must not appear; one of unknown
 * outcome may. Passes only if watchers cover every revision, and the last read started after the last
 * acknowledgement. Writes are puts, deletes and transactions; a restore also undoes grants and revokes of leases, which are not counted.
 */
export const durable = defineCheck('durable', 'No acknowledged write is lost', judge, options);

function judge(
  run: RecordedRun,
  { allowedLoss: allowed = 'none' }: z.output<typeof options>,
): Findings {
  const epochs = epochsOf(run.history);
  const surveys = epochs.map(surveyWrites);
  const total = (of: (survey: Survey) => number): number =>
    surveys.reduce((sum, survey) => sum + of(survey), 0);
  const lost = titled(epochs, surveys, (survey) => survey.lost);
  const writes = total((survey) => survey.writes);
  const counts = {
    writes,
    lost: lost.length,
    undecided: total(({ undecided }) => undecided),
    unknown: total(({ unknown }) => unknown),
    unknownExecuted: total(({ unknownExecuted }) => unknownExecuted),
    failed: total(({ failed }) => failed),
  };
  const gaps =
    writes === 0
      ? ['No write was acknowledged, so none could be lost']
      : surveys.flatMap((survey, index) => survey.gaps.map((gap) => prefixed(epochs, index, gap)));
  const objects = undoneWrites(run, startsForObjects(run));
  const undone = objects.writes + total(({ behind }) => behind.writes);
  const missing = counts.lost + (allowed === 'none' ? undone : 0);
  const cuts = unjudgedPowerCuts(run);
  const hasFailedCut = hasFailedPowerCut(run);
  return {
    violations: [
      ...lost,
      ...(cuts.violations ?? []),
      ...surveys.flatMap((survey) => beyond(survey, allowed)),
      ...objectsBeyond(objects, allowed),
      ...titled(epochs, surveys, (survey) => survey.wrong),
    ],
    ...(missing > 0 && {
      consequence: `${mayHaveUndoneMore(run) ? 'At least ' : ''}${amount(missing, 'acknowledged write was', 'acknowledged writes were')} lost`,
    }),
    gaps: [...gaps, ...(cuts.gaps ?? [])],
    counts: epochs.length === 1 ? counts : { ...counts, ...countsByEpoch(surveys) },
    measurements: rpo(
      surveys,
      counts.lost + undone,
      { ...objects, isLowerBound: mayHaveUndoneMore(run) },
      gaps.length > 0 || hasFailedCut || hasUncheckedPowerCut(run),
      allowed,
    ).map((figure) => (missing > 0 ? markedAsTold(figure) : figure)),
    held: `${heldSummary(surveys, counts, objects)}${hasFailedCut ? ', apart from the power cuts that failed' : ''}`,
  };
}

function heldSummary(
  surveys: readonly Survey[],
  { writes = 0 }: Readonly<Record<string, number>>,
  objects: UndoneObjects,
): string {
  const behind = surveys.map((survey) => survey.behind).filter((each) => each.writes > 0);
  const checked = `${writes.toLocaleString('en-US')} checked`;
  if (behind.length + objects.writes === 0) return `No acknowledged write lost: ${checked}`;
  return [
    `No write lost beyond what this drill allows: ${checked}`,
    ...behind.map(tellLeftBehind),
    ...(objects.writes > 0 ? [tellUndone(objects)] : []),
  ].join('. ');
}

function beyond({ behind }: Survey, allowed: Allowed): Violation[] {
  if (behind.writes === 0 || allowed === 'after-restore') return [];
  if (allowed === 'none') return violationsOf(behind, 'this drill allows no loss');
  if (rpoMs(behind) <= allowed.within) return [];
  const tookMs = rpoMs(behind);
  const why = `this drill allows losing the last ${formatDuration(allowed.within)}, not ${formatDuration(tookMs)}`;
  // A backup gets older while the machine is stalled.
  const lost = { startMs: behind.goneUntilMs - tookMs, endMs: behind.goneUntilMs };
  return violationsOf(behind, why).map((each) => ({
    ...each,
    ...tooLate(each.message, lost, allowed.within),
  }));
}

type UndoneObjects = ReturnType<typeof undoneWrites>;

const tellUndone = ({ writes }: UndoneObjects): string =>
  `The recovery undid at least ${amount(writes, 'acknowledged write')} of Kubernetes`;

/** API servers go on writing while the load is idle. */
function objectsBeyond(objects: UndoneObjects, allowed: Allowed): Violation[] {
  const { longest } = objects;
  if (longest === undefined || allowed === 'after-restore') return [];
  const told = `${tellUndone(objects)}, and this drill allows`;
  if (allowed === 'none') return [{ message: `${told} no loss` }];
  const [tookMs, limitMs] = [lengthOf(longest), allowed.within];
  const message = `${told} losing the last ${formatDuration(limitMs)}, not ${formatDuration(tookMs)}`;
  return tookMs > limitMs ? [tooLate(message, longest, limitMs)] : [];
}

const titled = (
  epochs: readonly Epoch[],
  surveys: readonly Survey[],
  violations: (survey: Survey) => readonly Violation[],
): Violation[] =>
  surveys.flatMap((survey, index) =>
    violations(survey).map((each) => ({ ...each, message: prefixed(epochs, index, each.message) })),
  );

function prefixed(epochs: readonly Epoch[], index: number, text: string): string {
  if (epochs.length === 1) return text;
  return `In ${epochTitle(index + 1, epochs[index]?.start)}: ${text}`;
}

function countsByEpoch(surveys: readonly Survey[]): Record<string, number> {
  const counts: Record<string, number> = { epochs: surveys.length, leftBehind: 0 };
  for (const [index, { writes, behind }] of surveys.entries()) {
    counts['leftBehind'] = (counts['leftBehind'] ?? 0) + behind.writes;
    counts[`epoch ${index + 1}: writes`] = writes;
    counts[`epoch ${index + 1}: leftBehind`] = behind.writes;
  }
  return counts;
}

const markedAsTold = (figure: Measurement): Measurement =>
  figure.name === 'rpo.writes' ? { ...figure, isInSummary: true } : figure;

function rpo(
  surveys: readonly Survey[],
  writes: number,
  { longest, isLowerBound }: UndoneObjects & { readonly isLowerBound: boolean },
  mayBeMore: boolean,
  allowed: Allowed,
): Measurement[] {
  // With evidence missing, or writes lost in power cuts, the number would be a lower bound, which reads like a result.
  if (writes === 0 && mayBeMore) return [];
  const none = allowed === 'none' ? 0 : undefined;
  const lost = measurement('rpo.writes', 'RPO: acknowledged writes lost', writes, 'count', none);
  const total = atLeastIf(isLowerBound && writes > 0, lost);
  if (surveys.length === 1) return [total];
  const label = 'RPO: age of the restored data at the last write lost';
  const bound = typeof allowed === 'object' ? allowed.within : none;
  const lostMs = Math.max(
    longest ? lengthOf(longest) : 0,
    ...surveys.map(({ behind }) => rpoMs(behind)),
  );
  return [total, measurement('rpo.time', label, lostMs, 'ms', bound)];
}
