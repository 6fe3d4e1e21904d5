import type { Member } from '../cluster/member.ts';
import { addUser } from '../etcd/add-user.ts';
import { authenticate, type Credentials } from '../etcd/authorization.ts';
import { call } from '../etcd/call.ts';
import type { CallFailure } from '../etcd/classify.ts';
import { encodeRequest } from '../etcd/requests.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { newPassword } from '../lib/new-password.ts';
import { eventually } from '../lib/wait.ts';
import type { Stage } from '../run/stage.ts';

const deadlineMs = 2000;
/** A new token without an answer is a violation, so a disk that hangs for a moment must not count. */
const refusedAfterMs = 8000;
const withinMs = 10_000;
const key = 'drill/login';

/** A user with a token that it got at the beginning. */
export interface LoggedIn extends Credentials {
  readonly token: string;
}

/** Creates a user and logs in. */
export async function logIn(root: Member, user: string): Promise<LoggedIn> {
  const password = newPassword();
  const permissions = [{ type: 'readwrite', key }] as const;
  await addUser(root.client, { name: user, password, permissions });
  return { user, password, token: await requireLogin(root, { user, password }) };
}

/** The token of a user; a refusal is a violation. */
export async function requireLogin(member: Member, user: Credentials): Promise<string> {
  const { token, refused } = await tokenFor(member, user);
  if (token !== undefined) return token;
  const message = `${member.name} refused the login of ${user.user}: ${refused}`;
  throw new DrillError(message, exitCode.violated);
}

/**
 * Whether every member still accepts the first token, and a new one that one of them issues. Recorded as `login`;
 * `after` completes "after …".
 */
export async function tryLogin(
  { cluster, observe, random }: Pick<Stage, 'cluster' | 'observe' | 'random'>,
  session: LoggedIn,
  after: string,
): Promise<void> {
  const { members } = cluster;
  const issuer = random.sample(members, 1).at(0) ?? (await cluster.leader());
  const { token, refused } = await tokenFor(issuer, session);
  if (token === undefined) return observe('login', { after, refused, silentMs: 0 }, issuer);
  // At once, and before the old token, which may hang until the new one has expired.
  const refusals = await Promise.all(
    members.map((member) => refusalOf(member, token, refusedAfterMs)),
  );
  for (const [index, member] of members.entries()) {
    const fresh = refusals[index];
    const kept = (await refusalOf(member, session.token)) === undefined;
    observe('login', { after, kept, ...fresh }, member);
  }
}

type Token =
  | { readonly token: string; readonly refused?: never }
  | { readonly token?: never; readonly refused: string };

const tokenFor = ({ name, client }: Member, user: Credentials): Promise<Token> =>
  answerOf(`${name} to answer a login`, async () => {
    const end = await authenticate(client.connection, user, deadlineMs);
    if (typeof end === 'string') return { token: end };
    return refusedBy(end) ? { refused: end.message } : undefined;
  });

interface Refusal {
  readonly refused: string;
  /** For how long the member did not answer; 0 if it refused with an error. */
  readonly silentMs: number;
}

/** Why a member does not accept a token; undefined if it does. */
async function refusalOf(
  { name, client }: Member,
  token: string,
  waitMs = deadlineMs,
): Promise<Refusal | undefined> {
  const { path, framed } = encodeRequest({ kind: 'range', key });
  const metadata = ['token', token];
  const { refusal } = await answerOf<{ refusal?: Refusal }>(
    `${name} to answer a request with a token`,
    async () => {
      const end = await call(client.connection, path, framed, { deadlineMs: waitMs, metadata });
      if (end.kind === 'answer') return {};
      const refused = end.failure.message;
      // After a restore, a member does not answer requests with an old token (etcd issue 11377).
      if (end.failure.kind === 'deadline') return { refusal: { refused, silentMs: waitMs } };
      return refusedBy(end.failure) ? { refusal: { refused, silentMs: 0 } } : undefined;
    },
  );
  return refusal;
}

/** Repeats what failed for another reason than the user, such as a leader change. */
const answerOf = <T extends object>(
  subject: string,
  ask: () => Promise<T | undefined>,
): Promise<T> => eventually({ subject, withinMs, code: exitCode.inconclusive }, ask);

const refusedBy = ({ kind, message }: CallFailure): boolean =>
  kind === 'status' && /auth|permission|user name/.test(message);
