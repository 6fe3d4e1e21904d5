import type { MemberFolder } from '../../diagnosis/state/disk.ts';
import { entryOf } from '../rescue/wal/entry.ts';
import { decode, idsAt, messageAt, numberAt } from '../rescue/wal/protobuf.ts';
import { recordsIn, recordTypes } from '../rescue/wal/records.ts';

export type LogStart = Pick<MemberFolder, 'clusterId' | 'firstRequestAtMs' | 'beginsEmpty'>;

/** What the first bytes of the oldest file of a write-ahead log tell. `nearMs` is a time within years of its writing. */
export function logStartOf(head: Buffer, nearMs: number): LogStart {
  let [clusterId, beginsEmpty] = ['', false];
  for (const record of recordsIn(head, {}, false)) {
    if (record.type === 'damage') break;
    const message = decode(record.data) ?? [];
    if (record.type === recordTypes.metadata) clusterId = idsAt(message, 2).join();
    // A new log begins with a snapshot at index 0. A restore, or a leader, adds another before the first request.
    if (record.type === recordTypes.snapshot) beginsEmpty = numberAt(message, 1) === 0;
    const id = record.type === recordTypes.entry ? requestIdIn(record.data) : undefined;
    if (id !== undefined) return { clusterId, beginsEmpty, firstRequestAtMs: timeIn(id, nearMs) };
  }
  return { clusterId, beginsEmpty: false };
}

/** It is in the header of a request, or its first field in the v2 API. */
function requestIdIn(record: Buffer): bigint | undefined {
  const entry = entryOf(record);
  const request = (entry?.changesMembers === false && decode(entry.data)) || [];
  const [id] = [...idsAt(messageAt(request, 100), 1), ...idsAt(request, 1)];
  return id === undefined ? undefined : BigInt(`0x${id}`);
}

/** An id has 16 bits of its member, the low 40 bits of that member's start in ms, and 8 bits of a counter. */
function timeIn(id: bigint, nearMs: number): number {
  const lowMs = Number(BigInt.asUintN(40, id >> 8n));
  return lowMs + Math.round((nearMs - lowMs) / 2 ** 40) * 2 ** 40;
}
