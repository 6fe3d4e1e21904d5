import { randomInt } from 'node:crypto';
import { fromBinary } from '@bufbuild/protobuf';
import { call } from './call.ts';
import { type CallFailure, isUncommitted, type Unsent } from './classify.ts';
import { type Connection, openConnection, type Tls } from './connection.ts';
import { Auth, AuthenticateResponseSchema } from './proto/etcd_pb.js';
import { encoded } from './requests.ts';

/** For clusters with authentication. */
export interface Credentials {
  readonly user: string;
  /** A function, so that printing the object does not reveal it. */
  readonly password: () => string;
  /** How long a login may take before the deadline of a call begins. Without it, the login counts against that deadline. */
  readonly loginWithinMs?: number;
  /** Where to log in if the member is a learner: it accepts the tokens of voters, but issues none. */
  readonly voters?: readonly { readonly address: string; readonly tls?: Tls }[];
}

/** The headers of an authenticated call (names and values in turn), or why there are none. */
export type Authorized =
  | { readonly kind: 'headers'; readonly headers: readonly string[] }
  | { readonly kind: 'refused'; readonly message: string; readonly unsent?: Unsent | undefined };

/** One user's token for one connection, requested when it is first needed. */
export interface Authorization extends Pick<Credentials, 'loginWithinMs'> {
  headers(deadlineMs: number): Promise<Authorized>;
  /** The next call requests a new token. */
  forget(): void;
  /** The same, but without a new token the old one stays: a member without a quorum issues none. */
  doubt(): void;
}

export function openAuthorization(connection: Connection, credentials: Credentials): Authorization {
  let asked: Promise<Authorized> | undefined;
  let last: Authorized | undefined;
  let renewsAtMs = Infinity;
  return {
    ...(credentials.loginWithinMs && { loginWithinMs: credentials.loginWithinMs }),
    async headers(deadlineMs) {
      if (Date.now() >= renewsAtMs) void renewEarly();
      asked ??= last === undefined ? authorize(deadlineMs) : renew(last, deadlineMs);
      const authorized = await asked;
      if (authorized.kind === 'refused') asked = undefined;
      else last = authorized;
      return authorized;
    },
    forget: () => (asked = last = undefined),
    doubt: () => (asked = undefined),
  };

  /** Leaves half of the time for the call itself. */
  async function renew(old: Authorized, deadlineMs: number): Promise<Authorized> {
    const authorized = await authorize(deadlineMs / 2);
    return authorized.kind === 'refused' ? old : authorized;
  }

  /** Calls go on with the old token meanwhile. If this fails, the first one that is refused logs in and says why. */
  async function renewEarly(): Promise<void> {
    renewsAtMs = Infinity;
    const authorized = await authorize(renewsWithinMs).catch(() => undefined);
    if (authorized?.kind === 'headers') asked = Promise.resolve((last = authorized));
  }

  async function authorize(deadlineMs: number): Promise<Authorized> {
    const end = await logIn(connection, credentials, deadlineMs);
    if (typeof end === 'string') {
      renewsAtMs = renewalOf(end);
      return { kind: 'headers', headers: ['token', end] };
    }
    if (end.message === notEnabled) return { kind: 'headers', headers: [] };
    const message = `could not authenticate as ${credentials.user}: ${end.message}`;
    return { kind: 'refused', message, unsent: isUncommitted(end) ? 'login-waits' : end.unsent };
  }
}

const renewsWithinMs = 10_000;

/**
 * When to replace a token. A JWT expires however much it is used, and if all clients log in only then, their pause looks like
 * one of the cluster. One that seems to be over is from a member with another time.
 */
function renewalOf(token: string): number {
  const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
  const lifeMs = 1000 * Number(/"exp":(\d+)/.exec(claims)?.[1]) - Date.now();
  return lifeMs > 1000 ? Date.now() + (lifeMs * randomInt(30, 80)) / 100 : Infinity;
}

export const learnerRefusal = /not supported for learner/;

/** A token from the member or, for a learner, from the first voter that issues one. */
async function logIn(
  connection: Connection,
  credentials: Credentials,
  deadlineMs: number,
): Promise<string | CallFailure> {
  const endsMs = performance.now() + deadlineMs;
  let end = await authenticate(connection, credentials, deadlineMs);
  if (typeof end === 'string' || !learnerRefusal.test(end.message)) return end;
  for (const { address, tls } of credentials.voters ?? []) {
    const voter = openConnection(address, tls);
    const leftMs = Math.max(1, endsMs - performance.now());
    end = await authenticate(voter, credentials, leftMs).finally(() => voter.close());
    if (typeof end === 'string' || end.message === notEnabled) break;
  }
  return end;
}

/** A new token for a user, or why there is none. */
export async function authenticate(
  connection: Connection,
  { user, password }: Credentials,
  deadlineMs: number,
): Promise<string | CallFailure> {
  const { path, framed } = encoded(Auth.method.authenticate, { name: user, password: password() });
  const end = await call(connection, path, framed, { deadlineMs });
  if (end.kind === 'failure') return end.failure;
  return fromBinary(AuthenticateResponseSchema, end.message).token;
}

/** Whether a call was refused because its token is invalid, as after a restart of the member. */
export const tokenExpired = (failure: CallFailure): boolean =>
  failure.kind === 'status' && expiries.has(failure.message);

/** Without authentication, credentials are not needed and do no harm. */
const notEnabled = 'etcdserver: authentication is not enabled';
const expiries = new Set([
  // Authentication was enabled after the client connected.
  'etcdserver: user name is empty',
  'auth: user name is empty',
  'etcdserver: invalid auth token',
  'auth: invalid auth token',
  'etcdserver: revision of auth store is old',
]);
