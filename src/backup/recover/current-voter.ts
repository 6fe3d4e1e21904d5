import { toHex } from '../../etcd/admin-answers.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import { answersWithinMs } from '../../etcd/locate-member.ts';
import { KV } from '../../etcd/proto/etcd_pb.js';
import { rpc } from '../../etcd/rpc.ts';
import { readRevisions } from '../take/acknowledged.ts';
import { upperMedian } from '../../lib/upper-median.ts';

/**
 * The first of these members of one cluster that answers a linearizable read of `key` with a revision that half of them
 * have. One that is isolated does not answer, and one that has lost data answers with an older revision.
 */
export async function currentVoter(
  members: readonly { readonly target: EtcdTarget }[],
  key: string,
): Promise<EtcdTarget | undefined> {
  const before = await readRevisions(members, key);
  const answering = members.filter((_, index) => before[index] !== undefined);
  const least = upperMedian(before) ?? 0;
  // Somebody may have written between the first reads.
  const after = await readRevisions(answering, key);
  return answering.find((_, index) => (after[index] ?? -1) >= least)?.target;
}

/** From a read of `key`, because some releases tell their status only to root. Undefined without an answer. */
export async function clusterIdOf(target: EtcdTarget, key: string): Promise<string | undefined> {
  await using client = openClient(target);
  const request = { key: Buffer.from(key), countOnly: true, serializable: true };
  const answer = await rpc(client, KV.method.range, request, answersWithinMs).catch(
    () => undefined,
  );
  return answer && toHex(answer.header?.clusterId);
}
