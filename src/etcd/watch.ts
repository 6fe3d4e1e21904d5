import { fromBinary } from '@bufbuild/protobuf';
import type {
  KeyValue,
  WatchEvent,
  WatchRecord,
  WatchRequest,
} from '../record/history/operation.ts';
import { acquireAuthorized, type Caller } from './authorized-call.ts';
import type { CallFailure } from './classify.ts';
import type { Session } from './connection.ts';
import { bytesOf, encoded, endOf } from './requests.ts';
import { keyValueOf, revisionOf, textOf } from './results.ts';
import { openStream, type RpcStream } from './stream.ts';
import { pathOf } from './method.ts';
import {
  Event_EventType,
  Watch,
  WatchCreateRequest_FilterType,
  WatchResponseSchema,
} from './proto/etcd_pb.js';
import type { Event, KeyValue as WireKeyValue, WatchResponse } from './proto/etcd_pb.js';
import pTimeout from 'p-timeout';

/** Why a stream ended: `undefined` means that etcd ended it with OK. */
export type WatchEnd = CallFailure | undefined;

/** A stream of watches on one endpoint. It ends with its connection, and is never resumed. */
export interface WatchHandle extends Disposable {
  /** Requests a progress notification (etcd 3.4 and later). */
  progress(): void;
  /** Adds a watch to the stream; its id is in the `created` record. */
  add(request: WatchRequest): void;
  /** Cancels one watch; a `canceled` record follows. */
  cancel(watchId: string): void;
  /** Stops reading until `resume`. etcd soon has to wait if the stream `isSlow`. */
  pause(): void;
  resume(): void;
  /** Pings the connection: a broken one may not be noticed otherwise. */
  alive(withinMs: number): Promise<boolean>;
  close(): void;
}

export interface WatchOptions {
  /** Name of the stream, unique in the run. */
  readonly stream: string;
  readonly nowMs: () => number;
  /** Called for every response, in the order of arrival. */
  readonly onRecord: (record: WatchRecord) => void;
  /** Called once, when the stream ends for any reason except `close()`. */
  readonly onEnd: (end: WatchEnd) => void;
  /** It gets its own connection with a small window. The usual window would hold minutes of events. */
  readonly isSlow?: boolean | undefined;
  /** See `RpcHandlers`. */
  readonly mostBytes?: number | undefined;
}

/** Opens a stream with one watch. */
export function openWatch(
  caller: Caller,
  member: string,
  request: WatchRequest,
  options: WatchOptions,
): WatchHandle {
  /** Requests without an answer; etcd answers them in order. */
  const creating: WatchRequest[] = [];
  const unsent: Buffer[] = [];
  let stream: RpcStream | undefined;
  let session: Session | undefined;
  let isPaused = false;

  const send = (framed: Buffer): void => {
    if (stream === undefined) unsent.push(framed);
    else stream.send(framed);
  };
  const add = (added: WatchRequest): void => {
    creating.push(added);
    send(createFrame(added));
  };
  const close = (): void => {
    withdraw();
    stream?.cancel();
  };

  add(request);
  const withdraw = acquireAuthorized(caller, (acquired, headers, error) => {
    if (acquired === undefined) return options.onEnd({ kind: 'never-sent', message: error });
    session = acquired;
    stream = openStream(acquired, pathOf(Watch.method.watch), headers, {
      onMessage(message) {
        const receivedMs = options.nowMs();
        const response = fromBinary(WatchResponseSchema, message);
        const asked = response.created ? creating.shift() : undefined;
        // The member rejected the watch, perhaps because it has forgotten the token in a restart.
        if (response.created && response.canceled) caller.authorization?.forget();
        const at = { stream: options.stream, member, receivedMs };
        options.onRecord({ ...at, ...recordOf(response, asked) });
      },
      onEnd: options.onEnd,
      mostBytes: options.mostBytes,
    });
    if (isPaused) stream.pause();
    for (const framed of unsent.splice(0)) stream.send(framed);
  });

  return {
    add,
    progress: () => send(progressFrame),
    cancel: (watchId) => send(cancelFrame(watchId)),
    pause() {
      isPaused = true;
      stream?.pause();
    },
    resume() {
      isPaused = false;
      stream?.resume();
    },
    alive: (withinMs) => answersPing(session, withinMs),
    close,
    [Symbol.dispose]: close,
  };
}

function createFrame(request: WatchRequest): Buffer {
  const value = {
    key: bytesOf(request.key),
    rangeEnd: endOf(request.end),
    startRevision: BigInt(request.startRevision ?? 0),
    prevKv: request.prevKv ?? false,
    progressNotify: request.progressNotify ?? false,
    fragment: request.fragment ?? false,
    filters: request.filter === undefined ? [] : [filters[request.filter]],
  };
  return encoded(Watch.method.watch, { requestUnion: { case: 'createRequest', value } }).framed;
}

const filters = {
  noput: WatchCreateRequest_FilterType.NOPUT,
  nodelete: WatchCreateRequest_FilterType.NODELETE,
};

const progressFrame = encoded(Watch.method.watch, {
  requestUnion: { case: 'progressRequest', value: {} },
}).framed;

function cancelFrame(watchId: string): Buffer {
  const value = { watchId: BigInt(watchId) };
  return encoded(Watch.method.watch, { requestUnion: { case: 'cancelRequest', value } }).framed;
}

const recordOf = (
  response: WatchResponse,
  asked: WatchRequest | undefined,
): Omit<WatchRecord, 'stream' | 'member' | 'receivedMs'> => ({
  kind: kindOf(response),
  ...(asked === undefined ? {} : { request: asked }),
  watchId: String(response.watchId),
  revision: revisionOf(response),
  ...(response.compactRevision === 0n ? {} : { compactRevision: Number(response.compactRevision) }),
  ...(response.cancelReason === '' ? {} : { reason: response.cancelReason }),
  ...(response.fragment ? { fragment: true } : {}),
  events: response.events.map(eventOf),
});

/** etcd answers a rejected watch as created and canceled in one response. */
function kindOf(response: WatchResponse): WatchRecord['kind'] {
  if (response.canceled) return 'canceled';
  if (response.created) return 'created';
  return response.events.length > 0 ? 'events' : 'progress';
}

function eventOf(event: Event): WatchEvent {
  const { kv } = event;
  if (kv === undefined) throw new Error('etcd sent a watch event without a key');
  const prev = prevOf(event.prevKv);
  if (event.type === Event_EventType.PUT) return { type: 'put', kv: keyValueOf(kv), ...prev };
  return { type: 'delete', key: textOf(kv.key), modRevision: Number(kv.modRevision), ...prev };
}

const prevOf = (kv: WireKeyValue | undefined): { prev?: KeyValue } =>
  kv === undefined ? {} : { prev: keyValueOf(kv) };

function answersPing(session: Session | undefined, withinMs: number): Promise<boolean> {
  if (session === undefined || session.http2.destroyed) return Promise.resolve(false);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  session.http2.ping((error) => resolve(error === null));
  return pTimeout(promise, { milliseconds: withinMs, fallback: () => false });
}
