import { messageOf } from '../../lib/errors.ts';
import { openAdmin } from '../admin.ts';
import { type EtcdTarget, openClient } from '../client.ts';
import type { ClusterState } from '../diagnosis/state.ts';

/**
 * The version to which a downgrade is enabled. Members of 3.5 leave it out of their status, but then refuse to validate
 * another one, and do not start again.
 */
export async function readDowngrade(
  { clusterVersion, downgradesTo }: Pick<ClusterState, 'clusterVersion' | 'downgradesTo'>,
  voter: EtcdTarget | undefined,
): Promise<string | undefined> {
  if (downgradesTo !== undefined || clusterVersion !== '3.5.0' || !voter) return downgradesTo;
  await using client = openClient(voter);
  const refusal = await openAdmin(client)
    .downgrade('validate', '3.4')
    .then(() => '', messageOf);
  return refusal.includes('downgrade job in progress') ? '3.4.0' : undefined;
}
