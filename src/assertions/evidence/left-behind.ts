import { formatDuration } from '../../lib/duration.ts';
import { epochTitle } from '../../record/history/epoch.ts';
import type { Epoch } from '../../record/history/epochs.ts';
import type { Operation } from '../../record/history/operation.ts';
import type { Violation } from '../../record/verdict.ts';
import { amount } from '../../lib/format.ts';
import { atTime, describeOperation } from '../assertion.ts';
import type { EventLog } from './event-log.ts';
import type { FinalRead } from './final-read.ts';
import { lastInherited, type Reused } from './reused-revisions.ts';

/**
 * Acknowledged writes of an epoch that are newer than the state that a later epoch was restored from: the RPO.
 * Times are those of the acknowledgements.
 */
export interface LeftBehind {
  /** Writes above it are lost; Infinity if no later epoch has its data from this one, or its initial state is unknown. */
  readonly aboveRevision: number;
  /** Title of the epoch that lacks them; empty if there is none. */
  readonly next: string;
  writes: number;
  /** The first `listed` ones. */
  readonly first: { readonly operation: Operation; readonly position: number }[];
  /**
   * Time of the last write that was kept or, if that is later, of the backup or the start of the epoch. Infinity for the
   * survivor of a forced cluster, which was current until the first write that it lacks.
   */
  keptUntilMs: number;
  goneFromMs: number;
  goneUntilMs: number;
}

/** What remains of a replaced epoch: the initial states of those that have their data from it. */
export const keptStates = (epoch: Epoch, log: EventLog, reused: Reused): FinalRead[] =>
  knownStarts(epoch, reused).map(({ number, start, revision }) => {
    const values = new Map([...start.state()].map((kv) => [kv.key, kv]));
    return {
      source: `the state that ${epochTitle(number, start)} began with`,
      invokedMs: Infinity,
      revision,
      values,
      // A forced cluster has had a leader for a moment before its state can be read. Each lease that ends has a revision.
      mostLeasesEnded:
        start.kind === 'force-new-cluster'
          ? start.restoredRevision - lastInherited(values, epoch, log)
          : 0,
    };
  });

/** With the last revision that each has from this epoch: it wrote those in `reused` itself. */
const knownStarts = ({ keptBy }: Epoch, reused: Reused) =>
  keptBy
    .filter(({ start }) => start.unknownBecause === undefined)
    .map((later) => ({
      ...later,
      revision: later.start.restoredRevision - (reused.get(later.number) ?? 0),
    }));

export function leftBehind(epoch: Epoch, reused: Reused = new Map()): LeftBehind {
  const { start, undoneBy } = epoch;
  const gone = { writes: 0, first: [], goneFromMs: Infinity };
  if (undoneBy) {
    const { takenMs = 0 } = undoneBy.start;
    const title = epochTitle(undoneBy.number, undoneBy.start);
    return { ...gone, aboveRevision: 0, next: title, keptUntilMs: takenMs, goneUntilMs: takenMs };
  }
  const startedMs = start?.startedMs ?? 0;
  // A later recovery may bring back writes that an earlier one lacked.
  const known = knownStarts(epoch, reused);
  const last = known.find(({ survives }) => survives) ?? known.at(-1);
  return {
    ...gone,
    aboveRevision: last?.revision ?? Infinity,
    next: last === undefined ? '' : epochTitle(last.number, last.start),
    keptUntilMs:
      last?.start.kind === 'force-new-cluster'
        ? Infinity
        : Math.max(startedMs, last?.start.takenMs ?? 0),
    goneUntilMs: startedMs,
  };
}

/** Whether the next epoch has nothing of this one, because it was restored from an older backup. */
export const isAbandoned = ({ next, keptBy }: Epoch): boolean =>
  next !== undefined && keptBy[0]?.start !== next;

/** Records an acknowledged write, and returns whether the next epoch lacks it. */
export function noteLeftBehind(
  behind: LeftBehind,
  operation: Operation,
  position: number,
  revision: number,
): boolean {
  const { returnedMs } = operation;
  if (revision <= behind.aboveRevision) {
    behind.keptUntilMs = Math.max(behind.keptUntilMs, returnedMs);
    return false;
  }
  behind.writes += 1;
  behind.goneFromMs = Math.min(behind.goneFromMs, returnedMs);
  behind.goneUntilMs = Math.max(behind.goneUntilMs, returnedMs);
  if (behind.first.length < listed) behind.first.push({ operation, position });
  return true;
}

/**
 * Time from `keptUntilMs` to the last write that was lost; 0 if none was lost. It starts at the
 * first lost write if that is earlier, because a kept write may have been acknowledged late.
 */
export const rpoMs = ({ writes, keptUntilMs, goneFromMs, goneUntilMs }: LeftBehind): number =>
  writes === 0 ? 0 : Math.max(0, goneUntilMs - Math.min(keptUntilMs, goneFromMs));

/** The loss in one sentence, the first writes by name. */
export function tellLeftBehind(behind: LeftBehind): string {
  const named = behind.first.slice(0, namedInSummary).map(nameOf);
  const unnamed = behind.writes - named.length;
  const more = unnamed > 0 ? ` and ${amount(unnamed, 'more', 'more')}` : '';
  return `${amount(behind.writes, 'acknowledged write')} of the last ${formatDuration(rpoMs(behind))} not in ${behind.next}: ${named.join(', ')}${more}`;
}

/** The loss as violations, for drills that do not allow it. */
export function violationsOf(behind: LeftBehind, allowed: string): Violation[] {
  const found = behind.first.map(({ operation, position }): Violation => ({
    message: `Lost ${nameOf({ operation, position })}: not in ${behind.next}, and ${allowed}`,
    operations: [position],
    moments: [
      { t: operation.returnedMs, member: operation.member, text: 'lost write acknowledged' },
    ],
  }));
  const more = behind.writes - found.length;
  return more > 0 ? [...found, { message: `${amount(more, 'more write')} lost` }] : found;
}

const listed = 20;
const namedInSummary = 5;

const nameOf = ({ operation, position }: LeftBehind['first'][number]): string =>
  `${describeOperation(operation, position)} ${atTime(operation.returnedMs)}`;
