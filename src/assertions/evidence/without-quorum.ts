import { type Fault, faultsOf } from '../../facts/faults.ts';
import { lengthOf, partsOutside, type TimeSpan } from '../../facts/write-gaps.ts';
import { acknowledgedWrite } from '../../record/history/operation.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, memoized, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { effectAt, votersAt } from '../../facts/cluster.ts';
import { wasCaused } from './caused-exits.ts';
import { leaderAfter } from './phase-leader.ts';
import { stopsOf } from '../../facts/stops.ts';
import { quorumSpans } from '../../facts/quorum-spans.ts';

/**
 * The times in which faults, with or without steps that stopped members, left no member a majority. Forced exits and
 * stalled disks count only beside something else: whether the cluster stays up under them alone is what a run tests.
 */
export const quorumCut = memoized((run: RecordedRun): readonly TimeSpan[] =>
  joined(
    momentsOf(withoutCrashes(run))
      .filter(({ effect, isCut }) => isCut && effect.leadership.kind === 'impossible')
      .map(spanOf),
  ),
);

/** Spans that follow each other without a break, as one. */
export function joined(spans: readonly TimeSpan[]): TimeSpan[] {
  const all: TimeSpan[] = [];
  for (const { startMs, endMs } of spans)
    all.push({ startMs: all.at(-1)?.endMs === startMs ? all.pop()!.startMs : startMs, endMs });
  return all;
}

/** The times in which faults cut clients off from every member that could have accepted a write. */
export const outOfReach = memoized((run: RecordedRun): TimeSpan[] => {
  if (faultsOf(run).every(({ flaps, cut = flaps }) => cut?.scope !== 'client')) return [];
  return momentsOf(withoutCrashes(run))
    .filter(({ injectingMs, effect: { isolated, stranded, down }, unreached }) => {
      const useless = [...unreached, ...isolated, ...stranded, ...down];
      return (
        unreached.length > 0 && votersAt(run, injectingMs).every((each) => useless.includes(each))
      );
    })
    .map(spanOf);
});

/**
 * The last parts of a pause in which a write was possible, as far back as the cluster may have gone on with an election:
 * while clients were cut off, or the quorum was lost for less than an election timeout.
 */
export function possibleParts(whole: RecordedRun, { startMs, endMs }: TimeSpan): TimeSpan[] {
  const run = withoutBackoff(whole);
  const electionMs = Number(eventsOf(run, 'run.started')[0]?.spec['electionMs']);
  const lost = [...quorumCut(run), ...quorumStoppedBySteps(run)];
  const partsOf = (spans: readonly TimeSpan[], fromMs: number): TimeSpan[] => {
    const { interrupted, last } = partsOutside(spans, fromMs, endMs);
    return [...interrupted, last].filter((part) => lengthOf(part) > 0);
  };
  const first = partsOf(lost, startMs).findLast(
    (part, index, all) => part.startMs - (all[index - 1]?.endMs ?? -Infinity) >= electionMs,
  );
  return partsOf([...lost, ...outOfReach(run)], first?.startMs ?? startMs);
}

/** The run as if links had worked at once in each pause of a flapping fault, as they may have. */
const withoutBackoff = memoized((run: RecordedRun): RecordedRun => ({
  ...run,
  events: run.events.map((event) =>
    event.type === 'fault.injecting' && event.flaps
      ? { ...event, parameters: { ...event.parameters, heal: 'fast' } }
      : event,
  ),
}));

const spanOf = ({ injectingMs, endsMs }: Pick<Fault, 'injectingMs' | 'endsMs'>): TimeSpan => ({
  startMs: injectingMs,
  endMs: endsMs,
});

/**
 * The joint effect of all faults between any two changes. While one of them comes or goes it is not known for sure, but
 * the others may suffice.
 */
function momentsOf(run: RecordedRun) {
  const faults = faultsOf(run).flatMap(({ flaps, cut = flaps, cause, targets, spells }) =>
    cut || cause === 'disk-stall'
      ? spells.map((spell) => ({ ...spell, cut, stalled: cut ? [] : targets }))
      : [],
  );
  const changes = [...eventsOf(run, 'member.state'), ...eventsOf(run, 'membership')];
  const times = new Set([
    ...faults.flatMap(({ injectingMs, endsMs }) => [injectingMs, endsMs]),
    ...changes.map(({ t }) => t),
  ]);
  const sorted = [...times].toSorted((one, other) => one - other);
  return sorted.slice(1).flatMap((endsMs, index) => {
    const injectingMs = sorted[index] ?? 0;
    const active = faults.filter(
      (fault) => fault.injectingMs <= injectingMs && endsMs <= fault.endsMs,
    );
    if (active.length === 0) return [];
    const cuts = active.flatMap(({ cut }) => cut ?? []);
    const ofPeers = cuts.filter(({ scope }) => scope !== 'client');
    const stalled = active.flatMap((fault) => fault.stalled);
    const t = (injectingMs + endsMs) / 2;
    const effect = effectAt(run, t, {
      ...leaderAfter(run, t, undefined),
      scope: 'peer',
      links: ofPeers.flatMap(({ links }) => links),
      down: [...stalled, ...ofPeers.flatMap(({ down = [] }) => down)],
    });
    const unstalled = votersAt(run, t).filter((voter) => !stalled.includes(voter));
    const isCut = ofPeers.length > 0 || (stalled.length > 0 && unstalled.length >= effect.quorum);
    const unreached = cuts.flatMap(({ scope, links }) =>
      scope === 'client' ? links.map(([, member]) => member) : [],
    );
    return { injectingMs, endsMs, effect, unreached, isCut };
  });
}

type MemberState = JournalEventOf<'member.state'>['state'];

/**
 * The times in which drill had stopped a majority, by a fault or a step. A crash of etcd explains no outage. Members in
 * an `ignored` state count as running.
 */
export function quorumStopped(
  run: RecordedRun,
  ignored: readonly MemberState[] = ['exited'],
): TimeSpan[] {
  return quorumSpans(withoutStates(run, ignored))
    .filter(({ spare }) => spare < 0)
    .map(({ fromMs, toMs }) => ({ startMs: fromMs, endMs: toMs }));
}

/** When drill took the quorum, if it was still missing at the end of the load. Otherwise `Infinity`. */
export function lostForGoodMs(run: RecordedRun): number {
  const endMs = eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;
  const last = [...joined(quorumStopped(run)), ...quorumCut(run)].filter(
    (span) => span.startMs < endMs && span.endMs >= endMs,
  );
  return Math.min(...last.map(({ startMs }) => startMs));
}

/** The times in which steps of the scenario had stopped a majority, or the rest of one, and faults alone had not. */
export function quorumStoppedBySteps(whole: RecordedRun): TimeSpan[] {
  const run = withoutCrashes(whole);
  const epochs = eventsOf(run, 'observation').filter(({ name }) => name === 'epoch');
  // A loss that a new cluster repairs counts in full, even if a member was down before.
  const losses = faultsOf(run).filter(({ name, targets, injectingMs, injectedMs }) => {
    const next = epochs.find(({ t }) => t > injectingMs);
    if (next === undefined || !['data-loss', 'power-loss'].includes(name)) return false;
    const repairedMs = Math.max(...targets.map((each) => backOrOutMs(run, each, injectedMs)));
    return !wasLed(run, repairedMs, Number(next.data['startedMs']));
  });
  // The revert of a pause does not start a member that a step has ended meanwhile.
  const wasEnded = (name: string, fromMs: number, toMs: number): boolean =>
    stopsOf(run).some(
      ({ member, state, t }) => member === name && state !== 'paused' && fromMs <= t && t <= toMs,
    );
  const isByFault = ({ member, t }: JournalEventOf<'member.state'>): boolean =>
    faultsOf(run).some(
      ({ id, name, cut, targets, injectingMs, injectedMs, overMs }) =>
        // The scenario decides when the power returns, unless it builds a new cluster instead.
        (name !== 'power-loss' || losses.some((loss) => loss.id === id)) &&
        (name !== 'pause' || !wasEnded(member, injectingMs, overMs)) &&
        targets.includes(member) &&
        injectingMs <= t &&
        t <= (cut?.down || name === 'crash-loop' ? overMs : injectedMs),
    );
  const only = (byFaults: boolean): RecordedRun => ({
    ...run,
    events: run.events.filter(
      (event) =>
        event.type !== 'member.state' ||
        !['killed', 'paused'].includes(event.state) ||
        isByFault(event) === byFaults,
    ),
  });
  const anyway = quorumStopped(only(true), ['stopped']);
  // Steps that kill or pause a majority by themselves repair nothing.
  const prolonged = quorumStopped(only(false), ['stopped', 'exited']).filter(({ startMs }) =>
    epochs.every(({ t }) => t < startMs),
  );
  let lostUntilMs = -Infinity;
  const begun = joined(quorumStopped(run, [])).filter((span) => {
    // Steps also repair what faults did, and the quorum does not return in between.
    const isByFaults =
      losses.some((loss) => loss.injectingMs < span.endMs && span.startMs <= loss.endsMs) ||
      epochs.some(({ data, t }) => Number(data['startedMs']) <= lostUntilMs && span.startMs < t) ||
      anyway.some(({ startMs, endMs }) => startMs <= span.startMs && span.startMs < endMs);
    if (isByFaults) lostUntilMs = span.endMs;
    return !isByFaults;
  });
  return [...begun, ...joined(prolonged)];
}

/** When a member was first started again or removed after `fromMs`. Infinite if never. */
const backOrOutMs = (run: RecordedRun, name: string, fromMs: number): number =>
  Math.min(
    ...[
      ...eventsOf(run, 'member.state').filter(({ state }) => state === 'starting'),
      ...eventsOf(run, 'membership').filter(({ standing }) => standing === 'out'),
    ].flatMap(({ t, member }) => (member === name && t >= fromMs ? t : [])),
  );

/** The run as if etcd had only exited where a fault left it no choice. */
export const withoutCrashes = (run: RecordedRun): RecordedRun => ({
  ...run,
  events: run.events.filter(
    (event) => event.type !== 'member.state' || event.state !== 'exited' || wasCaused(run, event),
  ),
});

/** The run as if members had never been in these states. */
export const withoutStates = (run: RecordedRun, states: readonly MemberState[]): RecordedRun => ({
  ...run,
  events: run.events.filter(
    (event) => event.type !== 'member.state' || !states.includes(event.state),
  ),
});

/** Whether a write shows that the cluster had a leader in this time. */
export function wasLed({ history }: RecordedRun, fromMs: number, toMs: number): boolean {
  for (const operation of history.operations())
    if (operation.invokedMs > fromMs && operation.returnedMs < toMs && acknowledgedWrite(operation))
      return true;
  return false;
}
