import { type Fault, faultsOf, spanOf } from '../../facts/faults.ts';
import { type Isolation, isolationsOf } from '../../facts/isolations.ts';
import { contains, lengthOf, overlaps, type Span } from '../../facts/span.ts';
import { segmentAt } from '../../facts/timeline.ts';
import { listed } from '../../lib/listed.ts';
import type { Operation } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Findings } from '../assertion.ts';

/** An operation sent to a member that was isolated from every possible leader. */
export interface IsolatedOperation {
  readonly operation: Operation;
  readonly position: number;
  readonly isolation: Isolation;
  /** Its outcome before the isolation ended; `pending` if there was none by then. */
  readonly ending: 'ok' | 'refused' | 'pending' | 'unsent';
}

/** Judges what isolated members answered, if some fault isolated any. */
export function whileIsolated(
  run: RecordedRun,
  judge: (isolated: readonly string[], asked: Iterable<IsolatedOperation>) => Findings,
): Findings {
  const faults = faultsOf(run).filter(({ cut }) => cut !== undefined);
  const isolations = isolationsByFaults(run);
  const counts = { cuts: faults.length };
  const unverified = faults.filter(({ doubts }) => doubts.length > 0);
  const doubts = unverified.flatMap((fault) => fault.doubts);
  if (isolations.length === 0) {
    const gaps = unverified.some((fault) => mayIsolate(run, fault)) ? doubts : [];
    return { skipped: whySkipped(run), gaps: [...gaps, ...flapping(run)], counts };
  }
  const isolated = isolatedMembers(isolations);
  const found = judge(isolated, isolatedOperations(run, isolationsOf(run)));
  return {
    ...found,
    gaps: [...(doubts.length > 0 ? doubts : (found.gaps ?? [])), ...flapping(run)],
    counts: { ...counts, isolated: isolated.length, ...found.counts },
  };
}

/** Those that a drill means to test. Clients need not have asked in the others. */
export const isolationsByFaults = (run: RecordedRun): Isolation[] =>
  isolationsOf(run).filter((isolation) =>
    faultsOf(run).some((fault) => fault.cut && overlaps(spanOf(fault), isolation)),
  );

const mayIsolate = (run: RecordedRun, { injectingMs }: Fault): boolean =>
  (segmentAt(run, injectingMs)?.atWorst.isolated.length ?? 0) > 0;

function whySkipped(run: RecordedRun): string {
  const left = isolatedMembers(isolationsOf(run));
  return left.length === 0
    ? 'No fault isolated a voter from the quorum'
    : `Not checked: ${listed(left)} lost the quorum because other members were down, not by a cut`;
}

/** The journal does not say when a flapping fault was certainly active. */
const flapping = (run: RecordedRun): string[] =>
  faultsOf(run)
    .filter(
      (fault) =>
        fault.flaps &&
        fault.flaps.scope !== 'client' &&
        (fault.flaps.links.length > 0 || mayIsolate(run, fault)),
    )
    .map(({ title }) => `"${title}" cannot be checked. Inject the fault in a loop instead`);

/**
 * Operations that were sent to a member while it was certainly isolated, so that they cannot reach a majority. Those
 * answered after that are `pending`, because a majority may have confirmed them. Operations that failed while a fault
 * hit the connections of the member's clients are left out.
 */
function* isolatedOperations(
  run: RecordedRun,
  isolations: readonly Isolation[],
): Generator<IsolatedOperation> {
  const ofClients = eventsOf(run, 'fault.injecting').flatMap(({ fault, cut, parameters }) =>
    (cut ?? parameters).scope === 'client' ? fault : [],
  );
  const clientCuts = faultsOf(run).filter(({ id }) => ofClients.includes(id));
  const isUnheard = ({ member, invokedMs, returnedMs, outcome }: Operation): boolean =>
    outcome.status !== 'ok' &&
    clientCuts.some(
      ({ targets, injectingMs, overMs }) =>
        targets.includes(member) && injectingMs <= returnedMs && invokedMs <= overMs,
    );
  let position = -1;
  for (const operation of run.history.operations()) {
    position += 1;
    if (isUnheard(operation)) continue;
    const { outcome, invokedMs, returnedMs, member } = operation;
    // A client tries to connect until it gives up.
    const t = outcome.status === 'never-sent' ? returnedMs : invokedMs;
    const isolation = isolations.find((each) => each.member === member && contains(each, t));
    if (isolation) yield { operation, position, isolation, ending: endingOf(operation, isolation) };
  }
}

function endingOf(
  { outcome, returnedMs }: Operation,
  { endMs }: Span,
): IsolatedOperation['ending'] {
  if (outcome.status === 'never-sent') return 'unsent';
  if (returnedMs >= endMs) return 'pending';
  return outcome.status === 'ok' ? 'ok' : 'refused';
}

/** Clients may ask no member that the restart of another one isolates for less. */
const askedWithinMs = 2000;

/** Those of short isolations count only if there are no others. */
function isolatedMembers(isolations: readonly Isolation[]): string[] {
  const long = isolations.filter((isolation) => lengthOf(isolation) > askedWithinMs);
  return [...new Set((long.length > 0 ? long : isolations).map(({ member }) => member))].toSorted();
}
