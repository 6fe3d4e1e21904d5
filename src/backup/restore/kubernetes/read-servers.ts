import type { SnapshotSummary } from '../../snapshot/open-snapshot.ts';
import { type Distribution, rancherSuffix } from '../../snapshot/kubernetes.ts';
import { parseClusterFile } from '../../../cluster/external/cluster-file.ts';
import { openHostShell } from '../../../cluster/external/ssh.ts';
import { endpointOf } from '../../../etcd/endpoint.ts';
import { DrillError } from '../../../lib/errors.ts';
import { readRancher } from '../../../cluster/external/rancher.ts';
import { readKubeadm, type Settings } from './read-folders.ts';
import { type Server, usualFolder } from './steps.ts';

type Member = SnapshotSummary['members'][number];

export interface FoundServers {
  readonly servers: readonly Server[];
  readonly warnings: readonly string[];
}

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
  newAddresses = false,
): Promise<FoundServers> {
  const warnings: string[] = [];
  const found = await Promise.all(
    parseClusterFile(file)
      .members.map((each) => ({ ...each, endpoint: each.endpoint ?? '' }))
      .map(async ({ endpoint, host }) => {
        const settings: Settings = host
          ? await ask(host, distribution).catch((error: unknown) => {
              if (!(error instanceof DrillError)) throw error;
              warnings.push(`${host} was not asked for its folder: ${error.message}`);
              return { joins: true };
            })
          : { joins: true, doubt: `${file} names no host for it` };
        const { folder, config, checksum, doubt, wal } = settings;
        if (wal !== undefined)
          throw new DrillError(
            `${settings.name ?? host} keeps its log apart, in ${wal}. Restore with \`--member\` and \`--wal-dir\` on each host.`,
          );
        if (doubt !== undefined)
          warnings.push(
            `the data folder of ${host ?? endpoint} is unknown: ${doubt}. Its step stops unless it finds the usual settings`,
          );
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
            `${host ?? endpoint} in ${file} is not a member of the backed-up cluster, which has ${members.map(nameOf).join(', ')}. If it joined after the backup, stop its control plane and take it out of the file; it must join again after the restore. Otherwise correct the file, or leave out \`--on\`.`,
          );
        const { peerUrls: now = member.peerUrls } = settings;
        const isMoved = !now.some((url) => member.peerUrls.includes(url));
        if (isMoved && !newAddresses)
          throw new DrillError(
            `By its manifest, ${nameOf(member)} is at ${now.join(',')}, but was at ${member.peerUrls.join(',')} in the backup. If the host has moved, confirm that with \`--new-addresses\`. Otherwise correct \`--initial-advertise-peer-urls\` in its etcd.yaml.`,
          );
        const [usual] = serversIn([member], distribution);
        const server = {
          name: nameOf(member),
          peerUrls: isMoved ? now : member.peerUrls,
          host: host ?? usual?.host ?? member.name,
          folder: folder ?? usualFolder[distribution],
          isRead: folder !== undefined,
          ...(config && { config }),
          ...(checksum && { checksum }),
        };
        return { member, server, joins: settings.joins ?? false };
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

async function askHost(host: string, distribution: Distribution): Promise<Settings> {
  await using shell = await openHostShell(host);
  const run = (script: string): Promise<string> => shell.must(script);
  return await (distribution === 'kubeadm' ? readKubeadm(run) : readRancher(distribution, run));
}

/** k3s and RKE2 add a random part to the name of the node. A name that `ssh` could take for an option is none. */
function hostOf(
  { name, peerUrls }: Pick<Member, 'name' | 'peerUrls'>,
  distribution: Distribution,
): string {
  const node = distribution === 'kubeadm' ? name : name.replace(rancherSuffix, '');
  return /^\w[\w.-]*$/.test(node) ? node : peerHost({ peerUrls });
}

/** Any name will do for a restore: a member announces its own when it starts. */
const nameOf = (member: Pick<Member, 'name' | 'peerUrls'>): string =>
  member.name || peerHost(member);

const peerHost = ({ peerUrls: [url = ''] }: Pick<Member, 'peerUrls'>): string =>
  new URL(url).hostname;
