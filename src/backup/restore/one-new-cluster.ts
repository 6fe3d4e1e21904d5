import type { VerifiedBackup } from '../take/verify-backup.ts';
import { DrillError, exitCode, ifForUser, messageOf } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { MemberInfo, MemberStatus } from '../../etcd/admin-answers.ts';
import { byCluster } from '../../etcd/by-cluster.ts';
import type { EtcdClient, EtcdTarget } from '../../etcd/client.ts';
import { nameVoter } from '../../etcd/explain-silence.ts';
import { isProxy } from '../../etcd/is-proxy.ts';
import { findSplit } from '../../etcd/split-cluster.ts';
import { findStale } from '../../etcd/stale-entries.ts';
import { notComparable } from './not-comparable.ts';
import { restoredRevision } from './restored-revision.ts';

type Asked = MemberStatus & { readonly target: EtcdTarget; readonly endpoint: string };

/** A member without a leader answers a read after 7 s. */
const answeredWithinMs = 10_000;
const restoreAsOne = 'Stop them all, and restore them with the commands of one plan.';

/**
 * Checks that all endpoints belong to one restored cluster of one release, know a leader and answer linearizable reads.
 * Returns the clients of voters, the number of voters, those that no endpoint leads to, and the learners.
 * Throws a `DrillError`: exit code 1 for another cluster, 2 if an endpoint does not answer or runs another release.
 */
export async function requireOneNewCluster(
  clients: readonly [EtcdClient, ...EtcdClient[]],
  { summary, manifest }: VerifiedBackup,
): Promise<{
  readonly voters: readonly [EtcdClient, ...EtcdClient[]];
  readonly members: number;
  readonly notAsked: readonly MemberInfo[];
  readonly learners: readonly MemberInfo[];
  readonly hasOldIds?: true;
}> {
  const asked = await askEach(clients);
  const old = asked.filter(
    ({ memberId, clusterId }) =>
      summary.members.some(({ id }) => id === memberId) || clusterId === manifest?.clusterId,
  );
  const { clusters, text } = byCluster(asked);
  // Old ids in only one of the clusters: that may be the old cluster, which must not be stopped.
  if (clusters > 1 && byCluster(old).clusters !== 1)
    throw new DrillError(
      `The endpoints belong to ${clusters} clusters: ${text}. They were restored with different tokens or members. ${restoreAsOne}`,
      exitCode.violated,
    );
  const split = await findSplit(asked);
  if (split) throw new DrillError(`${split} ${restoreAsOne}`, exitCode.violated);
  const ofBackup = restoredRevision(summary, 0);
  // Only a restore gives a member the revisions of the backup with a shorter log.
  const unrestored = old.find(
    ({ revision, raftIndex }) =>
      clusters > 1 || revision < ofBackup || raftIndex >= summary.consistentIndex,
  );
  if (unrestored) throw new DrillError(explainOldIds(unrestored, ofBackup), exitCode.violated);
  const releases = new Set(asked.map(({ version }) => version));
  if (releases.size > 1)
    throw new DrillError(
      `The members run different releases of etcd (${listed([...releases])}), which hash the same data differently. Verify again once all run the same one.`,
      exitCode.inconclusive,
    );
  const [client, ...others] = clients.filter((_, index) => !asked[index]?.isLearner);
  if (client === undefined)
    throw new DrillError(
      `Cannot compare ${clients[0].target.member} with the backup. ${nameVoter}`,
      exitCode.inconclusive,
    );
  const all = await openAdmin(client)
    .memberList()
    .catch((error: unknown) => {
      throw notComparable(client, error);
    });
  const members = all.filter(({ isLearner }) => !isLearner);
  const notAsked = members.filter(({ id }) => !asked.some(({ memberId }) => memberId === id));
  const stale = findStale(
    notAsked,
    members.filter((each) => !notAsked.includes(each)),
  );
  if (stale) throw new DrillError(stale.message, exitCode.violated);
  return {
    voters: [client, ...others],
    members: members.length,
    notAsked,
    ...(old.length > 0 && { hasOldIds: true }),
    learners: all.filter(({ isLearner }) => isLearner),
  };
}

/** The error names every endpoint that cannot be compared. */
async function askEach(clients: readonly EtcdClient[]): Promise<Asked[]> {
  const answers = await Promise.all(
    clients.map(async (client) => {
      const { target } = client;
      const part = await partOf(client).catch(ifForUser);
      return part instanceof DrillError ? part : { ...part, target, endpoint: target.member };
    }),
  );
  const errors = answers.filter((each) => each instanceof DrillError);
  if (errors.length > 0)
    throw new DrillError(errors.map(messageOf).join('\n  '), exitCode.inconclusive, errors[0]);
  return answers.filter((each) => 'endpoint' in each);
}

async function partOf(client: EtcdClient): Promise<MemberStatus> {
  let status: MemberStatus;
  try {
    status = await openAdmin(client).status();
  } catch (error) {
    throw notComparable(client, error);
  }
  // A learner answers no linearizable read.
  if (status.isLearner) return status;
  if (await isProxy(client))
    throw new DrillError(
      `${client.target.member} is an \`etcd grpc-proxy\`, which does not tell which member answers. Name every voter in \`--endpoints\` instead.`,
      exitCode.inconclusive,
    );
  if (status.leader === undefined) throw notComparable(client, 'it knows no leader');
  const read = await client.perform(
    { kind: 'range', key: '\0' },
    { deadlineMs: answeredWithinMs, requireLeader: true },
  );
  if (read.status !== 'ok') throw notComparable(client, read.error.message);
  // The revision in a status may lag.
  return { ...status, revision: read.result.revision };
}

/** Ids follow from peer addresses and the token, so every member with the old flags has them, whatever its data. */
function explainOldIds({ endpoint, memberId, revision }: Asked, ofBackup: number): string {
  const restore =
    'stop all members, move their data directories away, and run `drill restore` into the directories that etcd uses, with `--wal-dir` if it starts with that flag';
  return revision < ofBackup
    ? `${endpoint} does not have the data of the backup: it is at revision ${revision}, and the backup at ${ofBackup}. It was started with the old flags, on an empty data directory or on older data. To restore the backup, ${restore}.`
    : `${endpoint} (member ${memberId}) has an id from before the restore: it belongs to the old cluster, or was started or restored with the old token. Name endpoints of the new cluster. If this is meant to be the restored one, ${restore}.`;
}
