import { openAdmin, patientMs } from '../admin.ts';
import { openClient } from '../client.ts';
import type { FoundMember } from '../find-members.ts';

/**
 * Names of the members that lead a cluster of their own, in which another leader is no member. `--force-new-cluster` keeps
 * the ids of the cluster and of the member, so only its member list tells.
 */
export async function splitOff(members: readonly FoundMember[]): Promise<string[]> {
  const leaders = members.filter(({ status }) => status.leader === status.memberId);
  if (leaders.length < 2) return [];
  const apart = leaders.map(async ({ name, target }) => {
    await using client = openClient(target);
    const own = await openAdmin(client)
      .memberList({ linearizable: false }, patientMs)
      .catch(() => undefined); // it is asked for its health next
    return own && leaders.some(({ info }) => own.every(({ id }) => id !== info.id)) ? name : [];
  });
  return (await Promise.all(apart)).flat();
}
