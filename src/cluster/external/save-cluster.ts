import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { stringify } from 'yaml';
import { type ClusterFile, parseClusterFile } from './cluster-file.ts';
import type { MemberLocation } from './identify-members.ts';
import type { Namespace } from './pods/api.ts';
import { endpointOf, endpointText } from '../../etcd/endpoint.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { makeFolder } from '../../lib/private-folder.ts';
import { writeWhole } from '../../report/formats/reporter.ts';
import type { Found } from './find/found.ts';

type Files = NonNullable<ClusterFile['tls']>;

/** Writes a cluster file, whole or not at all. It replaces only a file of the same cluster. */
export async function saveCluster(path: string, found: Found): Promise<void> {
  const exists = existsSync(path);
  if (exists && statSync(path).size > 0 && !namesOneOf(found.places, path))
    throw new DrillError(
      `${path} exists, and is not a file of this cluster. Remove it, or choose another name for \`--save\`.`,
    );
  const file = clusterFileOf(found, path);
  const write = async (): Promise<void> => {
    makeFolder(dirname(path));
    await writeWhole(exists ? realpathSync(path) : path, stringify(file));
  };
  await explained(
    write,
    (reason) => `Cannot write ${path}: ${reason}. Choose another file with \`--save\`.`,
  );
}

/** What a cluster file at `path` would contain. */
export function clusterFileOf(
  { places: members, tls, user: named }: Found,
  path: string,
): ClusterFile {
  const [first] = members;
  const user = first?.pod ? named : first?.target.credentials?.user;
  return {
    ...(first?.pod && { kubernetes: namespaceOf(first.pod) }),
    members: members.map(({ target, container, host, pod, isMoving }) => ({
      ...(pod && { pod: pod.name }),
      ...(!isMoving &&
        !pod && {
          endpoint: endpointText({
            scheme: target.tls ? 'https' : 'http',
            address: target.address,
          }),
        }),
      ...(container !== undefined && { container }),
      ...(host !== undefined && { host }),
    })),
    ...(tls && { tls: withPaths(tls, (each) => relative(dirname(resolve(path)), resolve(each))) }),
    ...(user !== undefined && { user }),
  };
}

const namespaceOf = ({
  context,
  namespace,
  secret,
  toolbox,
  allowPreStop,
}: Namespace): Namespace => ({
  context,
  namespace,
  secret,
  toolbox,
  allowPreStop,
});

/** Whether the file has the endpoint, container or pod of a member. A host may run members of several clusters. */
function namesOneOf(members: readonly MemberLocation[], path: string): boolean {
  let saved: ClusterFile;
  try {
    saved = parseClusterFile(path);
  } catch (error) {
    if (error instanceof DrillError) return false;
    throw error;
  }
  const { context, namespace } = saved.kubernetes ?? {};
  const isThere = ({ pod }: MemberLocation): boolean =>
    pod?.context === context && pod?.namespace === namespace;
  return saved.members.some(({ endpoint = '', container, pod }) =>
    members.some(
      (member) =>
        (pod !== undefined && member.pod?.name === pod && isThere(member)) ||
        member.target.address === endpointOf(endpoint, 'http').address ||
        (container !== undefined && member.container === container),
    ),
  );
}

/** Changes the paths of certificates, unless they are on a host. */
export const withPaths = (tls: Files, change: (path: string) => string): Files =>
  tls.host === undefined
    ? Object.fromEntries(Object.entries(tls).map(([name, path = '']) => [name, change(path)]))
    : tls;
