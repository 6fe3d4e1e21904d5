import { fromBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { acquireAuthorized } from './authorized-call.ts';
import type { EtcdClient } from './client.ts';
import { pathOf } from './method.ts';
import {
  type Event,
  EventSchema,
  Watch,
  type WatchRequestSchema,
  type WatchResponse,
  WatchResponseSchema,
} from './proto/etcd_pb.js';
import { encoded } from './requests.ts';
import { openStream, type RpcHandlers, type RpcStream } from './stream.ts';

type Request = NonNullable<MessageInitShape<typeof WatchRequestSchema>['requestUnion']>;

interface Handlers extends Omit<RpcHandlers, 'onMessage'> {
  onEvent(event: Event): void;
  /** Called after the events of an answer. */
  onAnswer(answer: Omit<WatchResponse, 'events'>, hadEvents: boolean): void;
}

/** Unlike `client.watch`, it keeps keys as bytes, and never holds all events of an answer: decoded, they need 20 times its size. */
export function watchEvents(client: EtcdClient, first: Request, handlers: Handlers) {
  let stream: RpcStream | undefined;
  const send = (requestUnion: Request): void =>
    stream?.send(encoded(Watch.method.watch, { requestUnion }).framed);
  const onMessage = (message: Buffer): void => {
    const rest: Buffer[] = [];
    let hadEvents = false;
    for (const reader = new BinaryReader(message); reader.pos < reader.len;) {
      const begin = reader.pos;
      const [field, type] = reader.tag();
      if (field !== WatchResponseSchema.field.events.number) {
        reader.skip(type);
        rest.push(message.subarray(begin, reader.pos));
        continue;
      }
      hadEvents = true;
      handlers.onEvent(fromBinary(EventSchema, reader.bytes()));
    }
    handlers.onAnswer(fromBinary(WatchResponseSchema, Buffer.concat(rest)), hadEvents);
  };
  const withdraw = acquireAuthorized(client, (session, headers, message) => {
    if (session === undefined) return handlers.onEnd({ kind: 'never-sent', message });
    stream = openStream(session, pathOf(Watch.method.watch), headers, { ...handlers, onMessage });
    send(first);
  });
  const close = (): void => {
    withdraw();
    stream?.cancel();
  };
  return { send, close };
}
