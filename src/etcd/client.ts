import type { Outcome, Request, WatchRequest } from '../record/history/operation.ts';
import { type Authorization, type Credentials, openAuthorization } from './authorization.ts';
import { authorizedCall } from './authorized-call.ts';
import type { CallEnd } from './call.ts';
import { classify } from './classify.ts';
import { openConnection, type Connection, smallWindowBytes, type Tls } from './connection.ts';
import type { HttpAnswer } from './get-http.ts';
import { encodeRequest } from './requests.ts';
import { decodeResult } from './results.ts';
import { openWatch, type WatchHandle, type WatchOptions } from './watch.ts';

export interface EtcdTarget {
  /** The member's name in histories and messages. */
  readonly member: string;
  /** `host:port`. */
  readonly address: string;
  /** Set if the endpoint uses TLS. */
  readonly tls?: Tls;
  /** Absent without authentication, or if the certificate's common name is the user. */
  readonly credentials?: Credentials;
  /** The flags with which a command of drill found it, without the user: commands in messages repeat them. */
  readonly flags?: readonly string[];
  /** Set if its client port serves no metrics, and there is another way to them. */
  readonly askMetrics?: (() => Promise<HttpAnswer>) | undefined;
  /** If only pods reach it: the words before and after a command of `etcdctl` that is recommended. */
  readonly inPod?: { readonly exec: readonly string[]; readonly login: readonly string[] };
}

/** How a client proves who it is. */
export type Access = Pick<EtcdTarget, 'tls' | 'credentials'>;

export interface CallOptions {
  /** Includes connecting. */
  readonly deadlineMs: number;
  /** A member without a leader refuses at once, instead of after 7 s. */
  readonly requireLeader?: boolean;
}

/**
 * Sends each call exactly once to one endpoint: no retries, failover or reconnect delay. The first call
 * connects.
 */
export interface EtcdClient extends AsyncDisposable {
  readonly target: EtcdTarget;
  readonly connection: Connection;
  readonly authorization?: Authorization;
  /** Never rejects: errors are in the outcome. */
  perform(request: Request, options: CallOptions): Promise<Outcome>;
  watch(request: WatchRequest, options: WatchOptions): WatchHandle;
}

export function openClient(target: EtcdTarget): EtcdClient {
  const connection = openConnection(target.address, target.tls);
  const { credentials } = target;
  const caller = {
    connection,
    ...(credentials && { authorization: openAuthorization(connection, credentials) }),
  };
  return {
    target,
    ...caller,
    async perform(request, options) {
      const { path, framed } = encodeRequest(request);
      const metadata = metadataOf(options);
      const { deadlineMs } = options;
      return outcomeOf(
        request,
        await authorizedCall(caller, path, framed, { deadlineMs, metadata }),
      );
    },
    watch(request, options) {
      if (!options.isSlow) return openWatch(caller, target.member, request, options);
      const own = openConnection(target.address, target.tls, smallWindowBytes);
      const handle = openWatch({ ...caller, connection: own }, target.member, request, options);
      const close = (): void => {
        handle.close();
        own.close();
      };
      return { ...handle, close, [Symbol.dispose]: close };
    },
    [Symbol.asyncDispose]: async () => connection.close(),
  };
}

const metadataOf = (options: CallOptions): readonly string[] =>
  options.requireLeader === true ? ['hasleader', 'true'] : [];

function outcomeOf(request: Request, end: CallEnd): Outcome {
  if (end.kind === 'answer') return { status: 'ok', result: decodeResult(request, end.message) };
  const { failure } = end;
  const code = failure.kind === 'status' ? failure.code : -1;
  return { status: classify(request, failure), error: { code, message: failure.message } };
}
