import type { Authorization } from './authorization.ts';
import { tokenExpired } from './authorization.ts';
import { call, type CallEnd, type CallOptions } from './call.ts';
import type { Connection, Session } from './connection.ts';

/** A connection, with the user's token if the cluster has authentication. */
export interface Caller {
  readonly connection: Connection;
  readonly authorization?: Authorization;
}

/**
 * Sends an authenticated call. It is repeated only if its token had expired, because then it was not
 * executed. Without a token it is never sent.
 */
export async function authorizedCall(
  { connection, authorization }: Caller,
  path: string,
  framed: Buffer,
  options: CallOptions,
): Promise<CallEnd> {
  if (authorization === undefined) return call(connection, path, framed, options);
  const { loginWithinMs } = authorization;
  let endsMs = performance.now() + options.deadlineMs;
  const leftMs = (): number => Math.max(1, endsMs - performance.now());
  const attempt = async (): Promise<CallEnd> => {
    const authorized = await authorization.headers(loginWithinMs ?? leftMs());
    if (loginWithinMs !== undefined) endsMs = performance.now() + options.deadlineMs;
    if (authorized.kind === 'refused')
      return { kind: 'failure', failure: { ...authorized, kind: 'never-sent' } };
    const metadata = [...(options.metadata ?? []), ...authorized.headers];
    return call(connection, path, framed, { ...options, deadlineMs: leftMs(), metadata });
  };
  const end = await attempt();
  // After a restore, a member does not answer requests with an old token (etcd issue 11377).
  if (end.kind === 'failure' && end.failure.kind === 'deadline') authorization.doubt();
  if (end.kind === 'answer' || !tokenExpired(end.failure)) return end;
  authorization.forget();
  return attempt();
}

const authorizedWithinMs = 10_000;

/**
 * Passes a session and its authentication headers to `ready`, or the reason why there is none. The
 * returned function cancels the request. Without authentication `ready` may be called immediately.
 */
export function acquireAuthorized(
  { connection, authorization }: Caller,
  ready: (session: Session | undefined, headers: readonly string[], error: string) => void,
): () => void {
  if (authorization === undefined)
    return connection.acquire((session, error) => ready(session, [], error));
  let withdraw = (): void => void (withdrawn = true);
  let withdrawn = false;
  const begin = async (): Promise<void> => {
    const authorized = await authorization.headers(authorizedWithinMs);
    if (withdrawn) return;
    if (authorized.kind === 'refused') return ready(undefined, [], authorized.message);
    const { headers } = authorized;
    withdraw = connection.acquire((session, error) => ready(session, headers, error));
  };
  void begin();
  return () => withdraw();
}
