import type { EtcdTarget } from '../../etcd/client.ts';
import { medianOf, readRevisions } from '../take/acknowledged.ts';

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
  const least = medianOf(before) ?? 0;
  // Somebody may have written between the first reads.
  const after = await readRevisions(answering, key);
  return answering.find((_, index) => (after[index] ?? -1) >= least)?.target;
}
