import { lastOf, type Log, type Position, type Stretch, termAt } from '../evidence.ts';
import { type Entry, entryOf, hashOf, hashOfPut, memberChangeOf, requestOf } from './entry.ts';
import { readFiles } from './log-files.ts';
import { decode, idsAt, type Message, messageAt, numberAt } from './protobuf.ts';
import { type LogRecord, recordTypes } from './records.ts';

/** Reads a write-ahead log in one pass, and keeps a few bytes of each entry. */
export async function readLog(files: readonly string[], signal?: AbortSignal): Promise<Log> {
  const reading: Reading = { files, stretches: [], snapshots: [], commit: 0, term: 0 };
  let damage: Log['damage'];
  for await (const { path, records } of readFiles(files)) {
    signal?.throwIfAborted();
    for (const record of records) {
      if (take(reading, record)) continue;
      damage ??= { file: path, offset: record.offset };
      reading.isAfterDamage = true;
    }
  }
  const { stretches, snapshots, commit, ids: [memberId = '', clusterId = ''] = [] } = reading;
  const { joinedInTerm = reading.term, blindVote } = reading;
  const hasBeginning = snapshots[0]?.index === 0;
  return {
    files,
    memberId,
    clusterId,
    stretches,
    snapshots,
    commit,
    ...(damage && { damage }),
    ...(hasBeginning && { joinedInTerm, ...(blindVote && { blindVote }) }),
  };
}

interface Reading {
  readonly files: readonly string[];
  readonly stretches: Stretch[];
  readonly snapshots: Log['snapshots'][number][];
  ids?: readonly string[];
  commit: number;
  term: number;
  joinedInTerm?: number;
  blindVote?: number;
  /** A snapshot beyond the entries. It replaces them unless the member crashed before it went on from there. */
  received?: Position | undefined;
  /** The lost records may have replaced entries. */
  isAfterDamage?: boolean;
}

/** Returns false if the record is damaged, or cannot follow the earlier ones. */
function take(reading: Reading, record: LogRecord): boolean {
  if (record.type === 'damage') return false;
  if (record.type === recordTypes.entry) return takeEntry(reading, entryOf(record.data));
  const message = decode(record.data);
  if (message === undefined) return false;
  if (record.type === recordTypes.state) return takeState(reading, message);
  if (record.type === recordTypes.snapshot) return takeSnapshot(reading, message);
  if (record.type !== recordTypes.metadata) return record.type === recordTypes.crc;
  const ids = [...idsAt(message, 1), ...idsAt(message, 2)];
  reading.ids ??= ids;
  return ids.join() === reading.ids.join();
}

function takeState(reading: Reading, message: Message): boolean {
  const [term, commit] = [numberAt(message, 1), numberAt(message, 3)];
  if (!(term >= reading.term && commit >= 0)) return false;
  if (reading.received && commit >= reading.received.index) beginAfter(reading, reading.received);
  const [vote = '0'] = reading.joinedInTerm ? [] : idsAt(message, 2);
  if (vote !== '0' && vote !== reading.ids?.[0]) reading.blindVote = term;
  reading.term = term;
  reading.commit = Math.max(reading.commit, commit);
  const stretch = reading.stretches.at(-1);
  if (stretch === undefined || reading.isAfterDamage) return true;
  stretch.committed = Math.min(commit, lastOf(stretch).index);
  // Members write the entries of term 1 themselves.
  if (lastOf(stretch).term > 1) reading.joinedInTerm ??= term;
  return true;
}

function takeSnapshot(reading: Reading, message: Message): boolean {
  const [index, term] = [numberAt(message, 1), numberAt(message, 2)];
  if (!(index >= 0 && term >= 0)) return false;
  const voters = idsAt(messageAt(message, 3), 1);
  reading.snapshots.push({ index, term, ...((voters.length > 0 || index === 0) && { voters }) });
  const stretch = reading.stretches.at(-1);
  const isOwn = stretch && (index < stretch.first || termAt(stretch, index) === term);
  if (!isOwn) reading.received = { index, term };
  return true;
}

function takeEntry(reading: Reading, entry: Entry | undefined): boolean {
  if (entry === undefined) return false;
  if (reading.received?.index === entry.index - 1) beginAfter(reading, reading.received);
  const before = reading.stretches.at(-1);
  const follows = before !== undefined && continues(before, entry, reading.isAfterDamage);
  append(follows ? before : begin(reading, entry.index), entry);
  reading.received = undefined;
  reading.isAfterDamage = false;
  return before === undefined || before.hashes.length === 0 || entry.index <= nextOf(before);
}

const nextOf = ({ first, hashes }: Stretch): number => first + hashes.length;

/** Entries of one term come from one leader, whatever was lost between them. */
function continues(stretch: Stretch, { index, term }: Entry, isAfterDamage = false): boolean {
  if (index < stretch.first || index > nextOf(stretch)) return false;
  return !isAfterDamage || termAt(stretch, index - 1) === term;
}

function begin({ files, stretches }: Reading, first: number): Stretch {
  const lists = { terms: [], hashes: [], changes: [], notices: [], puts: [] };
  const stretch: Stretch = { files, first, committed: 0, ...lists };
  stretches.push(stretch);
  return stretch;
}

function beginAfter(reading: Reading, snapshot: Position): void {
  begin(reading, snapshot.index + 1).terms.push(snapshot);
  reading.received = undefined;
  reading.isAfterDamage = false;
}

/** An entry replaces all from its index on. */
function append(stretch: Stretch, entry: Entry): void {
  const { index, term } = entry;
  const { terms, changes, notices, hashes } = stretch;
  const change = entry.changesMembers ? memberChangeOf(entry) : undefined;
  if (index < nextOf(stretch)) {
    if (change?.isForced) stretch.droppedByForce = true;
    stretch.replacedIn = term;
    hashes.length = index - stretch.first;
    for (const list of [terms, changes, notices])
      while ((list.at(-1)?.index ?? -1) >= index) list.pop();
  }
  hashes.push(hashOf(entry));
  if (terms.at(-1)?.term !== term) terms.push({ index, term });
  if (change) changes.push(change);
  else noteRequest(stretch, entry);
}

function noteRequest(stretch: Stretch, entry: Entry): void {
  const { index, term } = entry;
  const { puts, started, version, isV2 } = requestOf(entry);
  if (started) stretch.notices.push({ index, term, started });
  if (version) stretch.notices.push({ index, term, version });
  if (isV2) stretch.writesV2 = true;
  for (const { key, value } of puts) {
    stretch.firstPut ??= index;
    if (value === undefined) stretch.keepsValues = true;
    else stretch.puts.push(hashOfPut(key, value));
  }
}
