import { faultsOf } from '../../facts/faults.ts';
import { listed } from '../../lib/listed.ts';
import type { Operation } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Findings } from '../assertion.ts';
import { effectAt } from '../../facts/cluster.ts';
import { type CutWindow, cutWindows } from './cut-windows.ts';

/** An operation sent to a member that was isolated from every possible leader. */
export interface IsolatedOperation {
  readonly operation: Operation;
  readonly position: number;
  readonly cut: CutWindow;
  /** Its outcome before the cut ended; `pending` if there was none by then. */
  readonly ending: 'ok' | 'refused' | 'pending' | 'unsent';
}

/** Judges what isolated members answered, if some fault isolated any. */
export function whileIsolated(
  run: RecordedRun,
  judge: (isolated: readonly string[], asked: Iterable<IsolatedOperation>) => Findings,
): Findings {
  const cuts = cutWindows(run);
  const isolated = isolatedMembers(cuts);
  const counts = { cuts: cuts.length };
  if (isolated.length === 0) return { skipped: whySkipped(run), gaps: flapping(run), counts };
  const found = judge(isolated, isolatedOperations(run, cuts));
  const doubts = cuts.flatMap((cut) => cut.doubts);
  return {
    ...found,
    gaps: [...(doubts.length > 0 ? doubts : (found.gaps ?? [])), ...flapping(run)],
    counts: { ...counts, isolated: isolated.length, ...found.counts },
  };
}

function whySkipped(run: RecordedRun): string {
  const left = isolatedMembers(cutWindows(run, { withStops: true }));
  return left.length === 0
    ? 'No fault isolated a voter from the quorum'
    : `Not checked: ${listed(left)} lost the quorum because other members were down, not by a cut`;
}

/** The journal does not say when a flapping fault was active. */
const flapping = (run: RecordedRun): string[] =>
  eventsOf(run, 'fault.injecting')
    .filter(({ t, flaps, parameters: { fault, scope } }) =>
      fault === 'partition'
        ? scope !== 'client'
        : flaps && effectAt(run, t, flaps).isolated.length > 0,
    )
    .map(({ title }) => `"${title}" cannot be checked. Inject the fault in a loop instead`);

/**
 * Operations sent to isolated members during a verified cut. After `fault.injected` every link is cut, so
 * these operations cannot reach a majority. Earlier operations are left out, and those answered after the
 * heal started are `pending`, because a majority may have confirmed them. Operations that failed while a fault
 * hit the connections of the member's clients are left out, too.
 */
function* isolatedOperations(
  run: RecordedRun,
  cuts: readonly CutWindow[],
): Generator<IsolatedOperation> {
  const isolating = cuts.filter(
    ({ effect, doubts }) => effect.isolated.length > 0 && doubts.length === 0,
  );
  if (isolating.length === 0) return;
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
    const cut = isolating.find(
      ({ injectedMs, endsMs, effect }) =>
        injectedMs <= t && t < endsMs && effect.isolated.includes(member),
    );
    if (cut === undefined) continue;
    yield { operation, position, cut, ending: endingOf(operation, cut) };
  }
}

function endingOf(operation: Operation, cut: CutWindow): IsolatedOperation['ending'] {
  if (operation.outcome.status === 'never-sent') return 'unsent';
  if (operation.returnedMs >= cut.endsMs) return 'pending';
  return operation.outcome.status === 'ok' ? 'ok' : 'refused';
}

/** Clients may ask no member that the restart of another one isolates for less. */
const askedWithinMs = 2000;

/** Those of short phases count only if there are no others. */
function isolatedMembers(cuts: readonly CutWindow[]): string[] {
  const isolatedFor = (leastMs: number): string[] =>
    cuts
      .filter(
        ({ continues, injectedMs, endsMs }) =>
          continues === undefined || endsMs - injectedMs > leastMs,
      )
      .flatMap(({ effect }) => effect.isolated);
  const lasting = isolatedFor(askedWithinMs);
  return [...new Set(lasting.length > 0 ? lasting : isolatedFor(1))].toSorted();
}

/** Each time for which a member stayed isolated, even if other faults came and went. */
export function isolationsOf(run: RecordedRun) {
  const all: { member: string; startMs: number; endMs: number }[] = [];
  let before: CutWindow | undefined;
  for (const cut of cutWindows(run)) {
    for (const member of cut.effect.isolated) {
      const last = all.findLast((each) => each.member === member);
      if (last && before?.continues && before.effect.isolated.includes(member))
        last.endMs = cut.endsMs;
      else all.push({ member, startMs: cut.injectedMs, endMs: cut.endsMs });
    }
    before = cut;
  }
  return all;
}
