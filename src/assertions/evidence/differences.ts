import { type KeyValue, type WatchEvent, revisionOf } from '../../record/history/operation.ts';
import { describeEvent, keyOf, type EventLog } from './event-log.ts';
import type { FinalRead } from './final-read.ts';

/**
 * Keys whose last event in the log disagrees with the final read, by the revision of the write that one of
 * them lacks. The log starts from `initial` and must cover every revision up to that of the read.
 */
export function differences(
  log: EventLog,
  final: FinalRead,
  {
    initial = [],
    mayBeDeleted = () => false,
  }: {
    readonly initial?: Iterable<KeyValue> | undefined;
    /** Whether a key may have been deleted without an event. */
    readonly mayBeDeleted?: (kv: KeyValue) => boolean;
  } = {},
): ReadonlyMap<number, string> {
  const latest = latestEvents(log, final.revision, initial);
  const ended = new Set<string>();
  // The end of a lease deletes all its keys at once.
  const alive = new Set(['0', ...final.values.values().map(({ lease }) => lease)]);
  const endedWithLease = ({ lease = '0' }: KeyValue): boolean => {
    if (!alive.has(lease) && ended.size < (final.mostLeasesEnded ?? 0)) ended.add(lease);
    return ended.has(lease);
  };
  const found = new Map<number, string>();
  for (const [key, event] of latest) {
    const kv = final.values.get(key);
    const agrees =
      event.type === 'put'
        ? kv?.modRevision === event.kv.modRevision && kv.value === event.kv.value
        : kv === undefined;
    if (agrees) continue;
    if (event.type === 'put' && kv === undefined)
      if (endedWithLease(event.kv) || mayBeDeleted(event.kv)) continue;
    const what = kv?.modRevision === revisionOf(event) ? 'another value' : 'it';
    const shows =
      kv === undefined ? 'has no such key' : `has ${what} from revision ${kv.modRevision}`;
    found.set(
      revisionOf(event),
      `watchers last saw ${describeEvent(event)} at revision ${revisionOf(event)}, but ${final.source} (revision ${final.revision}) ${shows}`,
    );
  }
  for (const kv of final.values.values()) {
    if (latest.has(kv.key)) continue;
    found.set(
      kv.modRevision,
      `${final.source} (revision ${final.revision}) has key ${JSON.stringify(kv.key)} from revision ${kv.modRevision}, but no watcher saw that write`,
    );
  }
  return found;
}

/** Keys that kept their last write in `state`, but not their lease, version or create revision. */
export function* alteredKeys(
  log: EventLog,
  state: FinalRead,
  initial: Iterable<KeyValue> = [],
): Generator<string> {
  for (const [key, event] of latestEvents(log, state.revision, initial)) {
    const kv = state.values.get(key);
    if (event.type !== 'put' || kv?.modRevision !== event.kv.modRevision) continue;
    for (const [field, name] of metadata) {
      const [is = 'none', was = 'none'] = [kv[field], event.kv[field]];
      if (is !== was)
        yield `${state.source} has key ${JSON.stringify(key)} with ${name} ${is} instead of ${was}`;
    }
  }
}

const metadata = [
  ['lease', 'lease'],
  ['version', 'version'],
  ['createRevision', 'create revision'],
] as const;

/** The last event of each key up to a revision. */
export function latestEvents(
  { events }: EventLog,
  through: number,
  initial: Iterable<KeyValue>,
): Map<string, WatchEvent> {
  const latest = new Map<string, WatchEvent>();
  for (const kv of initial) latest.set(kv.key, { type: 'put', kv });
  for (const [revision, changes] of events) {
    if (revision > through) continue;
    for (const event of changes) {
      const known = latest.get(keyOf(event));
      if (known === undefined || revisionOf(known) <= revision) latest.set(keyOf(event), event);
    }
  }
  return latest;
}
