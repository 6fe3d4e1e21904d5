import { firstRevision } from '../../record/history/epoch.ts';
import type { Epoch } from '../../record/history/epochs.ts';
import type { Operation } from '../../record/history/operation.ts';
import type { Violation } from '../../record/verdict.ts';
import { amount, sentenceCase } from '../../lib/format.ts';
import { describeOperation } from '../assertion.ts';
import { alteredKeys, differences } from './differences.ts';
import { withDroppedEvents } from './dropped-events.ts';
import { type Effect, effectsOf } from './effects.ts';
import { eventLog, type EventLog } from './event-log.ts';
import { fateOf, type Fate } from './fate.ts';
import { finalReads, type FinalRead } from './final-read.ts';
import { isAbandoned, keptStates, leftBehind, noteLeftBehind } from './left-behind.ts';
import { type Renumbering, renumbering } from './renumbering.ts';
import { type Reused, reusedRevisions } from './reused-revisions.ts';
import { appearedIn, noteUnacknowledged, unacknowledged } from './unacknowledged.ts';
import { withUnwatchedTail } from './unwatched-tail.ts';

/** All writes of one epoch, by what happened to them. */
export type Survey = Readonly<ReturnType<typeof survey>>;

/**
 * Compares every acknowledged write of an epoch with the watch events and with the keyspace at its end: the
 * final reads, or the initial state of the next epoch.
 */
export function surveyWrites(epoch: Epoch): Survey {
  const log = eventLog(epoch);
  const asRecorded = survey(epoch, log, new Map());
  const shift = asRecorded.lost.length > 0 ? renumbering(epoch) : undefined;
  if (shift !== undefined) return survey(epoch, log, new Map(), shift);
  if (isExplained(asRecorded)) return asRecorded;
  const reused = reusedRevisions(epoch, log);
  const earlier = reused.size > 0 && survey(epoch, log, reused);
  if (earlier && isExplained(earlier)) return earlier;
  const [final] = endsOf(epoch, log, new Map());
  const filled = final && withDroppedEvents(epoch, log, final);
  if (filled === undefined) return asRecorded;
  const trusting = survey(epoch, filled.log, new Map());
  const gap = `${amount(filled.dropped, 'acknowledged write')} cannot be checked: watchers saw no event, but the keys at the end show no loss`;
  return isExplained(trusting) ? { ...trusting, gaps: [gap, ...trusting.gaps] } : asRecorded;
}

const endsOf = (epoch: Epoch, log: EventLog, reused: Reused): readonly FinalRead[] =>
  epoch.next === undefined ? finalReads(epoch.operations()) : keptStates(epoch, log, reused);

const isExplained = ({ lost, wrong, undecided }: Survey): boolean =>
  lost.length + wrong.length + undecided === 0;

function survey(epoch: Epoch, log: EventLog, reused: Reused, shift?: Renumbering) {
  const reads = endsOf(epoch, log, reused);
  const [final] = reads;
  const startRevision = epoch.start === undefined ? 1 : firstRevision(epoch.start);
  // Later epochs may start from different revisions, which watchers saw in part.
  const compared = reads.map((read) => {
    const whole = withUnwatchedTail(log, epoch.next === undefined ? undefined : read, epoch);
    return { read, ...whole, isCovered: coversAll(whole.log, startRevision, read.revision) };
  });
  // Without a known initial state, no read can be called wrong.
  const comparable = epoch.start?.unknownBecause === undefined ? compared : [];
  const differing = new Map(
    comparable
      .filter(({ isCovered }) => isCovered)
      .flatMap(({ read, log: whole, mayBeDeleted }) => [
        ...differences(whole, read, { initial: epoch.start?.state(), mayBeDeleted }),
      ]),
  );
  // Within an epoch, the history checker compares them.
  const altered = (epoch.next === undefined ? [] : comparable).flatMap(({ read }) => [
    ...alteredKeys(log, read, epoch.start?.state()),
  ]);
  const tally = tallyWrites(epoch, log, reads, differing, reused, shift);
  const appeared = appearedIn(log, tally.others, () => epoch.operations());
  return {
    ...tally,
    /** Whatever contradicts the evidence beside lost writes. */
    wrong: [
      ...(shift ? [{ message: shift.message }] : []),
      ...appeared.failed,
      ...[...log.contradictions, ...differing.values(), ...altered].map((message) => ({
        message: sentenceCase(message),
      })),
    ],
    /** Writes with unknown outcome, and how many of them were executed. */
    unknown: new Set(tally.others.unknown.values()).size,
    unknownExecuted: appeared.unknown,
    failed: new Set([...tally.others.failed.values()].flat().map(({ position }) => position)).size,
    gaps: [
      ...(shift ? [`Lost writes cannot be counted from revision ${shift.revision} on`] : []),
      ...gapsOf(epoch, tally, log, final, compared.find(({ isCovered }) => !isCovered)?.read),
      ...compared.flatMap(({ read, doubtful }) => doubts(doubtful, read)),
    ],
  };
}

/** Removes the differences that a lost write explains from `differing`. */
function tallyWrites(
  epoch: Epoch,
  log: EventLog,
  reads: readonly FinalRead[],
  differing: Map<number, string>,
  reused: Reused,
  shift: Renumbering | undefined,
) {
  const [final] = reads;
  // Every state that was kept must have the writes up to its revision. At the end of a run, the latest read speaks for all.
  const decisive = (revision: number) =>
    epoch.next === undefined || final === undefined
      ? [final]
      : reads.filter((read) => read.revision >= revision);
  const lost: Violation[] = [];
  const others = unacknowledged();
  const behind = leftBehind(epoch, reused);
  const tally = {
    /** Acknowledged writes that changed something. */
    writes: 0,
    undecided: 0,
    /** Acknowledged only after the final read had begun. */
    late: 0,
    /** Writes that the next epoch lacks because it was restored from an older state. */
    behind,
    /** Acknowledged writes that are missing for any other reason. */
    lost,
    others,
  };
  const positions = epoch.positions()[Symbol.iterator]();
  for (const operation of epoch.operations()) {
    const position = positions.next().value ?? -1;
    noteUnacknowledged(others, operation, position);
    const effects = effectsOf(operation);
    if (operation.outcome.status !== 'ok' || effects.length === 0) continue;
    tally.writes += 1;
    const { revision } = operation.outcome.result;
    if (noteLeftBehind(behind, operation, position, revision)) continue;
    const isLate = final !== undefined && operation.returnedMs > final.invokedMs;
    if (isLate) tally.late += 1;
    // A read that began before the answer came says nothing about the write.
    const able = isLate ? [undefined] : decisive(revision);
    const fate = worstOf(
      effects.flatMap((effect) => able.map((read) => fateOf(effect, revision, log, read))),
    );
    const why = fate.kind === 'lost' ? fate.why : differing.get(revision);
    differing.delete(revision);
    // Its revision holds another write on some members, which is no loss.
    if (shift && (revision >= shift.revision || effects.some((each) => isPutOf(shift, each))))
      continue;
    if (why !== undefined) lost.push(lostWrite(operation, position, why));
    else if (fate.kind === 'undecided') tally.undecided += 1;
  }
  return tally;
}

const isPutOf = ({ key, value }: Renumbering, effect: Effect): boolean =>
  effect.kind === 'put' && effect.key === key && effect.value === value;

const lostWrite = (operation: Operation, position: number, why: string): Violation => ({
  message: `Lost ${describeOperation(operation, position)}: ${why}`,
  operations: [position],
  moments: [{ t: operation.returnedMs, member: operation.member, text: 'lost write acknowledged' }],
});

/** The epoch's first write is at the revision after the one it started from. */
const coversAll = ({ covered }: EventLog, startRevision: number, through: number): boolean =>
  through <= startRevision ||
  covered.some((interval) => interval.from <= startRevision + 1 && through <= interval.through);

const worstOf = (fates: readonly Fate[]): Fate =>
  fates.find(({ kind }) => kind === 'lost') ??
  fates.find(({ kind }) => kind === 'undecided') ?? { kind: 'present' };

function gapsOf(
  epoch: Epoch,
  { undecided, late }: { readonly undecided: number; readonly late: number },
  log: EventLog,
  final: FinalRead | undefined,
  uncovered: FinalRead | undefined,
): string[] {
  const { start, next } = epoch;
  const gaps: string[] = [];
  if (start?.unknownBecause !== undefined)
    gaps.push(`The initial state is unknown: ${start.unknownBecause}`);
  if (undecided > 0)
    gaps.push(
      `${amount(undecided, 'acknowledged write')} cannot be checked: watchers cover ${coverage(log)}`,
    );
  if (isAbandoned(epoch)) return gaps;
  if (final === undefined) {
    const unknown = next?.unknownBecause;
    gaps.push(
      unknown === undefined
        ? 'The keyspace was not read at the end'
        : `The initial state of the next epoch is unknown: ${unknown}`,
    );
  } else if (late > 0) {
    gaps.push(
      `The final read started before ${amount(late, 'write')} ${late === 1 ? 'was' : 'were'} acknowledged`,
    );
  } else if (undecided === 0 && uncovered !== undefined) {
    const what = next === undefined ? 'The final read' : sentenceCase(uncovered.source);
    gaps.push(
      `${what} (revision ${uncovered.revision}) cannot be checked: watchers cover ${coverage(log)}`,
    );
  }
  return gaps;
}

function doubts(doubtful: readonly string[], final: FinalRead): string[] {
  const [first] = doubtful;
  if (first === undefined) return [];
  return [
    `${amount(doubtful.length, 'key')} missing from ${final.source}, either lost or deleted at an unwatched revision: ${JSON.stringify(first)}${doubtful.length > 1 ? ' first' : ''}`,
  ];
}

function coverage({ covered }: EventLog): string {
  if (covered.length === 0) return 'no revision';
  return `only revisions ${covered.map(({ from, through }) => `${from} to ${through}`).join(', ')}`;
}
