import { openAdmin } from '../etcd/admin.ts';
import type { EtcdClient } from '../etcd/client.ts';
import { messageOf } from '../lib/errors.ts';

/**
 * Whether a member has a leader and a quorum, and no alarm is active. Like `etcdctl endpoint health`, this does not need
 * `/health`, which may be on another port. A member that does not answer is unhealthy.
 */
export async function readHealth(
  client: EtcdClient,
): Promise<{ healthy: boolean; reason?: string }> {
  const admin = openAdmin(client);
  try {
    const { leader, isLearner, errors } = await admin.status();
    if (leader === undefined) return { healthy: false, reason: 'it has no leader' };
    // Reading the alarms takes a quorum. Learners refuse it, but their status has them.
    const active = isLearner ? errors : (await admin.alarms()).map(({ alarm }) => alarm);
    const [reason] = active;
    return reason === undefined ? { healthy: true } : { healthy: false, reason };
  } catch (error) {
    return { healthy: false, reason: messageOf(error) };
  }
}
