import { setTimeout as sleep } from 'node:timers/promises';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { unlessAborted } from '../../lib/wait.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { MemberStatus } from '../../etcd/admin-answers.ts';
import { learnerRefusal } from '../../etcd/authorization.ts';
import { byCluster, nameOneCluster } from '../../etcd/by-cluster.ts';
import { type EtcdClient, type EtcdTarget, openClient } from '../../etcd/client.ts';
import { remedyFor, type Silence } from '../../etcd/explain-silence.ts';
import { needsLogin } from '../../etcd/error.ts';

/** State of a cluster right before a backup. */
export interface Acknowledged {
  readonly clusterId: string;
  /** Every acknowledged write is at this revision or below. */
  readonly revision: number;
  /** The members that answered a linearizable read; absent if the cluster has no leader. */
  readonly answered?: readonly Found[];
}

/** Short, so that a read during an election is retried. */
const readWithinMs = 2000;
/** Long enough for several elections. */
const answeredWithinMs = 10_000;
const betweenRoundsMs = 200;

/**
 * Sends a linearizable read to every endpoint, and returns the highest revision. Retries while no
 * endpoint answers, for the length of several elections. Throws a `DrillError` if none does, or if the
 * endpoints belong to different clusters.
 */
export async function acknowledged(
  clients: readonly EtcdClient[],
  signal?: AbortSignal,
  extraMs = 0,
): Promise<Required<Acknowledged>> {
  const found = await answersOf(clients, signal, answeredWithinMs + extraMs);
  const [first] = found;
  const { clusters, text } = byCluster(found);
  if (clusters > 1)
    throw new DrillError(
      `The endpoints belong to ${clusters} clusters: ${text}. ${nameOneCluster}`,
      exitCode.couldNotRun,
    );
  const revision = Math.max(...found.map((answer) => answer.revision));
  return { clusterId: first.clusterId, revision, answered: found };
}

async function answersOf(
  clients: readonly EtcdClient[],
  signal: AbortSignal | undefined,
  withinMs: number,
): Promise<readonly [Found, ...Found[]]> {
  const endsMs = performance.now() + withinMs;
  // A round that has begun is finished, because a login may take longer than the whole wait.
  for (;;) {
    const round = Promise.all(clients.map(ask));
    const answers = await (signal ? unlessAborted(round, signal) : round);
    const [first, ...others] = answers.filter((answer) => 'revision' in answer);
    if (first) return [first, ...others];
    if (performance.now() > endsMs) throw unanswered(answers.filter((answer) => 'error' in answer));
    await sleep(betweenRoundsMs);
  }
}

function unanswered(silent: readonly Silence[]): DrillError {
  const reasons = silent.map((each) => `\n  ${each.target.member}: ${messageOf(each.error)}`);
  return new DrillError(
    `No endpoint answered a linearizable read, so a backup could miss acknowledged writes:${reasons.join('')}\n${adviceFor(silent)}`,
    exitCode.couldNotRun,
  );
}

export const needsRoot =
  'Log in as a user with the role root, with `--user` or `user` in the cluster file: etcd allows no other user to take snapshots.';

/** The next step, by the endpoints' errors. */
export function adviceFor(silent: readonly Silence[]): string {
  const reasons = silent.map(({ error }) => messageOf(error)).join('\n');
  if (needsLogin(reasons)) return needsRoot;
  if (/no leader|timed out|deadline/i.test(reasons))
    return 'Start members until the cluster has a leader. If the others are lost for good, back up the one that is left with `--from-survivor`.';
  if (learnerRefusal.test(reasons))
    return 'Name a voting member that runs. If all are lost for good, back up the learner with `--from-survivor`.';
  const [remedy] = silent.flatMap((each) => remedyFor(each) ?? []);
  return remedy ?? 'Check that etcd is running there, and that these are client addresses.';
}

interface Found extends MemberStatus {
  readonly target: EtcdTarget;
  readonly endpoint: string;
}

async function ask(client: EtcdClient): Promise<Found | Silence> {
  const { target } = client;
  const outcome = await read(client);
  if (outcome.status !== 'ok') return { target, error: outcome.error.message };
  try {
    const status = await openAdmin(client).status();
    return { ...status, target, endpoint: target.member, revision: outcome.result.revision };
  } catch (error) {
    return { target, error };
  }
}

/**
 * Whether a member has applied all that was acknowledged. Its revision does not tell: users, roles and leases change
 * without one, and a member that `--force-new-cluster` left behind counts its own.
 */
export async function isCurrent(
  client: EtcdClient,
  own: MemberStatus,
  { answered }: Acknowledged,
): Promise<boolean> {
  if (answered === undefined) return true;
  // A learner answers no linearizable read.
  if (own.isLearner)
    return answered.some(
      ({ leader, raftTerm, appliedIndex = 0 }) =>
        own.leader === leader &&
        own.raftTerm === raftTerm &&
        (own.appliedIndex ?? 0) >= appliedIndex,
    );
  return (
    answered.some(
      ({ target, memberId }) => target === client.target && memberId === own.memberId,
    ) || (await read(client)).status === 'ok'
  );
}

/** The revision of a linearizable read on each member; undefined if it does not answer. */
export const readRevisions = (
  members: readonly { readonly target: EtcdTarget }[],
  key?: string,
): Promise<(number | undefined)[]> =>
  Promise.all(
    members.map(async ({ target }) => {
      await using client = openClient(target);
      const outcome = await read(client, key);
      return outcome.status === 'ok' ? outcome.result.revision : undefined;
    }),
  );

/** The header of any answer has the revision. */
const read = (client: EtcdClient, key = '\0') =>
  client.perform({ kind: 'range', key }, { deadlineMs: readWithinMs, requireLeader: true });
