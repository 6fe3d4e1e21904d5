import type { Budget } from '../../checker/budget.ts';
import type { Followers, InitialState, JudgeOptions } from '../../checker/input.ts';
import { allUnknown, judgeHistory } from '../../checker/judge.ts';
import {
  type PropertyResult,
  maxFindings,
  type HistoryFinding,
  type PropertyName,
} from '../../checker/result.ts';
import { epochTitle, firstRevision } from '../../record/history/epoch.ts';
import { epochsOf, type Epoch } from '../../record/history/epochs.ts';
import type { History } from '../../record/history/history.ts';
import { revisionOf, type Operation } from '../../record/history/operation.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { neverStarted, votersAt } from '../../facts/cluster.ts';
import { leftDown } from '../../facts/left-down.ts';
import { eventLog } from './event-log.ts';

/** Limits for judging one history. Beyond them a property is inconclusive. */
const withinMs = 60_000;
const memoryBytes = 1.5 * 2 ** 30;

/** What the checker finds in a run, in one pass. `onEpoch` gets the title of the next epoch. */
export function propertiesOf(
  run: RecordedRun,
  onEpoch?: (title: string) => void,
): PropertyResult[] {
  // A missing operation could explain an apparent violation, or be one.
  if (run.history.cut !== undefined) return allUnknown(run.history.cut);
  const now = (): number => performance.now();
  const budget: Budget = { now, deadlineMs: now() + withinMs, memoryBytes };
  const [started] = eventsOf(run, 'run.started');
  // Whoever runs an external cluster may start a member again that has exited.
  const restarts = eventsOf(run, 'member.state')
    .filter(({ state }) => state === 'starting' || state === 'exited')
    .map(({ member, t }) => ({ member, atMs: t }));
  const autoCompaction = started?.spec['autoCompaction'] !== undefined;
  const absent = [...neverStarted(run), ...leftDown(run)];
  const watchedToEnd = votersAt(run, Infinity).filter((voter) => !absent.includes(voter));
  const options = {
    restarts,
    autoCompaction,
    watchedToEnd,
    followers: followersOf(run),
    openUntilMs: Object.fromEntries(
      observed(run, 'watch-stream').map(({ stream, isOpen, t }) => [stream, isOpen ? Infinity : t]),
    ),
    suspensions: observed(run, 'suspended'),
  };
  return judgeEpochs(run.history, options, budget, onEpoch);
}

function followersOf(run: RecordedRun): Followers[] {
  const views = new Map<string, JournalEventOf<'view'>>();
  return eventsOf(run, 'view').map((view) => {
    views.set(view.member, view);
    const led = [...views.values()].filter(({ leader }) => leader !== null);
    const term = Math.max(...led.map((each) => each.term));
    const newest = led.filter((each) => each.term === term);
    // A new leader is known before its term.
    const same = newest.every(({ leader }) => leader === newest[0]?.leader);
    return { atMs: view.t, members: same ? newest.map(({ member }) => member) : [] };
  });
}

/** Judges the epochs of a history in turn, within one budget. `onEpoch` gets the title of the next one. */
function judgeEpochs(
  history: History,
  options: JudgeOptions,
  budget: Budget,
  onEpoch: (title: string) => void = () => undefined,
): PropertyResult[] {
  const epochs = epochsOf(history).map((epoch) =>
    epoch.isShared && epoch.next ? watchedPart(epoch) : epoch,
  );
  const judged = epochs.map((epoch) => {
    const title = epochTitle(epoch.number, epoch.start);
    onEpoch(title);
    return { title, results: judgeEpoch(epoch, options, budget) };
  });
  const [only] = judged;
  if (only !== undefined && epochs.length === 1) return [...only.results];
  return mergeEpochs(
    judged.map(({ title, results }, index) => ({ title, results: placed(results, epochs[index]) })),
  );
}

/**
 * Nobody knows which of the last revisions of a replaced cluster others have written. What was answered after the last
 * watched revision is left out; it explains nothing before.
 */
function watchedPart(epoch: Epoch): Epoch {
  const through = eventLog(epoch).covered.at(-1)?.through ?? 0;
  const isKnown = ({ outcome }: Operation): boolean =>
    outcome.status !== 'ok' || outcome.result.revision <= through;
  return {
    ...epoch,
    *operations() {
      for (const operation of epoch.operations()) if (isKnown(operation)) yield operation;
    },
    *watchRecords() {
      for (const record of epoch.watchRecords())
        if (record.events.every((event) => revisionOf(event) <= through)) yield record;
    },
    *positions() {
      const positions = epoch.positions()[Symbol.iterator]();
      for (const operation of epoch.operations()) {
        const position = positions.next().value ?? -1;
        if (isKnown(operation)) yield position;
      }
    },
  };
}

function judgeEpoch(epoch: Epoch, options: JudgeOptions, budget: Budget): PropertyResult[] {
  const { start } = epoch;
  if (start?.unknownBecause !== undefined)
    return allUnknown(`The initial state is unknown: ${start.unknownBecause}`);
  const initial: InitialState | undefined =
    start === undefined ? undefined : { revision: firstRevision(start), kvs: start.state() };
  return judgeHistory(
    {
      operations: epoch.operations(),
      watchRecords: epoch.watchRecords(),
      ...options,
      shared: epoch.isShared,
      // Nothing delivers the last events of a cluster that is replaced.
      watchedToEnd: epoch.next === undefined ? (options.watchedToEnd ?? []) : [],
      ...(initial === undefined ? {} : { initial }),
    },
    budget,
  );
}

/** Converts the positions of operations from the epoch to the whole history. */
function placed(
  results: readonly PropertyResult[],
  epoch: Epoch | undefined,
): readonly PropertyResult[] {
  if (epoch === undefined || results.every(({ state }) => state !== 'illegal')) return results;
  const positions = Int32Array.from(epoch.positions());
  const place = <T extends { readonly operations: readonly number[] }>(finding: T): T => ({
    ...finding,
    operations: finding.operations.map((row) => positions[row] ?? row),
  });
  return results.map((result) =>
    result.state === 'illegal'
      ? { ...result, first: place(result.first), findings: result.findings.map(place) }
      : result,
  );
}

/** The results for one epoch, with positions of operations in the whole history. */
export interface EpochResults {
  /** `epoch 2 (restored at revision 118)`. */
  readonly title: string;
  readonly results: readonly PropertyResult[];
}

/**
 * Merges the results of all epochs: for each property the most severe one counts. Counts are sums,
 * followed by those of each epoch (`epoch 2: operations`).
 */
function mergeEpochs(epochs: readonly EpochResults[]): PropertyResult[] {
  const [first] = epochs;
  return (first?.results ?? []).map(({ property }) => mergeOne(property, epochs));
}

interface TitledResult {
  readonly title: string;
  readonly result: PropertyResult;
}

function mergeOne(property: PropertyName, epochs: readonly EpochResults[]): PropertyResult {
  const all = epochs.flatMap(({ title, results }): TitledResult[] =>
    results.filter((result) => result.property === property).map((result) => ({ title, result })),
  );
  const advisory = all.some(({ result }) => result.advisory);
  const base = { property, advisory, counts: countsOf(all) };
  const findings = all.flatMap(findingsOf).toSorted((a, b) => a.atMs - b.atMs);
  const [earliest] = findings;
  const reason = reasonsOf(all, 'unknown', 'illegal');
  if (earliest !== undefined) {
    const rest = [
      ...findings.slice(maxFindings).map(({ kind, atMs }) => ({ kind, atMs })),
      ...all.flatMap(({ result }) => (result.state === 'illegal' ? result.rest : [])),
    ];
    const kept = findings.slice(0, maxFindings);
    return {
      ...base,
      state: 'illegal',
      first: earliest,
      findings: kept,
      rest,
      ...(reason && { reason }),
    };
  }
  if (reason !== '') return { ...base, state: 'unknown', reason };
  if (all.some(({ result }) => result.state === 'legal')) return { ...base, state: 'legal' };
  return { ...base, state: 'not-exercised', reason: reasonsOf(all, 'not-exercised') };
}

function findingsOf({ title, result }: TitledResult): HistoryFinding[] {
  if (result.state !== 'illegal') return [];
  return result.findings.map((finding) => ({
    ...finding,
    message: `in ${title}, ${finding.message}`,
  }));
}

function reasonsOf(all: readonly TitledResult[], ...states: PropertyResult['state'][]): string {
  return all
    .flatMap(({ title, result }) =>
      states.includes(result.state) && 'reason' in result ? [`In ${title}: ${result.reason}`] : [],
    )
    .join('. ');
}

function countsOf(all: readonly TitledResult[]): Record<string, number> {
  const sums: Record<string, number> = { epochs: all.length };
  const each: Record<string, number> = {};
  for (const [index, { result }] of all.entries()) {
    for (const [name, amount] of Object.entries(result.counts)) {
      sums[name] = (sums[name] ?? 0) + amount;
      each[`epoch ${index + 1}: ${name}`] = amount;
    }
  }
  return { ...sums, ...each };
}
