import type { Found } from '../../cluster/external/find/found.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import { DrillError } from '../../lib/errors.ts';
import { endpointsNamed } from '../access.ts';
import { directCluster } from './direct-cluster.ts';
import { type ClusterFlags, flagWords, podFlags, tlsNames } from './flags.ts';

/** The cluster of a command. It has places only with `--on`. */
export interface NamedCluster extends Found {
  readonly targets: readonly EtcdTarget[];
  /** They keep naming this cluster if the current context of the kubeconfig changes. */
  readonly flags: ClusterFlags;
}

/** The members in `--on` or `--endpoints`, or else those that `etcdctl` would use. */
export async function readNamed(
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
): Promise<NamedCluster> {
  const { on } = given;
  if (given.endpoints !== undefined && on !== undefined)
    throw new DrillError('`--endpoints` and `--on` both name a cluster. Remove one.');
  refusePodFlags(on, given);
  const found = on === undefined ? { places: [] } : await findOn(on, given, env);
  const targets =
    on === undefined ? await endpointsNamed(given, env) : found.places.map(({ target }) => target);
  const flags = withContext(on, given, found);
  const naming = ['endpoints', 'on', 'discovery-srv', 'context', 'secret', ...tlsNames] as const;
  const words = flagWords(flags, naming);
  return { ...found, flags, targets: targets.map((target) => ({ ...target, flags: words })) };
}

export const readTargets = async (
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
): Promise<readonly EtcdTarget[]> => (await readNamed(given, env)).targets;

export function refusePodFlags(cluster: string | undefined, given: ClusterFlags): void {
  const name = Object.keys(podFlags).find((each) => given[each as keyof typeof podFlags]);
  if (name === undefined || directCluster(cluster)?.kind === 'k8s') return;
  throw new DrillError(
    `\`--${name}\` needs \`k8s:NAMESPACE/STATEFULSET\`. A cluster file has \`${name}\` below \`kubernetes\` instead.`,
  );
}

/** The flags with the context in which the pods were found. */
export function withContext(
  cluster: string | undefined,
  given: ClusterFlags,
  { places: [first] }: Found,
): ClusterFlags {
  const context = directCluster(cluster) && first?.pod?.context;
  return { ...given, ...(context && { context }) };
}

async function findOn(on: string, given: ClusterFlags, env: NodeJS.ProcessEnv): Promise<Found> {
  // It needs the clients for Docker, ssh and Kubernetes, which take long to load.
  const { findCluster } = await import('./find-cluster.ts');
  return findCluster(on, given, env);
}
