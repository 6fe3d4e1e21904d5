import type { Cluster } from '../cluster/cluster.ts';

/** The leader that most members report, or else one that has a quorum in a cluster that the trainee has made smaller. */
export async function leaderOf(cluster: Pick<Cluster, 'view' | 'members'>): Promise<string | null> {
  const { leader } = cluster.view();
  if (leader !== null) return leader;
  const running = cluster.members.filter(({ state }) => state === 'running');
  const leading = running.map(async ({ name, admin, client }) => {
    const status = await admin.status(1000).catch(() => undefined);
    if (status === undefined || status.leader !== status.memberId) return [];
    const read = await client.perform({ kind: 'range', key: 'probe' }, { deadlineMs: 1000 });
    return read.status === 'ok' ? [name] : [];
  });
  const [only, another] = (await Promise.all(leading)).flat();
  return another === undefined ? (only ?? null) : null;
}
