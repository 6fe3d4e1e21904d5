import type { ByRevision } from './replayed.ts';
import { journalWords } from './machine.ts';

/** The event log of the replay, in order of revision, up to `byRevision.knownTo`. Watches are compared with it. */
export interface LogEntry {
  readonly entry: number;
  readonly revision: number;
  readonly key: number;
  /** -1 is a delete. */
  readonly value: number;
  readonly lease: number;
  /** Before the write; `value` -1 where there was no such key. */
  readonly before: {
    readonly value: number;
    readonly create: number;
    readonly mod: number;
    readonly version: number;
    readonly lease: number;
  };
}

export function* entriesOf({ replay, knownTo }: ByRevision): Generator<LogEntry> {
  const first = replay.judgement.columns.startRevision + 1;
  for (let revision = first; revision <= knownTo; revision += 1) {
    const [from, end] = entriesAt(replay, revision);
    for (let entry = from; entry < end; entry += 1) yield entryAt(replay, entry, revision);
  }
}

/** The entries of a revision: the first and one past the last. */
export const entriesAt = (
  { journalAt }: ByRevision['replay'],
  revision: number,
): [number, number] => [
  journalAt[revision]! / journalWords,
  journalAt[revision + 1]! / journalWords,
];

/** The entry that changed `key` at `revision`, or -1. A transaction may both delete and put it, so that kind is preferred. */
export function findEntry(
  replay: ByRevision['replay'],
  revision: number,
  key: number,
  isDelete: boolean,
): number {
  const [from, end] = entriesAt(replay, revision);
  let found = -1;
  for (let entry = from; entry < end; entry += 1) {
    if (replay.machine.journal.data[entry * journalWords] !== key) continue;
    if ((replay.written.data[entry * 2] === -1) === isDelete) return entry;
    found = entry;
  }
  return found;
}

export function entryAt(
  { machine, written }: ByRevision['replay'],
  entry: number,
  revision: number,
): LogEntry {
  const { data } = machine.journal;
  const at = entry * journalWords;
  return {
    entry,
    revision,
    key: data[at]!,
    value: written.data[entry * 2]!,
    lease: written.data[entry * 2 + 1]!,
    before: {
      value: data[at + 1]!,
      create: data[at + 2]!,
      mod: data[at + 3]!,
      version: data[at + 4]!,
      lease: data[at + 5]!,
    },
  };
}
