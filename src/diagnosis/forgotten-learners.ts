import type { MemberInfo, MemberStatus } from '../etcd/admin-answers.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { hasFlaw } from '../etcd/releases/releases.ts';
import { readMetrics } from '../etcd/read-metrics.ts';

interface Found {
  readonly target: EtcdTarget;
  readonly info: Pick<MemberInfo, 'id' | 'isLearner'>;
  readonly status: Pick<MemberStatus, 'version' | 'isLearner'>;
}

/**
 * Ids of listed voters whose metrics call them learners. Some releases forget that a member is a learner when its address
 * is changed. But the metric is also stale on a member that learned of its promotion from a snapshot.
 */
export async function forgottenLearners(members: readonly Found[]): Promise<string[]> {
  // The list may come from an older member, while the learner itself remembers.
  if (!members.some(({ status }) => hasFlaw(status.version, '21694'))) return [];
  const asked = members
    .filter(({ info }) => !info.isLearner)
    .map(async ({ info, status, target }) => {
      if (status.isLearner) return info.id;
      if (!hasFlaw(status.version, '21694')) return [];
      const reading = await readMetrics(target);
      return reading?.metrics['etcd_server_is_learner'] === 1 ? info.id : [];
    });
  return (await Promise.all(asked)).flat();
}
