import { resolveSrv } from 'node:dns/promises';
import type { ClusterFile } from '../cluster/external/cluster-file.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { unixPrefix } from '../etcd/connection.ts';
import { endpointOf, endpointPattern } from '../etcd/endpoint.ts';
import { requireUsableTls } from '../etcd/require-usable-tls.ts';
import { DrillError, explained, messageOf } from '../lib/errors.ts';
import { readBytes, readText } from '../lib/read-text.ts';
import { type FlagValues, inGroup } from './flags.ts';
import { flag } from './flag.ts';

/** Flags of every command that connects to a cluster of the user's; the variables of `etcdctl` work, too. */
export const accessFlags = inGroup('Access', {
  cacert: flag.text('FILE', "Verify the members' certificates with this CA"),
  cert: flag.text('FILE', 'Authenticate with this client certificate'),
  key: flag.text('FILE', 'Use this private key of the client certificate'),
  user: flag.text('NAME', 'Log in as NAME, with the password in ETCDCTL_PASSWORD'),
  'password-file': flag.text('FILE', 'Read the password from this file'),
  'insecure-skip-tls-verify': flag.switch('Accept any certificate of the members'),
  'discovery-srv': flag.text('DOMAIN', 'Find the members by the SRV records of DOMAIN'),
});

export type AccessFlags = Partial<FlagValues<typeof accessFlags>>;

/** The members in `--endpoints` or in DNS, or else those that `etcdctl` would use. */
export async function endpointsNamed(
  given: AccessFlags & { readonly endpoints?: string | undefined },
  env: NodeJS.ProcessEnv,
): Promise<EtcdTarget[]> {
  const { 'discovery-srv': domain = env['ETCDCTL_DISCOVERY_SRV'] } = given;
  const endpoints =
    given.endpoints ?? (domain === undefined ? env['ETCDCTL_ENDPOINTS'] : await discovered(domain));
  if (endpoints === undefined)
    throw new DrillError(
      'Name the cluster with `--on`, as in `--on ssh:etcd-1,etcd-2,etcd-3`, or with `--endpoints HOST:PORT,…` or ETCDCTL_ENDPOINTS.',
    );
  const isVariable = given.endpoints === undefined && domain === undefined;
  return readEndpoints(endpoints, given, env, isVariable ? 'ETCDCTL_ENDPOINTS=' : undefined);
}

export const hasCertificates = ({ cacert, cert, key }: AccessFlags): boolean =>
  [cacert, cert, key].some((file) => file !== undefined);

/** The client URLs of a cluster, from DNS. */
async function discovered(domain: string): Promise<string | undefined> {
  const schemes = { '_etcd-client-ssl': 'https', '_etcd-client': 'http' };
  const reasons: string[] = [];
  for (const [service, scheme] of Object.entries(schemes))
    try {
      const records = await resolveSrv(`${service}._tcp.${domain}`);
      return records
        .map(({ name, port }) => `${scheme}://${name.replace(/\.$/, '')}:${port}`)
        .join(',');
    } catch (error) {
      reasons.push(messageOf(error));
    }
  throw new DrillError(
    `\`--discovery-srv ${domain}\`: there is no SRV record for the clients of etcd (${reasons.join('; ')}). Use \`--endpoints\`.`,
  );
}

/** Reads `--endpoints a,b`. An endpoint without a scheme uses https if certificates are given. */
export function readEndpoints(
  text: string,
  flags: AccessFlags,
  env: NodeJS.ProcessEnv,
  named = '--endpoints ',
): EtcdTarget[] {
  const tls = readTls(flags, env);
  const credentials = readCredentials(flags, env);
  // etcdctl accepts a comma at the end, too.
  const endpoints = text.split(',').filter((endpoint) => endpoint.trim() !== '');
  if (endpoints.length === 0)
    throw new DrillError(`\`${named.slice(0, -1)}\` is empty: name a member.`);
  return endpoints.map((endpoint) => {
    if (!endpointPattern.test(endpoint.trim()))
      throw new DrillError(
        `\`${named}${endpoint}\`: expected host:port, http://host:port, https://host:port or unix:///path, separated by commas, and IPv6 addresses in brackets ([::1]:2379).`,
      );
    const { scheme, address } = endpointOf(endpoint.trim(), tls === undefined ? 'http' : 'https');
    if (scheme === 'http' && hasCertificates(flags) && !address.startsWith(unixPrefix))
      throw new DrillError(
        `\`${named}${endpoint}\` has no TLS, but certificates are given. Write https://, or remove \`--cacert\`, \`--cert\` and \`--key\`.`,
      );
    return {
      member: address,
      address,
      ...(scheme === 'https' && { tls: tls ?? {} }),
      ...(credentials && { credentials }),
    };
  });
}

export function readTls(given: AccessFlags, env: NodeJS.ProcessEnv): EtcdTarget['tls'] {
  const [cacert, cert, key] = (['cacert', 'cert', 'key'] as const).map((name) =>
    setting(name, given, env),
  );
  const acceptsAny =
    given['insecure-skip-tls-verify'] === true ||
    env['ETCDCTL_INSECURE_SKIP_TLS_VERIFY'] === 'true';
  if (cacert === undefined && cert === undefined && key === undefined && !acceptsAny)
    return undefined;
  if ((cert === undefined) !== (key === undefined)) {
    const lacks = cert === undefined ? '--cert' : '--key';
    throw new DrillError(
      `\`${(cert ?? key)?.text}\` needs \`${lacks}\`: give both the client certificate and its private key.`,
    );
  }
  const files = {
    ...(cacert && { ca: read(cacert) }),
    ...(cert && { cert: read(cert) }),
    ...(key && { key: read(key) }),
  };
  const settings = { ca: cacert, cert, key };
  return {
    ...requireUsableTls(files, (part) => `\`${settings[part]?.text}\``),
    ...(acceptsAny && { rejectUnauthorized: false }),
  };
}

/** The paths of the certificates, for a cluster file. */
export function tlsPaths(given: AccessFlags, env: NodeJS.ProcessEnv): ClusterFile['tls'] {
  const [ca, cert, key] = (['cacert', 'cert', 'key'] as const).map(
    (name) => setting(name, given, env)?.path,
  );
  return (ca ?? cert)
    ? { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) }
    : undefined;
}

export function readCredentials(
  { user, 'password-file': file }: AccessFlags,
  env: NodeJS.ProcessEnv,
): EtcdTarget['credentials'] {
  refusePasswordIn(user);
  // etcdctl accepts `name:password` here.
  const [, usual, own] = /^([^:]+)(?::(.*))?$/s.exec(env['ETCDCTL_USER'] ?? '') ?? [];
  const name = user ?? usual;
  if (name === undefined) {
    if (file === undefined) return undefined;
    throw new DrillError('`--password-file` needs `--user NAME`.');
  }
  const password =
    file === undefined
      ? (env['DRILL_PASSWORD'] ?? env['ETCDCTL_PASSWORD'] ?? (name === usual ? own : undefined))
      : passwordIn(file);
  if (password === undefined || password === '')
    throw new DrillError(
      `${user === undefined ? `\`ETCDCTL_USER=${name}\`` : `\`--user ${name}\``} needs a password: set ETCDCTL_PASSWORD or use \`--password-file\`.`,
    );
  return { user: name, password: () => password };
}

/** The password is never a flag: every user of the machine can read the command line. */
export function refusePasswordIn(user: string | undefined): void {
  if (!user?.includes(':')) return;
  throw new DrillError(
    `\`--user ${user.split(':')[0]}:…\` contains a password, which every user of this machine can read in the process list. Set ETCDCTL_PASSWORD or use \`--password-file\`.`,
  );
}

interface FileSetting {
  readonly path: string;
  /** As it was given. */
  readonly text: string;
}

/** A flag, or the variable of `etcdctl`. */
function setting(
  name: 'cacert' | 'cert' | 'key',
  given: AccessFlags,
  env: NodeJS.ProcessEnv,
): FileSetting | undefined {
  const file = given[name];
  if (file !== undefined) return { path: file, text: `--${name} ${file}` };
  const variable = `ETCDCTL_${name.toUpperCase()}`;
  const path = env[variable];
  return path === undefined ? undefined : { path, text: `${variable}=${path}` };
}

const passwordIn = (file: string): string =>
  explained(
    () => readText(file).replace(/\r?\n$/, ''),
    (reason) => `Cannot read \`--password-file ${file}\`: ${reason}.`,
  );

const read = ({ path, text }: FileSetting): Buffer =>
  explained(
    () => readBytes(path),
    (reason) => `Cannot read \`${text}\`: ${reason}.`,
  );
