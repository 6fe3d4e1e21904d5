import { OutOfBudget, type Budget, spendMemory } from './budget.ts';
import { buildColumns } from './columns/build-columns.ts';
import type { Columns } from './columns/columns.ts';
import type { JudgeInput, JudgeOptions } from './input.ts';
import { prepareJudgement, type Judgement } from './judgement.ts';
import { checks } from './properties/checks.ts';
import type { Outcome } from './properties/known.ts';
import { compactionSentMs } from './properties/compaction.ts';
import { type PropertyResult, propertyNames, type PropertyName } from './result.ts';
import { judgeByRevision } from './revision/by-revision.ts';

/**
 * Judges one epoch of a history by every property. Pure: same input, same results, as long as the
 * budget suffices; past the budget a property is `unknown` with the reason. Throws only on bugs.
 */
export function judgeHistory(input: JudgeInput, budget: Budget): PropertyResult[] {
  let columns: Columns;
  try {
    columns = buildColumns(input, budget);
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return allUnknown(error.message);
  }
  return judgeColumns(columns, budget, input);
}

/** Judges a history that is in columns already; see `judgeHistory`. */
export function judgeColumns(
  columns: Columns,
  budget: Budget,
  options: JudgeOptions = {},
): PropertyResult[] {
  let judgement: Judgement | undefined;
  try {
    spendMemory(budget, 2 * sizeOf(columns), 'checking the history');
    judgement = prepareJudgement(columns, budget, options.shared);
    const byRevision = judgeByRevision(judgement);
    const { restarts = [], autoCompaction = false, watchedToEnd = [], followers = [] } = options;
    // Whoever else uses the cluster may compact it.
    const compactedMs = compactionSentMs(judgement);
    if (autoCompaction || judgement.shared) compactedMs.fill(-Infinity);
    const known = {
      judgement,
      byRevision,
      restarts,
      watchedToEnd,
      followers,
      openUntilMs: options.openUntilMs ?? {},
      suspensions: options.suspensions ?? [],
      compactedMs,
    };
    const outcomes = new Map(checks.flatMap((check) => outcomesOf(() => check(known))));
    return settleAll(judgement, (property) => outcomes.get(property));
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    if (judgement === undefined) return allUnknown(error.message);
    // What was found until then stays a violation.
    return settleAll(judgement, () => ({ counts: {}, unknown: error.message }));
  }
}

/** Every property as unknown, for the same reason. */
export const allUnknown = (reason: string): PropertyResult[] =>
  propertyNames.map((property) => ({
    property,
    advisory: advisory.has(property),
    counts: {},
    state: 'unknown',
    reason,
  }));

/** etcd promises neither that leases expire in time nor that reads are as recent as watch events. */
const advisory: ReadonlySet<PropertyName> = new Set([
  'watch.ahead-of-read',
  'lease.eventual-expiry',
]);

function outcomesOf(
  check: () => Partial<Record<PropertyName, Outcome>>,
): [PropertyName, Outcome][] {
  return Object.entries(check()) as [PropertyName, Outcome][];
}

function settleAll(
  judgement: Judgement,
  outcomeOf: (property: PropertyName) => Outcome | undefined,
): PropertyResult[] {
  return propertyNames.map((property) => settle(property, judgement, outcomeOf(property)));
}

function settle(
  property: PropertyName,
  { findings }: Judgement,
  outcome: Outcome = { counts: {}, unknown: 'Not checked' },
): PropertyResult {
  const { kept, rest } = findings[property];
  const base = { property, advisory: advisory.has(property), counts: outcome.counts };
  const [first] = kept;
  const unjudged = outcome.unknown !== undefined && { reason: outcome.unknown };
  if (first !== undefined)
    return { ...base, state: 'illegal', first, findings: kept, rest, ...unjudged };
  if (outcome.notExercised !== undefined)
    return { ...base, state: 'not-exercised', reason: outcome.notExercised };
  if (outcome.unknown !== undefined) return { ...base, state: 'unknown', reason: outcome.unknown };
  return { ...base, state: 'legal' };
}

const sizeOf = ({ count, words, events, records }: Columns): number =>
  37 * count + 4 * words.length + 28 * events.count + 22 * records.count;
