import { type ClusterFile, objectName } from '../../cluster/external/cluster-file.ts';
import { findInContainers } from '../../cluster/external/find/find-in-containers.ts';
import { findInFile } from '../../cluster/external/find/find-in-file.ts';
import { findInPods } from '../../cluster/external/find/find-in-pods.ts';
import { findOnHosts } from '../../cluster/external/find/find-on-hosts.ts';
import type { Found, GivenAccess } from '../../cluster/external/find/found.ts';
import { DrillError } from '../../lib/errors.ts';
import {
  type AccessFlags,
  readCredentials,
  readEndpoints,
  readTargets,
  readTls,
} from '../access.ts';

type Naming = 'cluster' | 'hosts' | 'label' | 'endpoints' | 'context' | 'toolbox' | 'secret';
type Flags = AccessFlags & Partial<Record<Naming, string | undefined>>;

/** Finds the members of the cluster that the command line names. */
export async function findNamed(given: Flags): Promise<Found> {
  const { cluster, hosts, context, toolbox, secret } = given;
  if (cluster?.startsWith('k8s:') && (hosts ?? given.endpoints) === undefined)
    return inPods(cluster, given);
  if ((context ?? toolbox ?? secret) !== undefined)
    throw new DrillError(
      '`--context`, `--toolbox` and `--secret` need `k8s:NAMESPACE/STATEFULSET`.',
    );
  return findElsewhere(given);
}

async function inPods(cluster: string, given: Flags): Promise<Found> {
  const { label, context, toolbox, secret } = given;
  const [namespace = '', statefulSet, ...more] = cluster.replace('k8s:', '').split('/');
  const areNames = [namespace, statefulSet ?? namespace].every((name) => objectName.test(name));
  if (!areNames || more.length > 0 || (statefulSet === undefined) === (label === undefined))
    throw new DrillError(
      `\`${cluster}\`: expected k8s:NAMESPACE/STATEFULSET, or k8s:NAMESPACE with \`--label KEY=VALUE\`.`,
    );
  // The variables of `etcdctl` are probably those of another cluster.
  const tls = readTls(given, {});
  const credentials = given.user === undefined ? undefined : readCredentials(given, process.env);
  const places = await findInPods(
    { context, namespace, secret, toolbox },
    statefulSet === undefined ? { label: label ?? '' } : { statefulSet },
    { ...(tls && { tls }), ...(credentials && { credentials }) },
  );
  return { places, tls: filesGiven(given), user: given.user };
}

async function findElsewhere(given: Flags): Promise<Found> {
  const { cluster, label, hosts } = given;
  const isNamed = (cluster ?? label ?? hosts) !== undefined;
  const endpoints =
    given.endpoints ??
    given['discovery-srv'] ??
    (isNamed ? undefined : process.env['ETCDCTL_ENDPOINTS']);
  const [, project] = /^compose:(.+)$/.exec(cluster ?? '') ?? [];
  if ([cluster, label, endpoints, hosts].filter((way) => way !== undefined).length !== 1)
    throw new DrillError(
      'Name one cluster: `compose:PROJECT`, `k8s:NAMESPACE/STATEFULSET`, a cluster file, `--hosts HOST,…`, `--label KEY=VALUE` or `--endpoints HOST:PORT,…`.',
    );
  if (cluster !== undefined && project === undefined) return findInFile(cluster);
  const access: GivenAccess = {
    files: filesGiven(given),
    targetsAt: (url) => readEndpoints(url, given, process.env),
  };
  if (hosts !== undefined) return findOnHosts(hosts.split(/[\s,]+/).filter(Boolean), access);
  if (endpoints === undefined)
    return findInContainers(label ?? `com.docker.compose.project=${project}`, access);
  const targets = await readTargets(given, process.env);
  return { places: targets.map((target) => ({ target })), tls: access.files };
}

function filesGiven({ cacert: ca, cert, key }: AccessFlags): ClusterFile['tls'] {
  return (ca ?? cert)
    ? { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) }
    : undefined;
}
