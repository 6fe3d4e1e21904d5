import { migratedVerdict } from '../migrate-verdict.ts';
import { rehearsalObservation } from '../rehearsal.ts';
import type { Cut, JournalEvent, JournalEventOf } from './events.ts';
import type { FaultTrait } from './fault-traits.ts';

type Injecting = JournalEventOf<'fault.injecting'>;

/** The events of an older journal, as drill would write them today. */
export function migrated(events: readonly JournalEvent[]): JournalEvent[] {
  const members = events
    .flatMap((event) => (event.type === 'cluster.started' ? event.members : []))
    .map(({ name }) => name);
  return events.map((event) => {
    if (event.type === 'verdict') return { ...event, verdict: migratedVerdict(event.verdict) };
    if (event.type === 'observation' && event.name === 'power-cut') return withExit(event);
    if (event.type === 'observation' && event.name === rehearsalObservation)
      return withTimeout(event);
    return event.type === 'fault.injecting' ? withFlaps(withTraits(event), members) : event;
  });
}

function withExit(event: JournalEventOf<'observation'>): JournalEventOf<'observation'> {
  const { failure } = event.data;
  if (typeof failure !== 'string') return event;
  return { ...event, data: { hasExited: failure.includes(' exited: '), ...event.data } };
}

function withTimeout(event: JournalEventOf<'observation'>): JournalEventOf<'observation'> {
  const { restored } = event.data as { restored?: { write: Record<string, string> } };
  const reason = restored?.write['reason'];
  if (restored === undefined || reason === undefined) return event;
  const write = { isTimeout: reason.startsWith('Timed out'), ...restored.write };
  return { ...event, data: { ...event.data, restored: { ...restored, write } } };
}

function withTraits(event: Injecting): Injecting {
  if (event.traits !== undefined) return event;
  const repeated = event.name === 'flapping' ? event.parameters['fault'] : undefined;
  const names = typeof repeated === 'string' ? [event.name, repeated] : [event.name];
  return { ...event, traits: names.flatMap((name) => storedTraits.get(name) ?? []) };
}

/** The first release did not record the links of a flapping partition, which its drill cuts between the targets and the rest. */
function withFlaps(event: Injecting, members: readonly string[]): Injecting {
  const { name, parameters, targets, flaps } = event;
  if (name !== 'flapping' || parameters['fault'] !== 'partition' || flaps) return event;
  if (parameters['scope'] === 'client') return event;
  const rest = members.filter((member) => !targets.includes(member));
  const links: Cut['links'] = targets.flatMap((from) =>
    rest.map((to): [string, string] => [from, to]),
  );
  return { ...event, flaps: { links, scope: 'peer', leader: null, term: 0 } };
}

/** For journals in which faults have no traits. A new fault needs no entry. */
const storedTraits = new Map<string, readonly FaultTrait[]>([
  ['bit-flip', ['corrupts-data']],
  ['clock-skew', ['skews-clock']],
  ['cpu-burn', ['slows']],
  ['cpu-quota', ['slows', 'throttles-cpu']],
  ['crash-loop', ['restarts']],
  ['data-loss', ['may-end-etcd', 'deletes-data']],
  ['disk-errors', ['may-end-etcd', 'drops-writes']],
  ['disk-full', ['may-end-etcd', 'fills-disk']],
  ['disk-latency', ['slows']],
  ['disk-noisy', ['slows']],
  ['disk-read-only', ['may-end-etcd']],
  ['disk-stall', ['slows', 'stalls-disk']],
  ['disk-throttle', ['slows']],
  ['file-descriptors', ['slows']],
  ['flapping', ['repeats']],
  ['loss', ['leaves-backoff']],
  ['memory-limit', ['may-end-etcd', 'kills', 'slows']],
  ['pause', ['freezes']],
  ['pool-full', ['may-end-etcd', 'drops-writes', 'fills-disk', 'fails-late', 'slows']],
  ['power-loss', ['drops-writes']],
  ['truncate', ['corrupts-data']],
  ['wrong-flag', ['may-end-etcd']],
]);
