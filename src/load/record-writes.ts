import type { Interceptor } from '@grpc/grpc-js';
import type {
  ILeaseGrantRequest,
  ILeaseGrantResponse,
  ILeaseRevokeRequest,
  ITxnRequest,
  ITxnResponse,
} from 'etcd3';
import { classify } from '../etcd/classify.ts';
import type { Outcome, Request, Result } from '../record/history/operation.ts';
import { newProcess, type RecordedClientOptions } from './recorded-client.ts';

/**
 * Records the calls of a stock client that take, use or release a lock. Reads, watches and keep-alives are not
 * recorded: a history needs only every write.
 */
export async function recordWrites(
  member: string,
  { nowMs, sink, gate }: RecordedClientOptions,
): Promise<Interceptor> {
  const { InterceptingCall } = await import('@grpc/grpc-js'); // a part of `etcd3`
  const record = (request: Request, outcome: Outcome, invokedMs: number): void => {
    // The client repeats requests that failed, and a history needs a new value for each write.
    if (outcome.status === 'failed' || outcome.status === 'never-sent') return;
    const client = newProcess();
    sink.operation({ client, member, invokedMs, returnedMs: nowMs(), request, outcome });
  };
  return (options, nextCall) => {
    let request: Request | undefined;
    let invokedMs = 0;
    let answer: unknown;
    let ended = false;
    return new InterceptingCall(nextCall(options), {
      start(metadata, _, next) {
        next(metadata, {
          onReceiveMessage(message, pass) {
            answer = message;
            pass(message);
          },
          onReceiveStatus(status, pass) {
            ended = true;
            if (request !== undefined)
              record(request, outcomeOf(request, answer, status), invokedMs);
            pass(status);
          },
        });
      },
      async sendMessage(message, next) {
        await gate?.passed();
        if (ended) return;
        request = requestOf(options.method_definition.path, message);
        invokedMs = nowMs();
        next(message);
      },
    });
  };
}

function outcomeOf(
  request: Request,
  answer: unknown,
  { code, details: message }: { readonly code: number; readonly details: string },
): Outcome {
  if (code === 0) return { status: 'ok', result: resultOf(request, answer) };
  const failure = neverSent.test(message)
    ? ({ kind: 'never-sent', message } as const)
    : ({ kind: 'status', code, message } as const);
  return {
    status: classify(request, failure),
    error: { code, message: message.replace(timings, '') },
  };
}

/** What grpc-js adds to a timeout. With it, no two errors would be alike. */
const timings = /(?<=^Deadline exceeded) after .*/;

/** How grpc-js says that a call ended before it had a connection. */
const neverSent = /^No connection established|^Channel closed before|waiting for name resolution/;

/** The messages of `etcd3` are not typed by method. */
function requestOf(path: string, message: unknown): Request | undefined {
  switch (path) {
    case '/etcdserverpb.Lease/LeaseGrant':
      return { kind: 'lease-grant', ttlSeconds: Number((message as ILeaseGrantRequest).TTL) };
    case '/etcdserverpb.Lease/LeaseRevoke':
      return { kind: 'lease-revoke', lease: String((message as ILeaseRevokeRequest).ID) };
    case '/etcdserverpb.KV/Txn':
      return transactionOf(message as ITxnRequest);
    default:
      return undefined;
  }
}

/** Puts on the condition that a key does not exist, or has a lease. */
const transactionOf = ({ compare = [], success = [] }: ITxnRequest): Request => ({
  kind: 'txn',
  compare: compare.map(({ key, lease }) =>
    lease === undefined
      ? { key: String(key), target: 'create', is: '=', value: 0 }
      : { key: String(key), target: 'lease', is: '=', value: String(lease) },
  ),
  success: success.map((op) => {
    const { key, value, lease } = 'request_put' in op ? op.request_put : {};
    const attached = lease === undefined ? {} : { lease: String(lease) };
    return { kind: 'put', key: String(key), value: String(value), ...attached };
  }),
  failure: [],
});

function resultOf({ kind }: Request, answer: unknown): Result {
  const { header, ...rest } = answer as ILeaseGrantResponse | ITxnResponse;
  const revision = Number(header.revision);
  if ('succeeded' in rest) {
    const { succeeded, responses } = rest;
    const results = succeeded ? responses.map(() => ({ kind: 'put', revision }) as const) : [];
    return { kind: 'txn', revision, succeeded, results };
  }
  if (kind !== 'lease-grant') return { kind: 'lease-revoke', revision };
  return { kind, revision, lease: rest.ID, ttlSeconds: Number(rest.TTL) };
}
