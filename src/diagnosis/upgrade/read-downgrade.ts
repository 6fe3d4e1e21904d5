import { messageOf } from '../../lib/errors.ts';
import { retryWithin } from '../../lib/wait.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import type { ClusterState } from '../state.ts';

const inProgress = 'downgrade job in progress';
/** etcd does not say to which version. It ends a finished downgrade from 3.6 at its next check, every 5 s. */
const finishedEndsWithinMs = 7000;

/**
 * The version to which a downgrade is enabled, where the status lacks it. Members of 3.5 then refuse to validate another
 * one, and do not start again.
 */
export async function readDowngrade(
  { clusterVersion, downgradesTo }: Pick<ClusterState, 'clusterVersion' | 'downgradesTo'>,
  voter: EtcdTarget | undefined,
  endsWithinMs = finishedEndsWithinMs,
): Promise<Pick<ClusterState, 'downgradesTo' | 'isDowngradeUnknown'>> {
  if (downgradesTo !== undefined || clusterVersion !== '3.5.0' || !voter) return {};
  await using client = openClient(voter);
  const validate = () => openAdmin(client).downgrade('validate', '3.4');
  const refusal = await validate()
    .catch((error: unknown) =>
      messageOf(error).includes(inProgress)
        ? retryWithin(endsWithinMs, validate)
        : Promise.reject(error),
    )
    .then(() => '', messageOf);
  if (refusal.includes(inProgress)) return { downgradesTo: '3.4.0' };
  return refusal === '' ? {} : { isDowngradeUnknown: true };
}
