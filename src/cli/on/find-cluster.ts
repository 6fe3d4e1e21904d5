import { existsSync } from 'node:fs';
import {
  objectName,
  parseClusterFile,
  readClusterFile,
} from '../../cluster/external/cluster-file.ts';
import { findInContainers } from '../../cluster/external/find/find-in-containers.ts';
import { findInPods } from '../../cluster/external/find/find-in-pods.ts';
import { findOnHosts } from '../../cluster/external/find/find-on-hosts.ts';
import type { Found, GivenAccess } from '../../cluster/external/find/found.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import {
  type AccessFlags,
  hasCertificates,
  readCredentials,
  readEndpoints,
  readTls,
  tlsPaths,
} from '../access.ts';
import { areEndpoints, type DirectCluster, directCluster, namesIn } from './direct-cluster.ts';
import { type ClusterFlags, directForms } from './flags.ts';

/** Finds the members of the CLUSTER in `--on`, whether or not they run. */
export async function findCluster(
  on: string,
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
): Promise<Found> {
  const direct = directCluster(on);
  if (direct) return findDirectly(direct, given, env);
  refuseMistyped(on);
  return { places: await placesInFile(on, given, env) };
}

export async function findDirectly(
  { kind, where }: DirectCluster,
  given: ClusterFlags & { readonly label?: string | undefined },
  env: NodeJS.ProcessEnv,
): Promise<Found> {
  if (kind === 'k8s') return inPods(where, given, env);
  const names = namesIn(where);
  if (names.length === 0)
    throw new DrillError(`\`${kind}:${where}\` names no cluster: expected ${directForms}.`);
  // Hosts have certificates of their own, and the variables of `etcdctl` may be those of another cluster.
  if (kind === 'ssh')
    return findOnHosts(names, { ...accessOf(given, env), files: tlsPaths(given, {}) });
  const containers =
    kind === 'docker' ? { names } : { label: `com.docker.compose.project=${where}` };
  return findInContainers(containers, accessOf(given, env));
}

export const accessOf = (given: AccessFlags, env: NodeJS.ProcessEnv): GivenAccess => ({
  files: tlsPaths(given, env),
  targetsAt: (url) => readEndpoints(url, given, env),
});

async function inPods(
  where: string,
  given: Parameters<typeof findDirectly>[1],
  env: NodeJS.ProcessEnv,
): Promise<Found> {
  const { label, context, toolbox, secret } = given;
  const [namespace = '', statefulSet, ...more] = where.split('/');
  const areNames = [namespace, statefulSet ?? namespace].every((name) => objectName.test(name));
  if (!areNames || more.length > 0 || (statefulSet === undefined) === (label === undefined))
    throw new DrillError(
      `\`k8s:${where}\`: expected k8s:NAMESPACE/STATEFULSET. For other pods, run \`drill attach k8s:NAMESPACE --label KEY=VALUE --save FILE\`.`,
    );
  // The variables of `etcdctl` are probably those of another cluster.
  const tls = readTls(given, {});
  const credentials = given.user === undefined ? undefined : readCredentials(given, env);
  const places = await findInPods(
    { context, namespace, secret, toolbox },
    statefulSet === undefined ? { label: label ?? '' } : { statefulSet },
    { ...(tls && { tls }), ...(credentials && { credentials }) },
  );
  return { places, tls: tlsPaths(given, {}), user: given.user };
}

/** Throws for a name that was probably not meant as a file. */
export function refuseMistyped(name: string): void {
  if (areEndpoints(name))
    throw new DrillError(
      `${name} is a client port. Write \`--endpoints ${quoted(name)}\`, or name where the members run: ${directForms}.`,
    );
  if (existsSync(name) || /\.(?:ya?ml|json)$/.test(name)) return;
  throw new DrillError(
    `There is no cluster file ${name}. Name a file from \`drill attach --save\`, or where the members run: ${directForms}.`,
  );
}

/** Flags override the file, but the variables of `etcdctl` do not. */
async function placesInFile(
  file: string,
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
): Promise<MemberLocation[]> {
  const tls = readTls(given, {});
  const hasLogin = given.user !== undefined || given['password-file'] !== undefined;
  const user = given.user ?? parseClusterFile(file).user;
  const credentials = hasLogin && readCredentials({ ...given, ...(user && { user }) }, env);
  const places = await readClusterFile(file, env, {
    ...(tls && { tls }),
    ...(credentials && { credentials }),
  });
  if (hasCertificates(given) && places.every(({ target }) => target.tls === undefined))
    throw new DrillError(
      `The cluster in ${file} has no TLS, but certificates are given. Write https:// in its endpoints, or remove \`--cacert\`, \`--cert\` and \`--key\`.`,
    );
  return places;
}
