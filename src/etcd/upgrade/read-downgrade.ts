import { messageOf } from '../../lib/errors.ts';
import { openAdmin } from '../admin.ts';
import { type EtcdTarget, openClient } from '../client.ts';
import type { ClusterState } from '../diagnosis/state.ts';

/**
 * The version to which a downgrade is enabled, where the status lacks it. Members of 3.5 then refuse to validate another
 * one, and do not start again.
 */
export async function readDowngrade(
  { clusterVersion, downgradesTo }: Pick<ClusterState, 'clusterVersion' | 'downgradesTo'>,
  voter: EtcdTarget | undefined,
): Promise<Pick<ClusterState, 'downgradesTo' | 'isDowngradeUnknown'>> {
  if (downgradesTo !== undefined || clusterVersion !== '3.5.0' || !voter) return {};
  await using client = openClient(voter);
  const refusal = await openAdmin(client)
    .downgrade('validate', '3.4')
    .then(() => '', messageOf);
  if (refusal.includes('downgrade job in progress')) return { downgradesTo: '3.4.0' };
  return refusal === '' ? {} : { isDowngradeUnknown: true };
}
