import { fromHex, type Alarm } from '../../../etcd/admin-answers.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../etcd/proto/etcd_pb.js';
import type { SentEvent } from '../../../etcd/watch-events.ts';
import { encode, type Message, numbered } from '../../rescue/wal/protobuf.ts';

// The data of entries of etcd's log: `InternalRaftRequest`, with its field numbers.

/** One transaction that makes the same events. etcd limits the size of a transaction only at its API. */
export const repeatEvents = (events: readonly SentEvent[]): Uint8Array =>
  asRoot(
    6,
    events.map((event) => [success, encode([operationOf(event)])]),
  );

const [success, put, deleteRange] = [2, 2, 3];

const operationOf = ({ isPut, kv: { key, value, lease } }: SentEvent): Message[number] =>
  isPut ? [put, encode(numbered(key, value, lease))] : [deleteRange, encode(numbered(key))];

export const compact = (revision: number): Uint8Array => asRoot(7, numbered(revision));

/** etcd refuses it if the lease exists, which does no harm. */
export const grantLease = (id: bigint, seconds: number): Uint8Array =>
  asRoot(8, numbered(seconds, id));

export const disarm = ({ memberId, alarm }: Alarm): Uint8Array =>
  asRoot(10, numbered(AlarmRequest_AlarmAction.DEACTIVATE, fromHex(memberId), AlarmType[alarm]));

/** A cluster with authentication always has this user. Its auth revision only must not be too old. */
const header = encode(numbered(0, Buffer.from('root'), Number.MAX_SAFE_INTEGER));

const asRoot = (field: number, request: Message): Uint8Array =>
  encode([
    [field, encode(request)],
    [100, header],
  ]);
