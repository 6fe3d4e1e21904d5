import { dirname, resolve } from 'node:path';
import { parseClusterFile } from '../../cluster/external/cluster-file.ts';
import type { Login } from '../../diagnosis/commands.ts';
import { fromHere } from '../../lib/from-here.ts';
import type { AccessFlags } from '../access.ts';

const names = ['cacert', 'cert', 'key', 'user', 'password-file'] as const;

/** What recommended commands need besides an endpoint. `etcdctl` reads its variables itself. */
export function loginOf(
  given: AccessFlags & { readonly on?: string | undefined },
  env: NodeJS.ProcessEnv,
): Login {
  const { on } = given;
  const access = on === undefined ? given : { ...accessIn(on), ...given };
  const login = [
    ...names.flatMap((name) => (access[name] === undefined ? [] : [`--${name}`, access[name]])),
    ...(given['insecure-skip-tls-verify'] ? ['--insecure-skip-tls-verify'] : []),
  ];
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
    ...(on !== undefined && { clusterFile: on }),
  };
}

/** The paths are those on the host that holds the files, if that is not this machine. */
function accessIn(on: string): AccessFlags {
  const { tls = {}, user } = parseClusterFile(on);
  const path = (file: string): string =>
    tls.host === undefined ? fromHere(resolve(dirname(on), file)) : file;
  return {
    ...(tls.ca && { cacert: path(tls.ca) }),
    ...(tls.cert && { cert: path(tls.cert) }),
    ...(tls.key && { key: path(tls.key) }),
    ...(user && { user }),
  };
}
