import { kvWords, wants } from '../../columns/columns.ts';
import { textOf } from '../../describe.ts';
import { report, type PropertyName } from '../../result.ts';
import { entryAt, findEntry, type LogEntry, entriesAt } from '../../revision/event-log.ts';
import { ownerOf, streamName, type StreamPass, startOf } from './stream-state.ts';

/** Judges one delivered event: its place in the stream, then its contents. */
export function judgeEvent(pass: StreamPass, event: number, record: number): void {
  const { columns } = pass.known.judgement;
  const revision = columns.events.revision[event]!;
  const key = columns.events.key[event]!;
  const { stream } = pass;
  if (pass.firstRecord === -1) pass.firstRecord = record;
  if (stream.created) {
    if (!wants(stream, key, columns.events.value[event]!))
      tell(pass, event, record, 'watch.filter', 'not-asked-for');
    if (stream.askedRevision !== 0 && revision < stream.startRevision)
      tell(pass, event, record, 'watch.resumable', 'before-start');
  }
  const isDelete = columns.events.value[event] === -1;
  const entry = entryOf(pass, revision, key, isDelete);
  if (entry !== -1) {
    const other = revision === pass.highest ? entryOf(pass, revision, key, !isDelete) : -1;
    if (other > entry && pass.deliveredOn[other] === pass.index + 1)
      tell(pass, event, record, 'watch.ordered', 'went-back');
    judgeOrder(pass, event, record, pass.deliveredOn[entry] === pass.index + 1);
    pass.deliveredOn[entry] = pass.index + 1;
    judgeContents(pass, event, record, entryAt(pass.known.byRevision.replay, entry, revision));
  } else {
    // A transaction from before the run may have both written and deleted the key.
    const change = `${revision}/${key}/${isDelete}`;
    judgeOrder(pass, event, record, pass.strangers.has(change));
    pass.strangers.add(change);
    if (revision <= pass.known.byRevision.knownTo && revision > columns.startRevision)
      tell(pass, event, record, 'watch.reliable', 'event-not-in-log');
  }
  if (pass.first === Infinity) pass.first = revision;
  pass.highest = Math.max(pass.highest, revision);
  pass.lastRecord = record;
}

function judgeOrder(pass: StreamPass, event: number, record: number, again: boolean): void {
  const revision = pass.known.judgement.columns.events.revision[event]!;
  if (pass.first !== Infinity) pass.cases.followed += 1;
  if (revision === pass.highest && !again && pass.shared !== revision) {
    pass.shared = revision;
    pass.cases.shared += 1;
  }
  if (revision < pass.highest) tell(pass, event, record, 'watch.ordered', 'went-back');
  if (again) tell(pass, event, record, 'watch.unique', 'delivered-twice');
  else if (revision === pass.highest && record !== pass.lastRecord && !pass.lastWasFragment) {
    tell(pass, event, record, 'watch.atomic', 'revision-split');
  }
  if (revision <= pass.bookmark) tell(pass, event, record, 'watch.bookmarkable', 'after-bookmark');
}

function judgeContents(pass: StreamPass, event: number, record: number, entry: LogEntry): void {
  const { events } = pass.known.judgement.columns;
  const value = events.value[event]!;
  if (value !== entry.value || (value !== -1 && events.lease[event] !== entry.lease)) {
    tell(pass, event, record, 'watch.reliable', 'event-altered');
  } else if (value !== -1) judgeMetadata(pass, event, record, entry);
  judgePrevious(pass, event, record, entry);
}

/** A put creates its key exactly where create and mod revision are equal, and counts versions from 1. */
function judgeMetadata(pass: StreamPass, event: number, record: number, entry: LogEntry): void {
  const { events } = pass.known.judgement.columns;
  const { before, revision } = entry;
  const creates = before.value === -1;
  pass.cases.puts += 1;
  if (
    (events.create[event] === revision) !== creates ||
    (events.version[event] === 1) !== creates
  ) {
    tell(pass, event, record, 'watch.is-create', 'wrong-is-create');
    return;
  }
  const create = creates ? revision : before.create;
  const version = creates ? 1 : before.version + 1;
  if (events.create[event] !== create || events.version[event] !== version)
    tell(pass, event, record, 'watch.reliable', 'event-altered');
}

function judgePrevious(pass: StreamPass, event: number, record: number, entry: LogEntry): void {
  const { events, records, words } = pass.known.judgement.columns;
  const { revision } = entry;
  const at = events.previous[event]!;
  if (!pass.stream.prevKv) return;
  const before = previousOf(pass, entry);
  const mayBeCompacted = pass.known.compactedMs[revision]! <= records.receivedMs[record]!;
  if (at === -1 && (before.value === -1 || mayBeCompacted)) return;
  pass.cases.previous += 1;
  if (at === -1) {
    const kind = racesStart(pass, record, revision)
      ? 'previous-missing-at-start'
      : 'previous-missing';
    tell(pass, event, record, 'watch.prevkv', kind);
    return;
  }
  pass.sawPrevious = true;
  const [key, value, create, mod, version, lease] = words.subarray(at, at + kvWords);
  const same =
    key === entry.key &&
    value === before.value &&
    create === before.create &&
    mod === before.mod &&
    version === before.version &&
    lease === before.lease;
  if (!same) tell(pass, event, record, 'watch.prevkv', 'previous-wrong');
}

/** etcd reads the previous value of a delete at the revision before, even if the same transaction has put the key. */
function previousOf(pass: StreamPass, { before, revision, key }: LogEntry): LogEntry['before'] {
  if (before.mod !== revision) return before;
  const put = entryOf(pass, revision, key, false);
  return entryAt(pass.known.byRevision.replay, put, revision).before;
}

/**
 * etcd notes that a watch wants previous values after it has started the watch, and before it sends `created`. So the
 * race cannot hit a write that began after `created` arrived, or follow an event that had its previous value.
 */
function racesStart(pass: StreamPass, record: number, revision: number): boolean {
  const { records, invokedMs } = pass.known.judgement.columns;
  const createdMs = records.receivedMs[records.firstOf[pass.index]!]!;
  const beganMs = invokedMs[ownerOf(pass.known, revision)] ?? -Infinity;
  return !pass.sawPrevious && (record === pass.firstRecord || beganMs <= createdMs);
}

function entryOf({ known }: StreamPass, revision: number, key: number, isDelete: boolean): number {
  const { byRevision, judgement } = known;
  const inLog = revision > judgement.columns.startRevision && revision <= byRevision.knownTo;
  return inLog ? findEntry(byRevision.replay, revision, key, isDelete) : -1;
}

const explanations = {
  'not-asked-for': 'an event that it had not asked for',
  'before-start': 'an event from before the revision it asked for',
  'event-not-in-log': 'an event that never happened',
  'went-back': 'an event older than one it already had',
  'delivered-twice': 'an event twice',
  'revision-split': 'a revision in two responses',
  'after-bookmark': 'an event after the progress notification that covers it',
  'event-altered': 'an event with wrong contents',
  'wrong-is-create': 'an event that is wrong about whether it created its key',
  'previous-missing': 'an event without the previous value it asked for',
  'previous-missing-at-start': 'a first event without the previous value it asked for',
  'previous-wrong': 'an event with a wrong previous value',
} as const;

function tell(
  pass: StreamPass,
  event: number,
  record: number,
  property: PropertyName,
  kind: keyof typeof explanations,
): void {
  const { judgement } = pass.known;
  const { events, records, keys, baseRevision } = judgement.columns;
  const revision = events.revision[event]!;
  const operations = [ownerOf(pass.known, revision)];
  report(judgement.findings[property], kind, operations, records.receivedMs[record]!, () => {
    const what = `${events.value[event] === -1 ? 'delete' : 'put'} of ${textOf(keys[events.key[event]!])}`;
    const limit = kind === 'before-start' ? ` (${pass.stream.startRevision + baseRevision})` : '';
    const past = kind === 'went-back' ? ` (${pass.highest + baseRevision})` : '';
    return `${streamName(pass)} received ${explanations[kind]}${limit}${past}: the ${what} at revision ${revision + baseRevision}`;
  });
}

/**
 * A watch must receive every event from its start to the last revision it reached. An event missing
 * before the first one it received also means that the watch did not resume correctly.
 */
export function findMissing(pass: StreamPass, reached: number, lastMs: number): void {
  const { stream, known } = pass;
  const { byRevision, judgement } = known;
  if (!stream.created) return;
  const from = Math.max(startOf(pass), judgement.columns.startRevision + 1);
  const to = Math.min(reached, byRevision.knownTo);
  for (let revision = from; revision <= to; revision += 1) {
    const [first, end] = entriesAt(byRevision.replay, revision);
    for (let entry = first; entry < end; entry += 1) {
      if (pass.deliveredOn[entry] === pass.index + 1) continue;
      const { key, value } = entryAt(byRevision.replay, entry, revision);
      if (wants(stream, key, value)) reportMissing(pass, entry, revision, lastMs);
      else pass.cases.withheld += 1;
    }
  }
}

/** At a progress notification everything up to its revision must have been delivered. */
export function findMissingAt(
  pass: StreamPass,
  from: number,
  bookmark: number,
  atMs: number,
): void {
  const { stream, known, index } = pass;
  const { byRevision } = known;
  if (!stream.created) return;
  for (let revision = from; revision <= Math.min(bookmark, byRevision.knownTo); revision += 1) {
    const [first, end] = entriesAt(byRevision.replay, revision);
    for (let entry = first; entry < end; entry += 1) {
      const found = entryAt(byRevision.replay, entry, revision);
      if (pass.deliveredOn[entry] === index + 1) continue;
      if (!wants(stream, found.key, found.value)) continue;
      const isHidden = isCompactedStart(pass, found, atMs) && skips(pass, found);
      const kind = isHidden ? 'compacted-deletion-missing' : 'bookmark-ahead';
      tellMissing(pass, found, 'watch.bookmarkable', kind, atMs);
    }
  }
}

function reportMissing(pass: StreamPass, entry: number, revision: number, lastMs: number): void {
  const { replay } = pass.known.byRevision;
  const missing = entryAt(replay, entry, revision);
  // Otherwise, only a progress notification says that it was due.
  const wasDue = revision <= Math.max(pass.highest, pass.overdue);
  const kindOf = (usual: MissingKind): MissingKind => {
    if (!wasDue) return 'bookmark-ahead';
    return isCompactedStart(pass, missing, lastMs) ? 'compacted-deletion-missing' : usual;
  };
  tellMissing(pass, missing, 'watch.reliable', kindOf('event-missing'), lastMs);
  if (pass.stream.askedRevision !== 0 && revision < pass.first)
    tellMissing(pass, missing, 'watch.resumable', kindOf('start-missing'), lastMs);
  const [first, end] = entriesAt(replay, revision);
  for (let other = first; other < end; other += 1) {
    if (pass.deliveredOn[other] !== pass.index + 1) continue;
    const kind = wasDue ? kindOf('revision-incomplete') : 'revision-incomplete';
    tellMissing(pass, missing, 'watch.atomic', kind, lastMs);
    return;
  }
}

/** Whether the watch began at a deletion, and a compaction ended at that very revision, or may have without a record. */
function isCompactedStart({ stream, known }: StreamPass, entry: LogEntry, atMs: number): boolean {
  const { value, revision } = entry;
  const [sentMs = Infinity, laterMs = Infinity] = known.compactedMs.subarray(
    revision,
    revision + 2,
  );
  const isCompacted = sentMs === -Infinity || sentMs < Math.min(laterMs, atMs);
  return value === -1 && revision === stream.startRevision && isCompacted;
}

/** Whether the watch goes past an entry without it. Otherwise it may only come after a progress notification. */
function skips({ known, index, overdue }: StreamPass, { revision, key }: LogEntry): boolean {
  const { events, records } = known.judgement.columns;
  const [from, to] = [index, index + 1].map((each) => records.firstEvent[records.firstOf[each]!]!);
  const [revisions, keys] = [events.revision.subarray(from, to), events.key.subarray(from, to)];
  const isDue = overdue >= revision || revisions.some((each) => each >= revision);
  return isDue && !revisions.some((each, at) => each === revision && keys[at] === key);
}

type MissingKind =
  | `${'event' | 'start' | 'compacted-deletion'}-missing`
  | 'revision-incomplete'
  | 'bookmark-ahead';

function tellMissing(
  pass: StreamPass,
  { key, value, revision }: LogEntry,
  property: PropertyName,
  kind: MissingKind,
  atMs: number,
): void {
  const { judgement } = pass.known;
  const { keys, baseRevision } = judgement.columns;
  report(judgement.findings[property], kind, [ownerOf(pass.known, revision)], atMs, () => {
    const what = `the ${value === -1 ? 'delete' : 'put'} of ${textOf(keys[key])} at revision ${revision + baseRevision}`;
    const reached = Math.max(pass.highest, pass.bookmark);
    const though =
      pass.overdue > reached
        ? `clients had received revision ${pass.overdue + baseRevision} from this member`
        : `it reached revision ${reached + baseRevision}`;
    // It may still arrive after the notification.
    const missed = property === 'watch.bookmarkable' ? 'had not received' : 'never received';
    return `${streamName(pass)} ${missed} ${what}, though ${though}`;
  });
}
