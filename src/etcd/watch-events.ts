import { fromBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { acquireAuthorized } from './authorized-call.ts';
import type { EtcdClient } from './client.ts';
import { fieldsOf } from './fields.ts';
import { fieldReader } from './frames.ts';
import { spanAt, spanOf } from '../lib/span.ts';
import { sentKeyValue, type StoredKeyValue } from './key-value.ts';
import { pathOf } from './method.ts';
import {
  Event_EventType,
  EventSchema,
  Watch,
  type WatchRequestSchema,
  type WatchResponse,
  WatchResponseSchema,
} from './proto/etcd_pb.js';
import { encoded } from './requests.ts';
import { openStream, type RpcHandlers, type RpcStream } from './stream.ts';

type Request = NonNullable<MessageInitShape<typeof WatchRequestSchema>['requestUnion']>;

/** An event of a watch, with keys and values as bytes. */
export interface SentEvent {
  readonly isPut: boolean;
  /** Of a deletion, only key and revision. */
  readonly kv: StoredKeyValue;
  readonly prev?: StoredKeyValue | undefined;
}

/** The code of gRPC with which etcd refuses to send an answer above 2 GB. */
export const resourceExhausted = 8;

interface Handlers extends Pick<RpcHandlers, 'onEnd'> {
  /** `message` is the event as etcd sent it. */
  onEvent(event: SentEvent, message: Buffer): void;
  /** Called after the events of an answer. */
  onAnswer(answer: Omit<WatchResponse, 'events'>, hadEvents: boolean): void;
}

/** Unlike `client.watch`, it holds only one event at a time: an answer has those of up to 1000 revisions. */
export function watchEvents(client: EtcdClient, first: Request, handlers: Handlers) {
  let stream: RpcStream | undefined;
  const send = (requestUnion: Request): void =>
    stream?.send(encoded(Watch.method.watch, { requestUnion }).framed);
  const withdraw = acquireAuthorized(client, (session, headers, message) => {
    if (session === undefined) return handlers.onEnd({ kind: 'never-sent', message });
    stream = openStream(session, pathOf(Watch.method.watch), headers, {
      onChunk: answerReader(handlers),
      onEnd: (failure) => handlers.onEnd(failure),
    });
    send(first);
  });
  const close = (): void => {
    withdraw();
    stream?.cancel();
  };
  return { send, close };
}

function answerReader(handlers: Handlers): (chunk: Buffer) => void {
  let rest: Buffer[] = [];
  let hadEvents = false;
  return fieldReader(
    ({ number, begin, from, to }, bytes) => {
      const isEvent = number === WatchResponseSchema.field.events.number;
      hadEvents ||= isEvent;
      if (!isEvent) return void rest.push(bytes.subarray(begin, to));
      const message = bytes.subarray(from, to);
      handlers.onEvent(eventIn(message), message);
    },
    () => {
      handlers.onAnswer(fromBinary(WatchResponseSchema, Buffer.concat(rest)), hadEvents);
      rest = [];
      hadEvents = false;
    },
  );
}

/** Decodes etcd's `mvccpb.Event`. Keys and values are views of it. */
export function eventIn(message: Buffer): SentEvent {
  const { field } = EventSchema;
  const whole = spanOf(message);
  let isPut = true;
  let kv: StoredKeyValue | undefined;
  let prev: StoredKeyValue | undefined;
  for (const { number, from, to } of fieldsOf(message)) {
    if (number === field.type.number) isPut = message[from] === Event_EventType.PUT;
    else if (number === field.kv.number) kv = sentKeyValue(spanAt(whole, from, to));
    else if (number === field.prevKv.number) prev = sentKeyValue(spanAt(whole, from, to));
  }
  if (kv === undefined) throw new Error('etcd sent a watch event without a key');
  return { isPut, kv, prev };
}
