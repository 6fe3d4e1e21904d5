import { dirname, resolve } from 'node:path';
import { type ClusterFile, parseClusterFile } from '../../cluster/external/cluster-file.ts';
import type { Login } from '../../diagnosis/commands.ts';
import { fromHere } from '../../lib/from-here.ts';
import type { AccessFlags } from '../access.ts';
import { directCluster } from '../on/direct-cluster.ts';
import { fileForRepairs } from '../on/file-for-repairs.ts';
import { accessNames, type ClusterFlags, flagWords } from '../on/flags.ts';

const names = [
  'cacert',
  'cert',
  'key',
  'user',
  'password-file',
  'insecure-skip-tls-verify',
] as const;

/**
 * What recommended commands need besides an endpoint. `etcdctl` reads its variables itself. `tls`: the certificates that
 * were found for a cluster without a file.
 */
export function loginOf(
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
  tls?: ClusterFile['tls'],
): Login {
  const { on } = given;
  const login = flagWords({ ...accessIn(on, tls), ...given }, names);
  const overridden = Object.keys(env).filter(
    (name) =>
      login.includes(
        name
          .replace(/^ETCDCTL_/, '--')
          .replaceAll('_', '-')
          .toLowerCase(),
      ) && name.startsWith('ETCDCTL_'),
  );
  return {
    login,
    ...(overridden.length > 0 && { overridden }),
    hasVariable: env['ETCDCTL_ENDPOINTS'] !== undefined,
    ...(on !== undefined && {
      ...fileForRepairs(on, given, env),
      clusterFlags: flagWords(given, ['on', 'context']),
      accessFlags: flagWords(given, accessNames),
    }),
  };
}

/** The paths are those on the host that holds the files, if that is not this machine. */
function accessIn(on: string | undefined, found: ClusterFile['tls']): AccessFlags {
  if (on === undefined) return {};
  const ofHosts = { tls: found?.host === undefined ? {} : found, user: undefined };
  const { tls = {}, user } = directCluster(on) ? ofHosts : parseClusterFile(on);
  const path = (file: string): string =>
    tls.host === undefined ? fromHere(resolve(dirname(on), file)) : file;
  return {
    ...(tls.ca && { cacert: path(tls.ca) }),
    ...(tls.cert && { cert: path(tls.cert) }),
    ...(tls.key && { key: path(tls.key) }),
    ...(user && { user }),
  };
}
