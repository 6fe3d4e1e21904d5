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
  const roles = storedRoles(events.filter((event) => event.type === 'step.started'));
  return withStepIds(events).map((event) => {
    const kind = roles.get(event);
    if (event.type === 'step.started' && kind) return { role: { kind }, ...event };
    if (event.type === 'verdict') return { ...event, verdict: migratedVerdict(event.verdict) };
    if (event.type === 'observation') return observations.get(event.name)?.(event) ?? event;
    return event.type === 'fault.injecting' ? withFlaps(withTraits(event), members) : event;
  });
}

type Started = JournalEventOf<'step.started'>;

/** For journals in which the end of a step has only its title. */
function withStepIds(events: readonly JournalEvent[]): JournalEvent[] {
  const open: Started[] = [];
  return events.map((event) => {
    if (event.type === 'step.started') open.push(event);
    if (event.type !== 'step.ended') return event;
    const named = open.filter(({ step }) => step === event.step);
    const start = named.findLast(({ id }) => id === event.id) ?? named.at(-1);
    if (start === undefined) return event;
    open.splice(open.indexOf(start), 1);
    return start.id === undefined ? event : { ...event, id: start.id };
  });
}

type StoredRole = 'steady' | 'added' | 'wait' | 'pace';

/** For journals in which only their titles tell drill's own steps from those of the scenario. */
function storedRoles(all: readonly Started[]): Map<JournalEvent | undefined, StoredRole> {
  const roles = new Map<JournalEvent | undefined, StoredRole>();
  if (all.some(({ role }) => role?.kind === 'added' || role?.kind === 'steady')) return roles;
  for (const each of all) {
    if (each.step === 'Recover') roles.set(each, 'wait');
    if (/^Send \d+ requests per second$/.test(each.step)) roles.set(each, 'pace');
  }
  if (/^(?:Start|Attach to) the cluster$/.test(all[0]?.step ?? '')) roles.set(all[0], 'added');
  const steady = all.findIndex(({ step }) => step === 'Wait for a steady state');
  for (const each of addedAmong(all.slice(steady + 1))) roles.set(each, 'added');
  return roles.set(all[steady], 'steady');
}

/** A scenario may use the same titles, so the place counts, too. */
function addedAmong(steps: readonly Started[]): (Started | undefined)[] {
  const last = (title: RegExp) => steps.findLast(({ step }) => title.test(step));
  const [first, second] = steps;
  // If Prometheus does not start, the final state is all that follows.
  const hasAlerts =
    first?.step === 'Start Prometheus' &&
    [undefined, 'Evaluate the alert rules', 'Check the final state'].includes(second?.step);
  return [
    ...(hasAlerts ? [first, second, last(/^Wait until the alerts have cleared$/)] : []),
    last(/^Keep the load running until \d+ power cuts$/),
    last(/^Keep the load running until \d+ operations$/),
    last(/^Check the final state$/),
    last(/^Start a cluster from each power cut$/),
  ];
}

type Observation = JournalEventOf<'observation'>;

/** Each adds a code that earlier releases gave only in their words. */
const observations = new Map<string, (event: Observation) => Observation>([
  ['power-cut', withExit],
  [rehearsalObservation, withWriteTimeout],
  ['login', withSilence],
  ['defragmented', withTimeout],
]);

function withExit(event: Observation): Observation {
  const { failure } = event.data;
  if (typeof failure !== 'string') return event;
  return { ...event, data: { hasExited: failure.includes(' exited: '), ...event.data } };
}

function withWriteTimeout(event: Observation): Observation {
  const { restored } = event.data as { restored?: { write: Record<string, string> } };
  const reason = restored?.write['reason'];
  if (restored === undefined || reason === undefined) return event;
  const write = { isTimeout: reason.startsWith('Timed out'), ...restored.write };
  return { ...event, data: { ...event.data, restored: { ...restored, write } } };
}

function withSilence(event: Observation): Observation {
  const { refused } = event.data;
  if (typeof refused !== 'string') return event;
  const silentMs = Number(/^no answer within (\d+) ms/.exec(refused)?.[1] ?? 0);
  return { ...event, data: { silentMs, ...event.data } };
}

function withTimeout(event: Observation): Observation {
  const { error } = event.data;
  if (typeof error !== 'string') return event;
  const isTimeout = /no answer within|deadline/i.test(error);
  return { ...event, data: { isTimeout, ...event.data } };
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
  ['disk-noisy', ['slows', 'loads-disk']],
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
