import { X509Certificate } from 'node:crypto';
import type { Access, EtcdTarget } from '../../../etcd/client.ts';
import type { Tls } from '../../../etcd/connection.ts';
import {
  type Endpoint,
  endpointOf,
  endpointPattern,
  isOwnAddress,
} from '../../../etcd/endpoint.ts';
import { isForServersOnly } from '../../../etcd/explain-silence.ts';
import { settingOf, urlsIn } from '../../../etcd/settings.ts';
import { DrillError } from '../../../lib/errors.ts';
import { findPod, kubectl, type PodName } from './api.ts';
import { forwardPorts } from './forward.ts';
import { keysIn } from './read-keys.ts';
import { type EtcdPod, etcdIn } from './read-pod.ts';

/** How drill reaches the members in these pods, whether or not they run. `given` wins over what their Secrets have. */
export async function targetsOfPods(
  pods: readonly PodName[],
  given: Access,
): Promise<EtcdTarget[]> {
  const found = await Promise.all(pods.map(targetIfAny));
  const sibling = found.find(Boolean);
  if (sibling === undefined)
    throw new DrillError(
      `None of the pods ${pods.map(({ name }) => name).join(', ')} exists in the namespace ${pods[0]?.namespace}. Check the context, and that their StatefulSet has replicas.`,
    );
  return pods.map(({ name }, index) => {
    // A pod that is missing will be like the others.
    const address = sibling.address.replace(/^[^.:]+/, name);
    const { tls, ...target } = found[index] ?? { ...sibling, address };
    return {
      ...target,
      member: target.address,
      ...(tls && { tls: { ...tls, ...given.tls } }),
      ...(given.credentials && { credentials: given.credentials }),
    };
  });
}

async function targetIfAny(where: PodName): Promise<Omit<EtcdTarget, 'member'> | undefined> {
  const pod = await findPod(where);
  await forwardPorts(where, pod?.status.podIP);
  if (pod === undefined) return undefined;
  const etcd = await etcdIn(where, pod);
  const { scheme, address } = clientEndpointOf(etcd);
  const secret = await namedSecret(where);
  const credentials = await credentialsOf(etcd, secret);
  const files = scheme === 'https' ? await tlsFilesOf(etcd) : {};
  const login = Object.entries({ ...files, user: credentials?.user }).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}`, value],
  );
  const exec = kubectl(where, 'exec', '-it', where.name, '-c', etcd.container.name, '--');
  return {
    address,
    inPod: { exec, login },
    ...(scheme === 'https' && { tls: await tlsOf(etcd, files, secret) }),
    ...(credentials && { credentials }),
  };
}

/** A name that leads only to this pod, and the port on which it listens. */
function clientEndpointOf({ where, pod, container, invocation }: EtcdPod): Endpoint {
  const endpointsIn = (setting: string): Endpoint[] =>
    urlsIn(invocation, setting)
      .filter((url) => url.startsWith('http') && endpointPattern.test(url))
      .map((url) => endpointOf(url, 'http'));
  const all = endpointsIn('listen-client-urls');
  // A forward arrives on loopback.
  const listening = all.filter(({ address }) => isOwnAddress(address));
  if (all.length > 0 && listening.length === 0 && !invocation.isGuess)
    throw new DrillError(
      `etcd in the pod ${where.name} listens only on ${all[0]?.address}, where Kubernetes forwards no port. Add 127.0.0.1 to its \`--listen-client-urls\`.`,
    );
  const announced = endpointsIn('advertise-client-urls').find(
    ({ address }) => address.split(/[.:]/)[0] === where.name,
  );
  const isAnnounced = ({ scheme, address }: Endpoint): boolean =>
    scheme === announced?.scheme && portIn(address) === portIn(announced.address);
  if (announced && listening.some(isAnnounced)) return announced;
  const [first] = listening;
  const declared = container.ports?.find(({ name }) => name?.includes('client'))?.containerPort;
  const domain = pod.spec.subdomain ? `.${pod.spec.subdomain}.${where.namespace}.svc` : '';
  const hasCertificate = Boolean(settingOf(invocation, 'cert-file') ?? where.secret);
  return {
    scheme: first?.scheme ?? (hasCertificate ? 'https' : 'http'),
    address: `${where.name}${domain}:${first ? portIn(first.address) : (declared ?? 2379)}`,
  };
}

const portIn = (address: string): string | undefined => address.split(':').at(-1);

type Secret = Readonly<Partial<Record<string, Buffer>>>;

async function namedSecret(where: PodName): Promise<Secret> {
  if (where.secret === undefined) return {};
  const keys = await keysIn(where)(`secrets/${where.secret}`);
  if (keys) return keys;
  throw new DrillError(
    `The Secret ${where.secret} is not in the namespace ${where.namespace}, or you may not read it. Correct its name.`,
  );
}

/** Charts give the password of root to the pod, for its probes and its first start. */
async function credentialsOf(
  { variables, readFile }: EtcdPod,
  secret: Secret,
): Promise<Access['credentials']> {
  const file = variables.get('ETCD_ROOT_PASSWORD_FILE');
  const [, user, ofUser] = /^([^:]+)(?::(.*))?$/s.exec(variables.get('ETCDCTL_USER') ?? '') ?? [];
  const logins = [
    { user: secret['username']?.toString(), password: secret['password']?.toString() },
    { password: variables.get('ETCD_ROOT_PASSWORD') },
    { password: file && (await readFile(file))?.toString().replace(/\n+$/, '') },
    { user, password: ofUser ?? variables.get('ETCDCTL_PASSWORD') },
  ];
  const found = logins.find(({ password }) => password);
  return found && { user: found.user ?? 'root', password: () => found.password ?? '' };
}

/** Kubernetes has made sure that the forward ends in this pod, so its certificate has nothing left to prove. */
async function tlsOf(etcd: EtcdPod, files: TlsFiles, secret: Secret): Promise<Tls> {
  const read = (path?: string) => (path === undefined ? undefined : etcd.readFile(path));
  const ca = secret['ca.crt'] ?? (await read(files.cacert));
  const cert = secret['tls.crt'] ?? (await read(files.cert));
  const key = secret['tls.key'] ?? (await read(files.key));
  return { rejectUnauthorized: false, ...(ca && { ca }), ...(cert && key && { cert, key }) };
}

/** The paths in the pod with which a client connects, by the flags of `etcdctl`. */
type TlsFiles = Partial<Record<'cacert' | 'cert' | 'key', string | undefined>>;

async function tlsFilesOf({ invocation, variables, readFile }: EtcdPod): Promise<TlsFiles> {
  const setting = (name: string) => settingOf(invocation, name);
  const cacert = variables.get('ETCDCTL_CACERT') ?? setting('trusted-ca-file');
  const pairs = [
    { cert: variables.get('ETCDCTL_CERT'), key: variables.get('ETCDCTL_KEY') },
    ...['client-', '', 'peer-'].map((kind) => ({
      cert: setting(`${kind}cert-file`),
      key: setting(`${kind}key-file`),
    })),
  ];
  for (const { cert, key } of pairs) {
    const content = cert && key && (await readFile(cert));
    if (content && !isForServersOnly(new X509Certificate(content))) return { cacert, cert, key };
  }
  return { cacert };
}
