import { openAdmin, patientMs } from './admin.ts';
import { openClient } from './client.ts';
import type { Answer } from './locate-member.ts';

/**
 * Ids of the members in a separate cluster, which does not list another leader. `--force-new-cluster` keeps the ids of
 * the cluster and of the member, so only its member list tells.
 */
export async function splitOff(answers: readonly Answer[]): Promise<string[]> {
  const leaders = answers.flatMap(({ status: { leader, memberId } }) =>
    leader === memberId ? memberId : [],
  );
  const apart = answers.map(async ({ target, status: { leader, memberId } }) => {
    const others = leaders.filter((id) => id !== leader);
    if (leader === undefined || others.length === 0) return [];
    await using client = openClient(target);
    const own = await openAdmin(client)
      .memberList({ linearizable: false }, patientMs)
      .catch(() => undefined); // then nothing shows a split
    return own && others.some((other) => own.every(({ id }) => id !== other)) ? memberId : [];
  });
  return (await Promise.all(apart)).flat();
}
