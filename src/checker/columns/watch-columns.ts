import type { WatchEvent, WatchRecord, WatchRequest } from '../../record/history/operation.ts';
import {
  type EventColumns,
  type RecordColumns,
  type Stream,
  kvWords,
  recordKind,
} from './columns.ts';
import { encodeKeyValue, leaseId } from './encode-operation.ts';
import { placeRange, type Encoder } from './encoder.ts';
import { intBuffer, reserve, type IntBuffer } from './int-buffer.ts';
import { intern } from './interner.ts';

/** Closes what was collected from watch records into columns, watch by watch. */
export function watchColumns(watch: WatchEncoder, words: Int32Array, rank: Int32Array) {
  const { order, firstOf } = byStream(watch);
  const { records, events } = recordColumns(watch, order, firstOf, rank);
  return { streams: watch.streams.map((open) => closeStream(open, words)), records, events };
}

/** A stable counting sort: records of one watch together, in order of arrival. */
function byStream({ streams, recordFields: fields, receivedMs }: WatchEncoder) {
  const count = receivedMs.length;
  const firstOf = new Int32Array(streams.length + 1);
  for (let record = 0; record < count; record += 1)
    firstOf[fields.data[record * recordFields]! + 1]! += 1;
  for (let stream = 0; stream < streams.length; stream += 1)
    firstOf[stream + 1]! += firstOf[stream]!;
  const next = firstOf.slice();
  const order = new Int32Array(count);
  for (let record = 0; record < count; record += 1) {
    const stream = fields.data[record * recordFields]!;
    order[next[stream]!] = record;
    next[stream]! += 1;
  }
  return { order, firstOf };
}

function recordColumns(
  watch: WatchEncoder,
  order: Int32Array,
  firstOf: Int32Array,
  rank: Int32Array,
) {
  const { recordFields: fields, receivedMs } = watch;
  const count = order.length;
  const records: RecordColumns = {
    count,
    firstOf,
    stream: new Int32Array(count),
    kind: new Uint8Array(count),
    receivedMs: new Float64Array(count),
    revision: new Int32Array(count),
    fragment: new Uint8Array(count),
    firstEvent: new Int32Array(count + 1),
  };
  const events = eventColumns(watch.eventFields.length / eventFields);
  let placed = 0;
  for (let place = 0; place < count; place += 1) {
    const record = order[place]!;
    const at = record * recordFields;
    records.stream[place] = fields.data[at]!;
    records.kind[place] = fields.data[at + 1]!;
    records.revision[place] = fields.data[at + 2]!;
    records.fragment[place] = fields.data[at + 3]!;
    records.receivedMs[place] = receivedMs[record]!;
    records.firstEvent[place] = placed;
    const end = record + 1 < count ? fields.data[at + recordFields + 4]! : events.count;
    for (let event = fields.data[at + 4]!; event < end; event += 1) {
      placeEvent(events, placed, watch.eventFields.data, event * eventFields, rank);
      placed += 1;
    }
  }
  records.firstEvent[count] = placed;
  return { records, events };
}

const eventColumns = (count: number): EventColumns => ({
  count,
  revision: new Int32Array(count),
  key: new Int32Array(count),
  value: new Int32Array(count),
  create: new Int32Array(count),
  version: new Int32Array(count),
  lease: new Int32Array(count),
  previous: new Int32Array(count),
});

function placeEvent(
  events: EventColumns,
  place: number,
  data: Int32Array,
  at: number,
  rank: Int32Array,
): void {
  events.revision[place] = data[at]!;
  events.key[place] = rank[data[at + 1]!]!;
  events.value[place] = data[at + 2]!;
  events.create[place] = data[at + 3]!;
  events.version[place] = data[at + 4]!;
  events.lease[place] = data[at + 5]!;
  events.previous[place] = data[at + 6]!;
}

const closeStream = ({ name, member, created }: OpenStream, words: Int32Array): Stream => ({
  name: name.slice(0, name.lastIndexOf(' ')),
  member,
  lo: created === undefined ? 0 : words[created.bounds]!,
  hi: created === undefined ? 0 : words[created.bounds + 1]!,
  created: created !== undefined,
  startRevision: created?.start ?? 0,
  askedRevision: created?.asked ?? 0,
  prevKv: created?.prevKv === true,
  filter: created?.filter,
});

/** Watch records and events while they are being collected. */
export const watchEncoder = () => ({
  streams: [] as OpenStream[],
  byName: new Map<string, number>(),
  /** By the name of a stream: its watches that were not canceled. */
  open: new Map<string, Set<number>>(),
  receivedMs: [] as number[],
  recordFields: intBuffer(),
  eventFields: intBuffer(),
});
type WatchEncoder = ReturnType<typeof watchEncoder>;

interface OpenStream {
  readonly name: string;
  readonly member: number;
  created: ReturnType<typeof askedOf> | undefined;
}

/** `stream, kind, revision, fragment, first event` of a record. */
const recordFields = 5;
/** `revision, key, value, create, version, lease, previous` of an event. */
const eventFields = 7;

/** A manual progress answer (watch id -1) is about every watch on its stream that is still open. */
export function encodeWatchRecord(to: Encoder, watch: WatchEncoder, record: WatchRecord): void {
  if (record.watchId === '-1') {
    for (const index of watch.open.get(record.stream) ?? []) appendRecord(to, watch, record, index);
    return;
  }
  const stream = streamOf(to, watch, record);
  const open = watch.streams[stream];
  if (record.kind === 'created' && record.request !== undefined && open !== undefined)
    open.created = askedOf(to, record.request, record.revision);
  if (record.kind === 'canceled') watch.open.get(record.stream)?.delete(stream);
  appendRecord(to, watch, record, stream);
}

function streamOf(to: Encoder, watch: WatchEncoder, record: WatchRecord): number {
  const name = `${record.stream} ${record.watchId}`;
  const known = watch.byName.get(name);
  if (known !== undefined) return known;
  const member = intern(to.members, record.member);
  const index = watch.streams.push({ name, member, created: undefined }) - 1;
  watch.byName.set(name, index);
  const onStream = watch.open.get(record.stream) ?? new Set();
  watch.open.set(record.stream, onStream.add(index));
  return index;
}

/**
 * What a `created` record says about its watch; `bounds` is where the range lies in the arena. Without a start revision a
 * watch begins after the revision in the header.
 */
function askedOf(to: Encoder, request: WatchRequest, headerRevision: number) {
  const bounds = reserve(to.words, 2);
  // etcd watches the lowest key instead of an empty one.
  placeRange(to, bounds, request.key || '\0', request.end);
  const asked = request.startRevision ?? 0;
  const start = to.relative(asked === 0 ? headerRevision + 1 : asked);
  return { bounds, start, asked, prevKv: request.prevKv === true, filter: request.filter };
}

function appendRecord(to: Encoder, watch: WatchEncoder, record: WatchRecord, stream: number) {
  const at = reserve(watch.recordFields, recordFields);
  const { data } = watch.recordFields;
  data[at] = stream;
  data[at + 1] = recordKind[record.kind];
  data[at + 2] = to.relative(record.revision);
  data[at + 3] = Number(record.fragment === true);
  data[at + 4] = watch.eventFields.length / eventFields;
  watch.receivedMs.push(record.receivedMs);
  for (const event of record.events) appendEvent(to, watch.eventFields, event);
}

function appendEvent(to: Encoder, events: IntBuffer, event: WatchEvent): void {
  const start = to.words.length;
  const at = reserve(events, eventFields);
  const { data } = events;
  if (event.type === 'put') {
    const { kv } = event;
    data[at] = to.relative(kv.modRevision);
    data[at + 1] = intern(to.keys, kv.key);
    data[at + 2] = intern(to.values, kv.value);
    data[at + 3] = to.relative(kv.createRevision);
    data[at + 4] = kv.version;
    data[at + 5] = leaseId(to, kv.lease);
  } else {
    data[at] = to.relative(event.modRevision);
    data[at + 1] = intern(to.keys, event.key);
    data[at + 2] = -1;
  }
  data[at + 6] = event.prev === undefined ? -1 : start;
  if (event.prev !== undefined) encodeKeyValue(to, reserve(to.words, kvWords), event.prev);
}
