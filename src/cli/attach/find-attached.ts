import { findInContainers } from '../../cluster/external/find/find-in-containers.ts';
import { findInFile } from '../../cluster/external/find/find-in-file.ts';
import type { Found } from '../../cluster/external/find/found.ts';
import { DrillError } from '../../lib/errors.ts';
import { tlsPaths } from '../access.ts';
import { areEndpoints, directCluster } from '../on/direct-cluster.ts';
import { accessOf, findDirectly, refuseMistyped } from '../on/find-cluster.ts';
import { type ClusterFlags, directForms } from '../on/flags.ts';
import { readTargets, refusePodFlags } from '../on/read-named.ts';

type Flags = ClusterFlags & Partial<Record<'cluster' | 'hosts' | 'label', string | undefined>>;

/** Finds the members for `attach`, which has more ways to name a cluster than `--on`. */
export async function findAttached(given: Flags, env: NodeJS.ProcessEnv): Promise<Found> {
  const { cluster, hosts, label } = given;
  const direct = directCluster(cluster);
  const isNamed = (cluster ?? label ?? hosts) !== undefined;
  const endpoints =
    given.endpoints ?? given['discovery-srv'] ?? (isNamed ? undefined : env['ETCDCTL_ENDPOINTS']);
  const ways = [cluster, hosts, endpoints, direct?.kind === 'k8s' ? undefined : label];
  if (ways.filter((way) => way !== undefined).length !== 1)
    throw new DrillError(
      `Name one cluster: ${directForms}; or a cluster file, \`--label KEY=VALUE\` or \`--endpoints HOST:PORT,…\`.`,
    );
  refusePodFlags(cluster, given);
  if (direct) return findDirectly(direct, given, env);
  if (hosts !== undefined) return findDirectly({ kind: 'ssh', where: hosts }, given, env);
  if (label !== undefined) return findInContainers({ label }, accessOf(given, env));
  if (cluster !== undefined && !areEndpoints(cluster)) {
    refuseMistyped(cluster);
    return findInFile(cluster);
  }
  const targets = await readTargets({ ...given, endpoints: cluster ?? given.endpoints }, env);
  const tls = targets.some((target) => target.tls) ? tlsPaths(given, env) : undefined;
  return { places: targets.map((target) => ({ target })), tls };
}
