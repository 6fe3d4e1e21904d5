import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { fromHome } from '../../docker/home-folder.ts';
import type { Access, EtcdTarget } from '../../etcd/client.ts';
import type { Tls } from '../../etcd/connection.ts';
import { endpointOf, endpointPattern } from '../../etcd/endpoint.ts';
import { requireUsableTls } from '../../etcd/require-usable-tls.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { readBytes } from '../../lib/read-text.ts';
import { type Fields, readYaml } from '../../lib/read-yaml.ts';
import type { MemberLocation } from './identify-members.ts';
import { targetsOfPods } from './pods/pod-target.ts';
import { hostPattern, openHostShell } from './ssh.ts';
import { locateContainer } from './target-now.ts';

const file = z.string().min(1);
const host = z.string().regex(hostPattern, 'expected ssh://user@host, or a name that `ssh` knows');

/** Of an object of Kubernetes. */
export const objectName = /^[a-z\d](?:[a-z\d.-]*[a-z\d])?$/;
const name = z.string().regex(objectName, 'expected lower-case letters, digits and `-`');

const kubernetes = z.strictObject({
  context: file.optional().describe('The context of the kubeconfig; default: the current one'),
  namespace: name.describe('The namespace of the pods'),
  secret: name.optional().describe('A Secret with `tls.crt` and `tls.key`, or with `password`'),
  toolbox: file.optional().describe('The image of ephemeral containers'),
  allowPreStop: z
    .boolean()
    .optional()
    .describe('Repair pods even if their `preStop` hook may remove the member'),
});

/** A cluster that drill did not start, as `drill attach --save` writes it. */
export const clusterFile = z.strictObject({
  kubernetes: kubernetes.optional().describe('Where the members are, if they run in pods'),
  members: z
    .array(
      z
        .strictObject({
          endpoint: z
            .string()
            .regex(endpointPattern, 'expected host:port, http://host:port or https://host:port')
            .optional()
            .describe(
              'The client URL, as reached from this machine; default: that of the container',
            ),
          container: file.optional().describe('The Docker container that runs the member'),
          host: host.optional().describe('The host that runs the member, for the system’s `ssh`'),
          pod: name.optional().describe('The pod that runs the member'),
        })
        .refine(
          ({ endpoint, container, pod }) => (endpoint ?? container ?? pod) !== undefined,
          'expected an `endpoint`, a `container` or a `pod`',
        ),
    )
    .min(1)
    .describe('All members of the cluster'),
  tls: z
    .strictObject({
      host: host.optional().describe('The host that holds the files; default: this machine'),
      ca: file.optional().describe('The CA that signed the certificates of the members'),
      cert: file.optional().describe('The client certificate'),
      key: file.optional().describe('Its private key'),
    })
    .optional()
    .describe('PEM files, relative to this file'),
  user: z
    .string()
    .min(1)
    .optional()
    .describe('The user to log in as; DRILL_PASSWORD is the password'),
});
export type ClusterFile = z.infer<typeof clusterFile>;

/** Reads a cluster file: where the members are, and how to log in. What is `given` overrides the file. */
export async function readClusterFile(
  path: string,
  env: NodeJS.ProcessEnv,
  given: Access = {},
): Promise<MemberLocation[]> {
  const { members, tls, user, kubernetes: namespace } = parseClusterFile(path);
  const needed = tls && withoutGiven(tls, given.tls);
  const access = (tls ?? given.tls) && {
    ...(needed && (await readTlsOfAny(needed, members, path))),
    ...given.tls,
  };
  const credentials = given.credentials ?? credentialsOf(user, path, env);
  const pods = members.flatMap(({ pod }) => pod ?? []);
  if (namespace)
    return placesOfPods(namespace, pods, {
      ...(access && { tls: access }),
      ...(credentials && { credentials }),
    });
  const places = members.map(
    async ({ endpoint, container, host: machine }): Promise<MemberLocation> => {
      const where = { ...(container && { container }), ...(machine && { host: machine }) };
      const { scheme, address } =
        endpoint === undefined
          ? await locateContainer(where.container ?? '')
          : endpointOf(endpoint, access === undefined ? 'http' : 'https');
      const target: EtcdTarget = {
        member: address,
        address,
        ...(scheme === 'https' && { tls: access ?? {} }),
        ...(credentials && { credentials }),
      };
      return { target, ...where, ...(endpoint === undefined && { isMoving: true }) };
    },
  );
  return Promise.all(places);
}

/** The files that are still needed, if any. */
function withoutGiven({ host: holder, ...files }: Files, given: Tls = {}): Files | undefined {
  const needed = Object.entries(files).filter(([part]) => !(part in given));
  return needed.length > 0 ? { host: holder, ...Object.fromEntries(needed) } : undefined;
}

function credentialsOf(user: string | undefined, path: string, env: NodeJS.ProcessEnv) {
  if (user === undefined) return undefined;
  const password = env['DRILL_PASSWORD'];
  if (password) return { user, password: () => password };
  throw new DrillError(`${path} names the user ${user}: set DRILL_PASSWORD to the password.`);
}

export async function placesOfPods(
  namespace: NonNullable<ClusterFile['kubernetes']>,
  names: readonly string[],
  given: Access,
): Promise<MemberLocation[]> {
  const pods = names.map((each) => ({ ...namespace, name: each }));
  const targets = await targetsOfPods(pods, given);
  return targets.map((target, index) => ({ target, pod: pods[index] }));
}

/** If the host with the certificates is down, as in an outage, others usually have theirs at the same paths. */
export const readTlsOfAny = (
  tls: Files,
  members: ClusterFile['members'],
  from?: string,
): Promise<Tls> =>
  readTls(tls, from).catch(async (error: unknown) => {
    for (const { host: other } of tls.host === undefined ? [] : members) {
      if (other === undefined || other === tls.host) continue;
      const found = await readTls({ ...tls, host: other }).catch(() => undefined);
      if (found) return found;
    }
    throw error;
  });

const howToWrite = '`drill attach --save` writes such files; see `drill attach --help`.';

/** The content of a cluster file, without reading the files that it names. */
export function parseClusterFile(path: string): ClusterFile {
  const format = { schema: clusterFile, root: 'cluster', fieldsAt, hint: howToWrite };
  const { content, placeOf } = readYaml(path, format);
  const inPods = content.kubernetes !== undefined;
  const unfit = content.members.findIndex(({ pod, ...other }) =>
    inPods ? Object.keys(other).length > 0 : pod !== undefined,
  );
  if (unfit < 0) return content;
  throw new DrillError(
    `${placeOf(['members', unfit])}: with the field \`kubernetes\`, every member has only a \`pod\`, and without it none has. ${howToWrite}`,
  );
}

function fieldsAt([first]: Fields): string[] {
  const { members, tls } = clusterFile.shape;
  if (first === 'members') return Object.keys(members.element.shape);
  if (first === 'kubernetes') return Object.keys(kubernetes.shape);
  return Object.keys(first === 'tls' ? tls.unwrap().shape : clusterFile.shape);
}

type Files = NonNullable<ClusterFile['tls']>;

/** Reads the files here, or on the host that holds them, so that no private key is saved here. */
export async function readTls({ host: holder, ...files }: Files, from = '.'): Promise<Tls> {
  await using shell = holder === undefined ? undefined : await openHostShell(holder);
  const contents = await Promise.all(
    Object.entries(files).map(async ([part, path = '']): Promise<[string, Buffer]> => {
      if (shell) return [part, Buffer.from(await shell.must(`cat ${quoted(path)}`))];
      const local = resolve(dirname(from), fromHome(path));
      return [
        part,
        explained(
          () => readBytes(local),
          (reason) => `Cannot read ${local}: ${reason}.`,
        ),
      ];
    }),
  );
  return requireUsableTls(Object.fromEntries(contents), (part) => files[part] ?? part);
}
