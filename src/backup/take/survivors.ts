import { openAdmin } from '../../etcd/admin.ts';
import { byCluster } from '../../etcd/by-cluster.ts';
import { type EtcdClient, openClient } from '../../etcd/client.ts';
import { explainSilence } from '../../etcd/explain-silence.ts';
import { type StatusAnswer, askStatus, isAnswer, locate } from '../../etcd/locate-member.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';

/** A member to ask for a snapshot. */
export interface Source {
  readonly client: EtcdClient;
  /** Of a survivor that has told how new its data is. */
  readonly memberId?: string;
}

/**
 * The named members of a cluster without a leader, and others that still answer. The one that has lost the least comes
 * first: users, roles and leases change only the applied index. Clients of members that were not named are added to `opened`.
 */
export async function survivors(
  named: readonly EtcdClient[],
  opened: AsyncDisposableStack,
  onUnknown: (reason: string) => void,
): Promise<Source[]> {
  const asked = await Promise.all(
    named.map(async (client) => ({ client, answer: await askStatus(client.target) })),
  );
  const answers = asked.map(({ answer }) => answer).filter(isAnswer);
  refuseSeveral(answers);
  refuseLeader(answers);
  // Only a member with a leader looks at the password.
  const refused = asked.flatMap(({ answer }) =>
    !isAnswer(answer) && messageOf(answer.error).includes('authentication failed') ? answer : [],
  );
  if (refused.length > 0) throw explainSilence(refused);
  if (named.some(({ target }) => target.credentials)) throw new DrillError(noPassword);
  const others = await otherMembers(answers).catch((error: unknown) => {
    onUnknown(`cannot tell whether another member has newer data: ${messageOf(error)}`);
    return [];
  });
  refuseLeader(others);
  return [
    // Why one is silent is told when the backup is taken.
    ...asked.map(({ client, answer }) => ({
      client,
      ...(isAnswer(answer) ? answer.status : { revision: 0, appliedIndex: 0 }),
    })),
    ...others.map(({ target, status }) => ({ client: opened.use(openClient(target)), ...status })),
  ].toSorted((a, b) => b.revision - a.revision || (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0));
}

/** A replaced host may have started a new, empty cluster, which has a leader. */
function refuseSeveral(answers: readonly StatusAnswer[]): void {
  const { clusters, text } = byCluster(
    answers.map(({ target, status: { clusterId, revision } }) => ({
      endpoint: `${target.address} at revision ${revision}`,
      clusterId,
    })),
  );
  if (clusters > 1)
    throw new DrillError(
      `The endpoints belong to ${clusters} clusters: ${text}. Name only members of the one that has your data.`,
    );
}

/** A learner starts no election, so it goes on naming a leader that is gone. */
function refuseLeader(answers: readonly StatusAnswer[]): void {
  const led = answers.find(({ status }) => status.leader !== undefined && !status.isLearner);
  if (led)
    throw new DrillError(
      `${led.target.address} has a leader, so nothing needs to be missing: take the backup there, without \`--from-survivor\`.`,
    );
}

/** Tokens need a leader. */
export const noPassword =
  'Without a quorum etcd accepts no password. Give no user (`--user`, ETCDCTL_USER or the cluster file), but the certificate of one such as root with `--cert` and `--key`. Or use `drill rescue`, which reads the files of the members.';

/** Members that answer at the addresses in the member list. */
async function otherMembers(answers: readonly StatusAnswer[]): Promise<StatusAnswer[]> {
  const first = answers.find(({ status }) => !status.isLearner) ?? answers[0];
  if (first === undefined) return [];
  await using client = openClient(first.target);
  const listed = await openAdmin(client).memberList({ linearizable: false });
  const known = answers.map(({ status }) => status.memberId);
  const found = await Promise.all(
    listed
      .filter(({ id }) => !known.includes(id))
      .map(async (info) => ({ info, answer: await locate(info, first, listed) })),
  );
  return found.flatMap(({ info, answer }) =>
    answer && isAnswer(answer)
      ? { ...answer, target: { ...answer.target, member: info.name } }
      : [],
  );
}
