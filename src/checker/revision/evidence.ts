import {
  kept,
  kvWords,
  opKind,
  opStatus,
  rangeForm,
  type RecordColumns,
  forEachExecuted,
} from '../columns/columns.ts';
import {
  explainAppliedTwice,
  explainFailedVisible,
  explainPhantom,
  explainTooEarly,
  type Sighting,
} from '../describe.ts';
import type { Judgement } from '../judgement.ts';
import { report } from '../result.ts';
import { reportCollision } from './slots.ts';
import { likeliestGroup } from './watch-log.ts';
import { writer, writesValue } from './writers.ts';

/**
 * Values are unique, so each value seen in a read or a watch event names the write it came from. This
 * assigns writes of unknown outcome to their revision, and finds values that no client wrote, that
 * came from a failed write, or that were written twice.
 */
export function bindByEvidence(judgement: Judgement): void {
  const { columns, lastRevision } = judgement;
  for (let revision = columns.startRevision + 1; revision <= lastRevision; revision += 1)
    if (judgement.slot[revision] === -1) bindGroup(judgement, revision);
  for (let op = 0; op < columns.count; op += 1)
    if (columns.status[op] === opStatus.ok) bindReads(judgement, op);
}

/** If streams disagree, the most common version counts; the watch checks report the others. */
function bindGroup(judgement: Judgement, revision: number): void {
  const { log, columns } = judgement;
  const group = likeliestGroup(log, revision);
  if (group === -1) return;
  const first = log.groups.data[group]!;
  const end = first + log.groups.data[group + 1]!;
  for (let event = first; event < end; event += 1) {
    const value = columns.events.value[event]!;
    const key = columns.events.key[event]!;
    if (value !== -1) bind(judgement, { key, value, revision, reader: -1, event });
  }
}

function bindReads(judgement: Judgement, op: number): void {
  const { kind, offset, words } = judgement.columns;
  const at = offset[op]!;
  if (kind[op] === opKind.range) {
    bindFound(judgement, op, at);
  } else if (kind[op] === opKind.txn) {
    forEachExecuted(words, at, (node) => {
      if (words[node] === opKind.range) bindFound(judgement, op, node);
    });
  }
}

function bindFound(judgement: Judgement, op: number, node: number): void {
  const { columns, writers } = judgement;
  const { words } = columns;
  const result = words[node + 5]!;
  if (result === -1 || (words[node + 6]! & rangeForm.keysOnly) !== 0) return;
  const end = result + 2 + words[result + 1]! * kvWords;
  const asked = words[node + 3]!;
  const seen = asked === 0 ? columns.revision[op]! : asked;
  for (let at = result + 2; at < end; at += kvWords) {
    const key = words[at]!;
    const value = words[at + 1]!;
    const revision = words[at + 3]!;
    // A value overwritten before the history starts may come from an earlier write.
    if (seen < columns.startRevision && revision <= columns.startRevision) continue;
    const by = writers[value]!;
    // Saves an object for nearly every read: the value is where its write was acknowledged.
    const acknowledged =
      by >= 0 && columns.effective[by] === 1 && columns.revision[by] === revision;
    if (!acknowledged) bind(judgement, { key, value, revision, reader: op, event: -1 });
  }
}

function bind(judgement: Judgement, sighting: Sighting): void {
  const { columns, writers, slot, foundAt } = judgement;
  const { value, revision } = sighting;
  const by = writers[value]!;
  if (by < 0) {
    if (by === writer.nobody) reportPhantom(judgement, sighting);
    return;
  }
  if (slot[revision] === by && foundAt[by] !== 0) return;
  if (mayBeKept(judgement, sighting)) return;
  const hasFailed = columns.status[by] === opStatus.failed;
  // The value was there before that write was sent.
  const isOlder = hasFailed && revision <= judgement.floors.floor[by]!;
  if (isOlder || !writesValue(columns, by, sighting.key, value)) reportPhantom(judgement, sighting);
  else if (hasFailed)
    reportSighting(judgement, 'failed-write-visible', [by], sighting, () =>
      explainFailedVisible(columns, by, sighting),
    );
  else if (columns.status[by] === opStatus.ok) checkAppliedOnce(judgement, by, sighting);
  else bindUnknown(judgement, by, sighting);
}

/** Whether the value may come from a put that kept it, and not from its own write. */
function mayBeKept({ columns, slot, keepers, floors }: Judgement, sighting: Sighting): boolean {
  const { key, revision } = sighting;
  const owner = slot[revision] ?? -1;
  if (owner !== -1) return writesValue(columns, owner, key, kept);
  return keepers.get(key)?.some((op) => floors.floor[op]! < revision) === true;
}

/** If another operation owns the revision, only the read is wrong, and the replay reports it. */
function checkAppliedOnce(judgement: Judgement, op: number, sighting: Sighting): void {
  const { columns, slot, lastRevision } = judgement;
  const { revision } = sighting;
  const free =
    revision > columns.startRevision && revision <= lastRevision && slot[revision] === -1;
  if (free && columns.effective[op] === 1) reportTwice(judgement, op, sighting);
  else if (columns.effective[op] === 0) reportPhantom(judgement, sighting);
}

/** Assigns a write of unknown outcome to the revision at which its value was seen. */
function bindUnknown(judgement: Judgement, op: number, sighting: Sighting): void {
  const { columns, slot, foundAt, floors, lastRevision } = judgement;
  const { revision } = sighting;
  const findings = judgement.findings['kv.linearizable'];
  if (revision <= columns.startRevision || revision > lastRevision) {
    reportPhantom(judgement, sighting);
  } else if (foundAt[op] !== 0 && foundAt[op] !== revision) {
    reportTwice(judgement, op, sighting);
  } else if (revision <= floors.floor[op]!) {
    const witness = floors.witness[op]!;
    reportSighting(judgement, 'future-read', [witness, op], sighting, () =>
      explainTooEarly(columns, op, witness, sighting),
    );
  } else {
    const owner = slot[revision]!;
    foundAt[op] = revision;
    if (owner === -1) slot[revision] = op;
    else if (owner !== op) reportCollision(columns, findings, owner, op);
  }
}

const reportPhantom = (judgement: Judgement, sighting: Sighting): void =>
  reportSighting(judgement, 'phantom-value', [], sighting, () =>
    explainPhantom(judgement.columns, sighting),
  );

function reportTwice(judgement: Judgement, op: number, sighting: Sighting): void {
  const { columns, foundAt } = judgement;
  const first = columns.status[op] === opStatus.ok ? columns.revision[op]! : foundAt[op]!;
  reportSighting(judgement, 'double-apply', [op], sighting, () =>
    explainAppliedTwice(columns, op, first, sighting),
  );
}

/** Reports a value that should not have been seen, with the operations that show why. */
function reportSighting(
  judgement: Judgement,
  kind: string,
  operations: readonly number[],
  sighting: Sighting,
  message: () => string,
): void {
  const all = [...operations, sighting.reader];
  const atMs = seenMs(judgement, sighting);
  report(judgement.findings['kv.linearizable'], kind, all, atMs, message);
}

function seenMs({ columns }: Judgement, { reader, event }: Sighting): number {
  if (reader !== -1) return columns.returnedMs[reader]!;
  return columns.records.receivedMs[recordOf(columns.records, event)]!;
}

/** The record an event came in. */
export function recordOf({ firstEvent }: RecordColumns, event: number): number {
  let low = 0;
  let high = firstEvent.length - 1;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (firstEvent[middle]! <= event) low = middle;
    else high = middle;
  }
  return low;
}
