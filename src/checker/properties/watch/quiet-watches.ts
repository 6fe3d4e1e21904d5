import { type Columns, opKind, opStatus, recordKind, wants } from '../../columns/columns.ts';
import { entriesAt, entryAt } from '../../revision/event-log.ts';
import { type StreamPass, streamName } from './stream-state.ts';

/** Longer than drill takes to notice a dead connection and to resume its watch. */
const overdueMs = 15_000;

/**
 * The revision that a watch must have reached, even if it went quiet: the one that its member returned to clients 15 s
 * before its last response while the watch was open.
 */
export function overdueRevision(columns: Columns, stream: number, untilMs = Infinity): number {
  const { count, status, kind, member, returnedMs, revision, records, streams } = columns;
  const answered = (op: number): boolean =>
    member[op] === streams[stream]!.member &&
    status[op] === opStatus.ok &&
    kind[op] !== opKind.keepalive;
  const openedMs = records.receivedMs[records.firstOf[stream]!]!;
  // Saves two passes over the history for each of thousands of short watches.
  if (openedMs > untilMs - overdueMs) return -Infinity;
  let lastMs = -Infinity;
  for (let op = 0; op < count; op += 1)
    if (answered(op) && returnedMs[op]! <= untilMs) lastMs = Math.max(lastMs, returnedMs[op]!);
  if (openedMs > lastMs - overdueMs) return -Infinity;
  let highest = 0;
  for (let op = 0; op < count; op += 1)
    if (answered(op) && returnedMs[op]! <= lastMs - overdueMs)
      highest = Math.max(highest, revision[op]!);
  return highest;
}

/** Nobody resumes the watch of a scenario, so its silence may also be that of a dead connection. */
export function explainQuiet(pass: StreamPass, reached: number): string | undefined {
  const { known, stream, index } = pass;
  const { columns } = known.judgement;
  const { replay, knownTo } = known.byRevision;
  const untilMs = known.openUntilMs[stream.name];
  if (untilMs === undefined || !stream.created) return undefined;
  const { kind, firstOf } = columns.records;
  if (kind.subarray(firstOf[index], firstOf[index + 1]).includes(recordKind.canceled))
    return undefined;
  const due = Math.min(overdueRevision(columns, index, untilMs), knownTo);
  for (
    let revision = Math.max(reached, columns.startRevision) + 1;
    revision <= due;
    revision += 1
  ) {
    const [first, end] = entriesAt(replay, revision);
    for (let entry = first; entry < end; entry += 1) {
      const { key, value } = entryAt(replay, entry, revision);
      if (wants(stream, key, value))
        return `The ${streamName(pass)} stayed open, but received no event from revision ${revision + columns.baseRevision} on`;
    }
  }
  return undefined;
}
