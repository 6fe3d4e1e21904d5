import { SeveralClusters } from '../etcd/by-cluster.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { findEvenIfSplit, type FoundCluster } from '../etcd/find-members.ts';
import { announces, askStatus, isAnswer } from '../etcd/locate-member.ts';

/** Like `findEvenIfSplit`. Of several clusters, it takes the one that misses its members at all the other addresses. */
export async function findNamedCluster(named: readonly EtcdTarget[]): Promise<FoundCluster> {
  try {
    return await findEvenIfSplit(named);
  } catch (error) {
    if (!(error instanceof SeveralClusters)) throw error;
    const answers = (await Promise.all(named.map(askStatus))).filter(isAnswer);
    for (const clusterId of new Set(answers.map(({ status }) => status.clusterId))) {
      const others = answers.flatMap(({ status, target }) =>
        status.clusterId === clusterId ? [] : target.address,
      );
      if (others.length === 0) break;
      const own = named.filter(({ address }) => !others.includes(address));
      const cluster = await findEvenIfSplit(own, 0).catch(() => undefined); // the first error says more
      const isMissed = (address: string): boolean =>
        cluster?.missing.some(({ info }) => announces(info, address)) === true;
      if (cluster && others.every(isMissed)) return cluster;
    }
    throw error;
  }
}
