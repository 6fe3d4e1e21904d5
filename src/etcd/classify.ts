import { type Outcome, type Request, singleRequests } from '../record/history/operation.ts';

/**
 * How an attempt failed.
 *
 * - `never-sent`: there was no connection;
 * - `refused`: the server's HTTP/2 layer did not process it (REFUSED_STREAM, GOAWAY);
 * - `status`: a gRPC status other than OK arrived;
 * - `lost`: the connection or the answer was lost after sending;
 * - `deadline`: no answer came in time.
 */
export type CallFailure = (
  | { readonly kind: 'never-sent' | 'refused' | 'lost' | 'deadline'; readonly message: string }
  | { readonly kind: 'status'; readonly code: number; readonly message: string }
) & {
  /** drill ended the call, because an answer was larger than the caller allows. */
  readonly isTooLarge?: true;
  readonly unsent?: Unsent | undefined;
};

/**
 * Why a call was never sent, if that is known.
 *
 * - `silent`: no connection came about in time;
 * - `closed`: the other side refused or closed the connection;
 * - `login-waits`: the member accepted the connection, but needs a leader to issue a token.
 */
export type Unsent = 'silent' | 'closed' | 'login-waits';

/** Whether a member got a request that goes through its log, and could not commit it. */
export const isUncommitted = ({ kind, message }: Pick<CallFailure, 'kind' | 'message'>): boolean =>
  kind === 'deadline' || (kind === 'status' && /timed out|no leader/.test(message));

type FailedStatus = Exclude<Outcome['status'], 'ok'>;

/**
 * Whether a failed attempt may have taken effect. `failed` requires proof that it was not executed:
 * a wrong `failed` would blame etcd for a correct answer. Everything else is `unknown`.
 */
export function classify(request: Request, failure: CallFailure): FailedStatus {
  switch (failure.kind) {
    case 'never-sent':
      return 'never-sent';
    case 'refused':
      return 'failed';
    case 'lost':
    case 'deadline':
      return 'unknown';
    case 'status':
      return isRead(request) || provesNotExecuted(request, failure.code, failure.message)
        ? 'failed'
        : 'unknown';
  }
}

/** A failed read changed nothing, whatever the error. */
function isRead(request: Request): boolean {
  if (request.kind === 'range' || request.kind === 'lease-timetolive') return true;
  return request.kind === 'txn' && singleRequests(request).every(({ kind }) => kind === 'range');
}

function provesNotExecuted(request: Request, code: number, message: string): boolean {
  // etcd sends it before it proposes the request, with code 2 in most releases, else 8.
  if (message === 'etcdserver: too many requests') return true;
  switch (code) {
    case grpc.invalidArgument:
    case grpc.notFound:
    case grpc.alreadyExists:
    case grpc.permissionDenied:
    case grpc.failedPrecondition:
    case grpc.outOfRange:
    case grpc.unimplemented:
    case grpc.dataLoss:
    case grpc.unauthenticated:
      return true;
    case grpc.resourceExhausted:
      // `database space exceeded` is no proof: the write that crosses the quota is applied, and still
      // gets this error (apply/quota.go).
      return message.startsWith(tooLargeToRead);
    case grpc.unavailable:
      return unavailableBeforeProposal(request, message);
    default:
      return false;
  }
}

/** gRPC's answer to a message that it did not read. */
const tooLargeToRead = 'grpc: received message larger than max';

function unavailableBeforeProposal(request: Request, message: string): boolean {
  if (message === 'etcdserver: not capable') return true;
  if (message === 'etcdserver: rpc not supported for learner') return true;
  // For a keep-alive, this error may also end the stream while the request is being processed.
  return message === 'etcdserver: no leader' && request.kind !== 'lease-keepalive';
}

const grpc = {
  invalidArgument: 3,
  notFound: 5,
  alreadyExists: 6,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
};
