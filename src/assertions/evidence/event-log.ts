import type { Epoch } from '../../record/history/epochs.ts';
import { type WatchEvent, type WatchRecord, revisionOf } from '../../record/history/operation.ts';
import { isWhole } from '../../record/history/whole-range.ts';
import { effectsOf } from './effects.ts';

/** What the watchers of all members saw, merged by revision. */
export interface EventLog {
  /** The changes made at each revision that any watcher saw. */
  readonly events: ReadonlyMap<number, readonly WatchEvent[]>;
  /** Revisions at which a watcher of the whole keyspace saw every change. */
  readonly covered: readonly Interval[];
  /** Revisions at which two watchers saw different changes to one key. */
  readonly contradictions: readonly string[];
}

/** Both ends included. */
export interface Interval {
  readonly from: number;
  readonly through: number;
}

/** Merges the watch records of one epoch in one pass. */
export function eventLog(
  epoch: Pick<Epoch, 'watchRecords' | 'operations' | 'isShared' | 'start'>,
): EventLog {
  const events = new Map<number, WatchEvent[]>();
  const contradictions: string[] = [];
  const streams = new Map<string, { from: number; through: number }>();
  const fed = new Set<string>();
  for (const record of epoch.watchRecords()) {
    if (record.kind === 'created') open(streams, record);
    for (const event of record.events) {
      // A watch may replay a part of what led to the initial state.
      if (revisionOf(event) <= (epoch.start?.restoredRevision ?? 0)) continue;
      const contradiction = add(events, event, record);
      if (contradiction !== undefined) contradictions.push(contradiction);
    }
    advance(streams, record);
    if (record.events.length > 0) fed.add(record.stream);
    // With bug 15220, progress comes before old events, which a compaction may then remove.
    if (record.compactRevision && !fed.has(record.stream)) streams.delete(record.stream);
  }
  const all = [...streams.values()];
  const partial = partialStarts(epoch, events, all);
  const seen = all.map(({ from, through }) => ({
    from: partial.has(from) ? from + 1 : from,
    through,
  }));
  return { events, covered: union(seen), contradictions };
}

/** With bug 18089, a watch from the compacted revision lacks the deletions of that revision. */
function partialStarts(
  epoch: Pick<Epoch, 'operations' | 'isShared'>,
  events: EventLog['events'],
  streams: readonly Interval[],
): Set<number> {
  const doubtful = streams
    .map(({ from }) => from)
    .filter((start) => start > 1 && !events.get(start)?.some(({ type }) => type === 'delete'))
    .filter((start) => !streams.some(({ from, through }) => from < start && start <= through));
  // In a shared cluster, a revision without an event is usually that of another application.
  const partial = new Set(epoch.isShared ? [] : doubtful.filter((start) => !events.has(start)));
  if (doubtful.every((start) => partial.has(start))) return partial;
  for (const operation of epoch.operations()) {
    const revision = operation.outcome.status === 'ok' ? operation.outcome.result.revision : 0;
    if (doubtful.includes(revision) && effectsOf(operation).some(({ kind }) => kind === 'delete'))
      partial.add(revision);
  }
  return partial;
}

/** Whether the log has every change at `revision`. */
export const covers = ({ covered }: EventLog, revision: number): boolean =>
  covered.some(({ from, through }) => from <= revision && revision <= through);

export const keyOf = (event: WatchEvent): string =>
  event.type === 'put' ? event.kv.key : event.key;

/** Only a watch on the whole keyspace shows that nothing else changed. */
function open(
  streams: Map<string, { from: number; through: number }>,
  { stream, request, revision }: WatchRecord,
): void {
  if (request === undefined || !isWhole(request) || request.filter !== undefined) return;
  // Without a start revision, a watch starts after the revision at which it was created.
  const from =
    request.startRevision === undefined || request.startRevision === 0
      ? revision + 1
      : request.startRevision;
  streams.set(stream, { from, through: from - 1 });
}

/** A progress notification covers all revisions up to its own, an event only those up to itself. */
function advance(
  streams: Map<string, { from: number; through: number }>,
  record: WatchRecord,
): void {
  const stream = streams.get(record.stream);
  if (stream === undefined) return;
  const last = record.events.at(-1);
  const seen = last === undefined ? 0 : revisionOf(last);
  // The rest of a revision may come in the next fragment.
  const through = record.fragment === true ? seen - 1 : seen;
  stream.through = Math.max(stream.through, record.kind === 'progress' ? record.revision : through);
}

function add(
  events: Map<number, WatchEvent[]>,
  event: WatchEvent,
  { member, events: received }: WatchRecord,
): string | undefined {
  const revision = revisionOf(event);
  const present = events.get(revision);
  if (present === undefined) {
    events.set(revision, [event]);
    return undefined;
  }
  const isOfKey = (other: WatchEvent): boolean =>
    keyOf(other) === keyOf(event) && revisionOf(other) === revision;
  const known = present.filter(isOfKey);
  const [first] = known;
  if (first === undefined) {
    present.push(event);
    return undefined;
  }
  if (known.some((other) => valueOf(other) === valueOf(event))) return undefined;
  // A transaction may both put and delete a key, if the range of the delete has no end.
  const changes = received.filter(isOfKey);
  if (!changes.some((one) => valueOf(one) === valueOf(first)))
    return `members disagree at revision ${revision}: the watch on ${member} saw ${describeEvent(event)}, another saw ${describeEvent(first)}`;
  events.set(revision, [...present.filter((other) => !isOfKey(other)), ...changes]);
  return undefined;
}

const valueOf = (event: WatchEvent): string | undefined =>
  event.type === 'put' ? event.kv.value : undefined;

/** `a put of "k/3" = "v1"`, `a delete of "k/3"`. */
export function describeEvent(event: WatchEvent): string {
  return event.type === 'put'
    ? `a put of ${JSON.stringify(event.kv.key)} = ${JSON.stringify(clip(event.kv.value))}`
    : `a delete of ${JSON.stringify(event.key)}`;
}

const clip = (value: string): string => (value.length <= 40 ? value : `${value.slice(0, 40)}…`);

function union(intervals: readonly Interval[]): Interval[] {
  const merged: { from: number; through: number }[] = [];
  for (const { from, through } of intervals.toSorted((one, other) => one.from - other.from)) {
    if (through < from) continue;
    const last = merged.at(-1);
    if (last !== undefined && from <= last.through + 1) {
      last.through = Math.max(last.through, through);
    } else {
      merged.push({ from, through });
    }
  }
  return merged;
}
