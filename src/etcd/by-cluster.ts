import { DrillError } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import { startAdded } from './start-added.ts';

/** A member that lost its data can start a new cluster by mistake. The old cluster still lists it. */
const addToIt = `add the others to it: remove them from its member list if they are there (\`etcdctl member remove\`). Then join their hosts again with the tool that set them up, such as \`kubeadm\`. Without one, take one at a time: run \`etcdctl member add --learner\`, start it ${startAdded} and the \`--initial-cluster\` that this prints, and promote it.`;

/** For endpoints of several clusters: people may have restored or started members that do not know each other. */
export const nameOneCluster = `Name the members of one. If they are meant to be one cluster, each was started or restored on its own. Back up each, because clients may have written there. Then keep the cluster with your data (if it has no quorum, restore its backup), and ${addToIt}`;

/** `where`: the addresses with their verb, such as `10.0.0.1:2379 leads to`. */
export class SeveralClusters extends DrillError {
  constructor(where: string, ids: readonly string[]) {
    super(`${where} different clusters (${listed(ids)}). ${nameOneCluster}`);
  }
}

/** Why a member that answers does not count. */
export const inAnotherCluster = (clusterId: string): string =>
  `it runs in another cluster, ${clusterId}`;

/** The error of a member that answers, but not for this cluster. */
export class InAnotherCluster extends Error {
  constructor(clusterId: string) {
    super(inAnotherCluster(clusterId));
  }
}

/** Lists endpoints by the cluster that they belong to: `aa (m1, m3) and bb (m2)`. */
export function byCluster(
  endpoints: readonly { readonly endpoint: string; readonly clusterId: string }[],
): { readonly clusters: number; readonly text: string } {
  const groups = Map.groupBy(endpoints, ({ clusterId }) => clusterId);
  const texts = [...groups].map(
    ([clusterId, group]) => `${clusterId} (${group.map(({ endpoint }) => endpoint).join(', ')})`,
  );
  return { clusters: groups.size, text: listed(texts) };
}
