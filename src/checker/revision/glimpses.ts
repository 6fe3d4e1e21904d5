import { kvWords, recordKind, wants, type Columns } from '../columns/columns.ts';
import type { Judgement } from '../judgement.ts';
import { journalEntry, journalWords } from './machine.ts';
import { type Replay, writesEvent } from './replay.ts';

/** What watches tell about the causes of holes, although no watch of all keys received these revisions. */
export interface Glimpses {
  /** By revision: the events of holes, and later ones of keys that a hole may have changed. */
  readonly events: ReadonlyMap<number, readonly number[]>;
  /** Per watch: the revision up to which it has received everything. */
  readonly reached: readonly number[];
}

export function findGlimpses(
  judgement: Judgement,
  firstHole: number,
  volatileKeys: ReadonlySet<number>,
): Glimpses {
  const { columns, lastRevision } = judgement;
  const { count, revision: revisions, key } = columns.events;
  const events = new Map<number, number[]>();
  for (let event = 0; event < count; event += 1) {
    const revision = revisions[event]!;
    if (revision < firstHole || revision > lastRevision) continue;
    if (!isHole(judgement, revision) && !volatileKeys.has(key[event]!)) continue;
    const seen = events.get(revision);
    if (seen === undefined) events.set(revision, [event]);
    else seen.push(event);
  }
  return { events, reached: columns.streams.map((_, stream) => reachedBy(columns, stream)) };
}

const isHole = ({ slot, log }: Judgement, revision: number): boolean =>
  slot[revision] === -1 && log.head[revision] === -1;

function reachedBy({ records, events }: Columns, stream: number): number {
  const [first, end] = [records.firstOf[stream]!, records.firstOf[stream + 1]!];
  const lastEvent = records.firstEvent[end]! - 1;
  let reached = lastEvent < records.firstEvent[first]! ? 0 : events.revision[lastEvent]!;
  for (let record = first; record < end; record += 1)
    if (records.kind[record] === recordKind.progress)
      reached = Math.max(reached, records.revision[record]!);
  return reached;
}

/** Whether the revision that the replay has just made is what watches received, and no more. */
export function fitsGlimpses(replay: Replay, glimpses: Glimpses, revision: number): boolean {
  const { machine, judgement, journalAt } = replay;
  const { streams, events } = judgement.columns;
  const mark = journalAt[revision]!;
  const received = glimpses.events.get(revision) ?? [];
  if (!received.every((event) => fitsEvent(replay, mark, event))) return false;
  if (!isHole(judgement, revision)) return true;
  const watching = streams.filter(
    ({ startRevision }, index) => startRevision <= revision && revision <= glimpses.reached[index]!,
  );
  for (let at = mark; at < machine.journal.length; at += journalWords) {
    const key = machine.journal.data[at]!;
    const isDue = watching.some((stream) => wants(stream, key, machine.value[key]!));
    if (isDue && !received.some((event) => events.key[event] === key)) return false;
  }
  return true;
}

function fitsEvent(replay: Replay, mark: number, event: number): boolean {
  if (!writesEvent(replay, mark, event)) return false;
  const { machine } = replay;
  const { events, words } = replay.judgement.columns;
  const key = events.key[event]!;
  const entry = journalEntry(machine, mark, key);
  // If a transaction changed the key twice, the state has only the second change.
  if (journalEntry(machine, entry + journalWords, key) !== -1) return true;
  if (machine.create[key] !== events.create[event]) return false;
  if (machine.version[key] !== events.version[event]) return false;
  const previous = events.previous[event]!;
  if (previous === -1) return true;
  return words
    .subarray(previous, previous + kvWords)
    .every((word, at) => word === machine.journal.data[entry + at]);
}
