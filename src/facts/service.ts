import { eventsOf, perRun, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Clock } from './deadline.ts';
import { faultsOf, spanOf } from './faults.ts';
import type { Cause, Hindrance } from './hindrances.ts';
import { whenReplaced } from './replaced-files.ts';
import { joined, overlaps, type Span } from './span.ts';
import { hasQuorum, isHeld, jointEffect, type Segment, timelineOf } from './timeline.ts';
import { wasLed } from './writes.ts';

/**
 * Whether clients may expect their writes to be acknowledged. Only what drill takes away on purpose excuses an outage,
 * and only until drill begins to give it back: the start of a member is part of the recovery. A crash excuses nothing.
 */
export function mustServe(run: RecordedRun): Clock {
  // Beside a fault, adding a voter is a repair that must not cost the quorum.
  const excuses: Cause[] = faultsOf(run).length > 0 ? onPurpose : [...onPurpose, 'joining'];
  const repairs = repairsByNewCluster(run);
  const unverified = faultsOf(run)
    .filter(({ doubts }) => doubts.length > 0)
    .map(spanOf);
  return (segment) => {
    if (repairs.some((repair) => overlaps(repair, segment))) return 'yes';
    const held = heldIn(segment);
    if (!canServe(segment, counted(held, excuses))) return 'no';
    if (unverified.some((fault) => overlaps(fault, segment))) return 'unknown';
    const flapping = segment.hindrances.filter(({ cause }) => cause === 'flapping');
    return canServe(segment, counted([...held, ...flapping], excuses)) ? 'yes' : 'unknown';
  };
}

/** The times in which drill kept a majority down or apart, whatever its reason was. */
export const withoutQuorum = perRun((run: RecordedRun): readonly Span[] =>
  joined(timelineOf(run).filter(isKeptFromQuorum)),
);

export function isKeptFromQuorum(segment: Segment): boolean {
  const hindrances = counted(heldIn(segment), [...onPurpose, 'damage', 'joining']);
  return hindrances.length > 0 && !hasQuorum(jointEffect(segment, hindrances));
}

/** The times in which faults cut clients off from every member that could have accepted a write. */
export const outOfReach = perRun((run: RecordedRun): readonly Span[] =>
  joined(
    timelineOf(run).filter((segment) => {
      const hindrances = counted(heldIn(segment), onPurpose);
      return hindrances.some(cutsClients) && !canServe(segment, hindrances);
    }),
  ),
);

const onPurpose: Cause[] = ['fault', 'flapping', 'step'];

/** Whether the cluster stays up under these alone is what a run tests, so they count only beside something else. */
const tested: Cause[] = ['forced', 'stalled-disk', 'damage', 'joining'];

const heldIn = (segment: Segment): Hindrance[] =>
  segment.hindrances.filter((hindrance) => isHeld(hindrance, segment));

function counted(all: readonly Hindrance[], excuses: readonly Cause[]): Hindrance[] {
  const own = all.filter(({ cause }) => excuses.includes(cause));
  if (own.every(cutsClients)) return own;
  return [...own, ...all.filter(({ cause }) => tested.includes(cause))];
}

const cutsClients = ({ unreached }: Hindrance): boolean => unreached.length > 0;

function canServe(segment: Segment, hindrances: readonly Hindrance[]): boolean {
  if (hindrances.length === 0) return true;
  const { isolated, stranded, down } = jointEffect(segment, hindrances);
  const unreached = hindrances.flatMap((hindrance) => hindrance.unreached);
  const useless = new Set([...isolated, ...stranded, ...down, ...unreached]);
  return segment.voters.some((voter) => !useless.has(voter));
}

/** A loss of data that only a new cluster repairs counts in full, with the stops that the repair needs. */
function repairsByNewCluster(run: RecordedRun): Span[] {
  const epochs = eventsOf(run, 'observation').filter(({ name }) => name === 'epoch');
  return faultsOf(run).flatMap(
    ({ traits, targets, isLasting, injectingMs, injectedMs, endsMs }) => {
      const losesData = traits.has('deletes-data') || (traits.has('drops-writes') && !isLasting);
      if (!losesData) return [];
      const epoch = epochs.find(({ t }) => t > injectingMs);
      const fault = { startMs: injectingMs, endMs: endsMs };
      const loss = withoutQuorum(run).find((span) => overlaps(span, fault));
      if (!epoch || !loss) return [];
      if (targets.every((name) => whenReplaced(run, name, injectedMs) < loss.startMs)) return [];
      const between = { startMs: loss.endMs, endMs: Number(epoch.data['startedMs']) };
      return wasLed(run, between) ? [] : { startMs: loss.startMs, endMs: epoch.t };
    },
  );
}
