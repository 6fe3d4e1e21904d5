import { parseClusterFile } from '../cluster/external/cluster-file.ts';
import { endpointOf } from '../etcd/endpoint.ts';
import { DrillError } from '../lib/errors.ts';
import type { Plan } from './plan.ts';

/**
 * The endpoints of a plan's cluster, because two files may describe the same one.
 * All plans that start their own cluster share one name, so they take turns.
 */
export function namesOfCluster({ cluster }: Plan): string[] {
  if (typeof cluster !== 'string') return [''];
  try {
    const { members, kubernetes } = parseClusterFile(cluster);
    if (kubernetes)
      return members.map(({ pod }) => [kubernetes.context, kubernetes.namespace, pod].join('/'));
    return members.map(({ endpoint, container = '' }) =>
      endpointOf(endpoint ?? container, 'http').address.replace(/^localhost:/, '127.0.0.1:'),
    );
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    // The day itself reports a file that it cannot use.
    return [cluster];
  }
}
