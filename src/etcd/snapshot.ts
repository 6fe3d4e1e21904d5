import { fromBinary } from '@bufbuild/protobuf';
import { tokenExpired } from './authorization.ts';
import { acquireAuthorized } from './authorized-call.ts';
import type { EtcdClient } from './client.ts';
import type { CallFailure } from './classify.ts';
import { EtcdError } from './error.ts';
import { Maintenance, SnapshotResponseSchema } from './proto/etcd_pb.js';
import { encoded } from './requests.ts';
import { openStream, type RpcStream } from './stream.ts';

/** etcd sends parts of 32 KiB. They are joined, because each write costs more than a copy. */
const joinedBytes = 1 << 20;
/** The stream is paused while this much is not consumed. */
const heldBytes = 4 * joinedBytes;

/**
 * Streams a member's snapshot: the database file followed by its SHA-256. Throws `EtcdError`, also if
 * nothing arrives for `idleMs`.
 */
export async function* snapshot(
  client: EtcdClient,
  { idleMs }: { readonly idleMs: number },
): AsyncGenerator<Uint8Array, void> {
  let failure = yield* streamOnce(client, idleMs);
  // The member checks the token before it sends anything.
  if (client.authorization !== undefined && failure !== undefined && tokenExpired(failure)) {
    client.authorization.forget();
    failure = yield* streamOnce(client, idleMs);
  }
  if (failure !== undefined) throw new EtcdError('Snapshot', client.target.member, failure);
}

async function* streamOnce(
  client: EtcdClient,
  idleMs: number,
): AsyncGenerator<Uint8Array, CallFailure | undefined> {
  const { path, framed } = encoded(Maintenance.method.snapshot, {});
  const chunks: Uint8Array[] = [];
  let held = 0;
  let end: { readonly failure: CallFailure | undefined } | undefined;
  let news = Promise.withResolvers<void>();
  let stream: RpcStream | undefined;
  let silence: NodeJS.Timeout | undefined;
  const finish = (failure: CallFailure | undefined): void => {
    end ??= { failure };
    news.resolve();
  };
  const withdraw = acquireAuthorized(client, (session, headers, error) => {
    if (session === undefined) return finish({ kind: 'never-sent', message: error });
    stream = openStream(session, path, headers, {
      onMessage(message) {
        const { blob } = fromBinary(SnapshotResponseSchema, message);
        chunks.push(blob);
        held += blob.byteLength;
        if (held > heldBytes) stream?.pause();
        if (held >= joinedBytes) news.resolve();
        silence?.refresh();
      },
      onEnd: finish,
    });
    stream.end(framed);
  });
  const idle = (): void => {
    finish({ kind: 'deadline', message: `nothing of the snapshot arrived for ${idleMs} ms` });
  };
  try {
    while (true) {
      silence = setTimeout(idle, idleMs);
      await news.promise;
      clearTimeout(silence);
      silence = undefined;
      news = Promise.withResolvers<void>();
      const ended = end;
      held = 0;
      stream?.resume();
      if (chunks.length > 0) yield Buffer.concat(chunks.splice(0));
      if (ended !== undefined) return ended.failure;
    }
  } finally {
    withdraw();
    stream?.cancel();
  }
}
