import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { stringify } from 'yaml';
import { type ClusterFile, parseClusterFile } from '../cluster/external/cluster-file.ts';
import type { Place } from '../cluster/external/identify-members.ts';
import { endpointOf, endpointText } from '../etcd/endpoint.ts';
import { DrillError, messageOf } from '../lib/errors.ts';
import { makeFolder } from '../lib/private-folder.ts';
import { writeWhole } from '../report/formats/reporter.ts';
import { writableFolder } from './writable-folder.ts';

type Files = NonNullable<ClusterFile['tls']>;

/** Writes a cluster file, whole or not at all. It replaces only a file of the same cluster. */
export async function saveCluster(
  path: string,
  members: readonly Place[],
  tls: Files | undefined,
): Promise<void> {
  const exists = existsSync(path);
  if (exists && statSync(path).size > 0 && !namesOneOf(members, path))
    throw new DrillError(
      `${path} exists, and is not a file of this cluster. Remove it, or choose another name for \`--save\`.`,
    );
  const user = members[0]?.target.credentials?.user;
  const file: ClusterFile = {
    members: members.map(({ target, container, host, isMoving }) => ({
      ...(!isMoving && {
        endpoint: endpointText({ scheme: target.tls ? 'https' : 'http', address: target.address }),
      }),
      ...(container !== undefined && { container }),
      ...(host !== undefined && { host }),
    })),
    ...(tls && { tls: withPaths(tls, (each) => relative(dirname(resolve(path)), resolve(each))) }),
    ...(user !== undefined && { user }),
  };
  writableFolder(dirname(path), '--save', makeFolder);
  await writeWhole(exists ? realpathSync(path) : path, stringify(file)).catch((error: unknown) => {
    throw new DrillError(`Cannot write ${path}: ${messageOf(error)}.`, undefined, error);
  });
}

/** Whether the file has the endpoint or the container of a member. A host may run members of several clusters. */
function namesOneOf(members: readonly Place[], path: string): boolean {
  let saved: ClusterFile['members'];
  try {
    saved = parseClusterFile(path).members;
  } catch (error) {
    if (error instanceof DrillError) return false;
    throw error;
  }
  return saved.some(({ endpoint = '', container }) =>
    members.some(
      (member) =>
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
