import { opKind, opStatus, forEachExecuted } from '../columns/columns.ts';
import { intBuffer, reserve } from '../columns/int-buffer.ts';
import type { Judgement } from '../judgement.ts';
import { disagreement, execute } from './execute.ts';
import {
  deleteKey,
  journalEntry,
  journalWords,
  machineAtStart,
  putKey,
  rollBack,
} from './machine.ts';
import { rangeAgrees } from './range-agrees.ts';
import { readsSnapshot, type Readers } from './slots.ts';
import { likeliestGroup, type WatchLog } from './watch-log.ts';

interface NestedRead {
  readonly op: number;
  readonly node: number;
}

export interface Disagreement {
  /** `lease`: an acknowledged revoke left keys alive; the lease's property reports it. */
  readonly kind: 'branch' | 'contents' | 'log' | 'snapshot' | 'lease';
  readonly revision: number;
  readonly op: number;
  /** Offset of the range that disagrees, where it is a nested one. */
  readonly node?: number;
}

/**
 * The state machine, run revision by revision. Its journal is the event log: each entry holds a key and its previous
 * value, `written` the new one. After `disagree`, the replay continues with what clients saw.
 */
export type Replay = Readonly<ReturnType<typeof startReplay>>;

export const startReplay = (
  judgement: Judgement,
  readers: Readers,
  disagree: (disagreement: Disagreement) => void,
) => ({
  judgement,
  readers,
  disagree,
  /** Ranges inside transactions that asked for a past revision, by that revision. */
  nestedReads: findNestedReads(judgement),
  machine: machineAtStart(judgement.columns),
  /** `value (-1 = deleted), lease` of each journal entry. */
  written: intBuffer(),
  /** Per key, its newest entry in `written`. */
  lastWritten: new Int32Array(judgement.columns.keys.length).fill(-1),
  /** Journal length before each revision. */
  journalAt: new Int32Array(judgement.lastRevision + 3),
});

/** Applies the write of `revision`; false if none is known, which makes the revision a hole. */
export function makeRevision(replay: Replay, revision: number): boolean {
  const { judgement, machine } = replay;
  const owner = judgement.slot[revision]!;
  const group = likeliestGroup(judgement.log, revision);
  const isKnown = owner !== -1 || group !== -1;
  // A watch of all keys of the history got nothing, so others wrote it.
  const isForeign = judgement.shared && judgement.log.coverage[revision]! > 0;
  if (!isKnown && !isForeign) return false;
  beginRevision(replay, revision);
  if (!isKnown) return true;
  if (owner === -1) applyGroup(replay, group, revision);
  else makeByOwner(replay, owner, group, revision);
  noteWritten(replay, machine.journal.length);
  return true;
}

export function beginRevision({ journalAt, machine }: Replay, revision: number): void {
  journalAt[revision] = machine.journal.length;
}

/** Compares everything that was read at `revision` with the state. */
export function checkReaders(replay: Replay, revision: number): void {
  const { readers, machine, judgement, disagree } = replay;
  const { columns } = judgement;
  const end = readers.start[revision + 1]!;
  for (let place = readers.start[revision]!; place < end; place += 1) {
    const op = readers.items[place]!;
    if (columns.kind[op] === opKind.range) {
      if (rangeAgrees(machine, columns, columns.offset[op]!)) continue;
      disagree({ kind: readsSnapshot(columns, op) ? 'snapshot' : 'contents', revision, op });
    } else if (columns.kind[op] === opKind.revoke) {
      if (machine.attached[columns.words[columns.offset[op]!]!] === 0) continue;
      disagree({ kind: 'lease', revision, op });
    } else checkEffectFree(replay, op, revision);
  }
  if (replay.nestedReads.size === 0) return;
  for (const { op, node } of replay.nestedReads.get(revision) ?? [])
    if (!rangeAgrees(machine, columns, node)) disagree({ kind: 'snapshot', revision, op, node });
}

/** Whether what was written since `mark` is exactly a group of watched events. */
export function writesGroup(replay: Replay, mark: number, group: number): boolean {
  const first = replay.judgement.log.groups.data[group]!;
  const count = replay.judgement.log.groups.data[group + 1]!;
  if (replay.machine.journal.length - mark !== count * journalWords) return false;
  for (let event = first; event < first + count; event += 1)
    if (!writesEvent(replay, mark, event)) return false;
  return true;
}

/** Whether a watched event was written since `mark`. */
export function writesEvent({ machine, judgement }: Replay, mark: number, event: number): boolean {
  const { events } = judgement.columns;
  const key = events.key[event]!;
  const [value, lease] = [events.value[event], events.lease[event]];
  const first = journalEntry(machine, mark, key);
  if (first === -1) return false;
  if (machine.value[key] === value && machine.lease[key] === lease) return true;
  // A transaction may delete and write one key. Its second entry keeps what the first one wrote.
  const second = journalEntry(machine, first + journalWords, key);
  const { data } = machine.journal;
  return second !== -1 && data[second + 1] === value && data[second + 5] === lease;
}

/** Records the new values of the journal's entries, up to `end`. */
export function noteWritten({ written, lastWritten, machine }: Replay, end: number): void {
  const { data } = machine.journal;
  const from = written.length;
  for (let at = (from / 2) * journalWords; at < end; at += journalWords) {
    const key = data[at]!;
    const to = reserve(written, 2);
    written.data[to] = machine.value[key]!;
    written.data[to + 1] = machine.lease[key]!;
    const earlier = lastWritten[key]!;
    lastWritten[key] = to;
    // After a rollback, `earlier` may be the entry of another key.
    if (earlier < from || earlier >= to || data[(earlier / 2) * journalWords] !== key) continue;
    written.data[earlier] = data[at + 1]!;
    written.data[earlier + 1] = data[at + 5]!;
  }
}

function makeByOwner(replay: Replay, owner: number, group: number, revision: number): void {
  const { judgement, machine, disagree } = replay;
  const mark = machine.journal.length;
  const found = execute(machine, judgement.columns, owner, revision);
  if (found !== disagreement.none)
    disagree({ kind: found === disagreement.branch ? 'branch' : 'contents', revision, op: owner });
  if (group === -1 || matchesLog(replay, judgement.log, mark, revision)) return;
  disagree({ kind: 'log', revision, op: owner });
  rollBack(machine, mark);
  applyGroup(replay, group, revision);
}

/** One matching stream is enough: differences between streams are checked stream by stream. */
function matchesLog(replay: Replay, log: WatchLog, mark: number, revision: number): boolean {
  for (let group = log.head[revision]!; group !== -1; group = log.groups.data[group + 2]!)
    if (writesGroup(replay, mark, group)) return true;
  return false;
}

function applyGroup({ judgement, machine }: Replay, group: number, revision: number): void {
  const { events } = judgement.columns;
  const { data } = judgement.log.groups;
  for (let event = data[group]!; event < data[group]! + data[group + 1]!; event += 1) {
    const key = events.key[event]!;
    const value = events.value[event]!;
    if (value === -1) deleteKey(machine, key);
    else putKey(machine, key, value, events.lease[event]!, revision);
  }
}

/** An operation whose response shows no change must not change the state. */
function checkEffectFree({ machine, judgement, disagree }: Replay, op: number, revision: number) {
  const mark = machine.journal.length;
  const found = execute(machine, judgement.columns, op, revision);
  const wrote = machine.journal.length > mark;
  if (wrote) rollBack(machine, mark);
  if (found === disagreement.none && !wrote) return;
  const kind = found === disagreement.branch ? 'branch' : 'contents';
  disagree({ kind: readsSnapshot(judgement.columns, op) ? 'snapshot' : kind, revision, op });
}

function findNestedReads({ columns, lastRevision }: Judgement): Map<number, NestedRead[]> {
  const { words } = columns;
  const found = new Map<number, NestedRead[]>();
  for (let op = 0; op < columns.count; op += 1) {
    if (columns.kind[op] !== opKind.txn || columns.status[op] !== opStatus.ok) continue;
    forEachExecuted(words, columns.offset[op]!, (node) => {
      const revision = words[node] === opKind.range ? words[node + 3]! : 0;
      if (revision < columns.startRevision || revision > lastRevision) return;
      const list = found.get(revision) ?? [];
      list.push({ op, node });
      found.set(revision, list);
    });
  }
  return found;
}
