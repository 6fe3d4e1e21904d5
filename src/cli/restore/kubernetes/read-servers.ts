import type { SnapshotSummary } from '../../../backup/snapshot/open-snapshot.ts';
import type { Distribution } from '../../../backup/snapshot/kubernetes.ts';
import { parseClusterFile } from '../../../cluster/attached/cluster-file.ts';
import { openHostShell } from '../../../cluster/attached/ssh.ts';
import { endpointOf } from '../../../etcd/endpoint.ts';
import { DrillError } from '../../../lib/errors.ts';
import { readManifest } from './kubeadm.ts';
import { readRancher } from './rancher.ts';
import type { Server } from './steps.ts';

type Member = SnapshotSummary['members'][number];

/** What a host says about its server. */
export interface Settings {
  readonly name?: string;
  readonly folder?: string;
  /** It joins another server of k3s or RKE2 if it has no data. */
  readonly joins: boolean;
}

export interface FoundServers {
  readonly servers: readonly Server[];
  readonly warnings: readonly string[];
}

export const usualFolder: Readonly<Record<Distribution, string>> = {
  kubeadm: '/var/lib/etcd',
  k3s: '/var/lib/rancher/k3s',
  rke2: '/var/lib/rancher/rke2',
};

/** The servers in a backup, with the usual folders. Their hosts are called like the nodes. */
export const serversIn = (members: readonly Member[], distribution: Distribution): Server[] =>
  members.map(({ name, peerUrls }) => ({
    name: nameOf({ name, peerUrls }),
    peerUrls,
    host: hostOf({ name, peerUrls }, distribution),
    folder: usualFolder[distribution],
  }));

/** Asks the hosts in a cluster file for folders. etcd need not run, and a host may be lost. */
export async function findServers(
  file: string,
  members: readonly Member[],
  distribution: Distribution,
  ask = askHost,
): Promise<FoundServers> {
  const warnings: string[] = [];
  const found = await Promise.all(
    parseClusterFile(file).members.map(async ({ endpoint, host }) => {
      const said =
        host &&
        (await ask(host, distribution).catch((error: unknown) => {
          if (!(error instanceof DrillError)) throw error;
          warnings.push(`${host} was not asked for its folder: ${error.message}`);
        }));
      const settings: Settings = said === undefined ? { joins: true } : settingsIn(said);
      const { address } = endpointOf(endpoint, 'https');
      const member =
        members.find(
          ({ name, clientUrls }) =>
            name === settings.name ||
            clientUrls.some((url) => endpointOf(url, 'https').address === address),
        ) ??
        members.find(
          (each) => each.clientUrls.length === 0 && address.startsWith(`${peerHost(each)}:`),
        );
      if (member === undefined)
        throw new DrillError(
          `${host ?? endpoint} in ${file} is not a member of the backed-up cluster, which has ${members.map(nameOf).join(', ')}. Correct the file, or leave out \`--on\`.`,
        );
      const [usual] = serversIn([member], distribution);
      const server = {
        name: nameOf(member),
        peerUrls: member.peerUrls,
        host: host ?? usual?.host ?? member.name,
        folder: settings.folder ?? usualFolder[distribution],
      };
      return { member, server, joins: settings.joins };
    }),
  );
  const absent = members.filter(
    (each) => !found.some(({ member }) => nameOf(member) === nameOf(each)),
  );
  const missing = absent.filter(({ name }) => name !== '');
  if (missing.length > 0)
    throw new DrillError(
      `${file} lacks ${missing.map(({ name }) => name).join(', ')} of the backed-up cluster. Add every member, or leave out \`--on\`.`,
    );
  for (const { peerUrls } of absent)
    warnings.push(
      `the steps leave out the member at ${peerUrls.join(',')}: add it to ${file}, unless it never joined`,
    );
  // The others join the first one.
  const servers = found
    .toSorted((a, b) => Number(a.joins) - Number(b.joins))
    .map(({ server }) => server);
  return { servers, warnings };
}

async function askHost(host: string, distribution: Distribution): Promise<string> {
  await using shell = await openHostShell(host);
  return await shell.must(distribution === 'kubeadm' ? readManifest : readRancher(distribution));
}

/** Reads lines such as `data-dir /var/lib/etcd`. */
export function settingsIn(text: string): Settings {
  const read = (setting: string): string | undefined =>
    text
      .split('\n')
      .find((line) => line.startsWith(`${setting} `))
      ?.slice(setting.length + 1);
  const [name, folder, wal] = [read('name'), read('data-dir'), read('wal-dir')];
  if (wal !== undefined)
    throw new DrillError(
      `${name} keeps its log apart, in ${wal}. Restore with \`--member\` and \`--wal-dir\` on each host.`,
    );
  return { ...(name && { name }), ...(folder && { folder }), joins: read('joins') !== undefined };
}

/** k3s and RKE2 add a random part to the name of the node. A name that `ssh` could take for an option is none. */
function hostOf(
  { name, peerUrls }: Pick<Member, 'name' | 'peerUrls'>,
  distribution: Distribution,
): string {
  const node = distribution === 'kubeadm' ? name : name.replace(/-[\da-f]{8}$/, '');
  return /^\w[\w.-]*$/.test(node) ? node : peerHost({ peerUrls });
}

/** Any name will do for a restore: a member announces its own when it starts. */
const nameOf = (member: Pick<Member, 'name' | 'peerUrls'>): string =>
  member.name || peerHost(member);

const peerHost = ({ peerUrls: [url = ''] }: Pick<Member, 'peerUrls'>): string =>
  new URL(url).hostname;
