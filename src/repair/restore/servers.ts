import { mayLackNames } from '../../backup/restore/added-members.ts';
import { rancherSuffix } from '../../backup/snapshot/kubernetes.ts';
import { membersOf, type VerifiedBackup } from '../../backup/take/verify-backup.ts';
import { parseClusterFile } from '../../cluster/external/cluster-file.ts';
import { endpointOf } from '../../etcd/endpoint.ts';
import { DrillError } from '../../lib/errors.ts';

// For a script: the members of a backup on their hosts, where drill cannot read how etcd is set up.

type Member = VerifiedBackup['summary']['members'][number];

/** A member of a backup, and what its host has told. */
export interface Server<Told = unknown> {
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** For `ssh`. */
  readonly host: string;
  readonly told: Told | undefined;
}

export interface Servers<Told = unknown> {
  readonly servers: readonly Server<Told>[];
  readonly warnings: readonly string[];
}

/** The hosts are those of a cluster file, or else they are called like the members. `ask` may find the name of a member. */
export async function findServers<Told extends { readonly name?: string }>(
  backup: VerifiedBackup,
  file: string | undefined,
  ask: (host: string) => Promise<Told | undefined> = async () => undefined,
): Promise<Servers<Told>> {
  const members = membersOf(backup)
    .filter(({ name }) => name !== '' || mayLackNames(backup))
    .toSorted((a, b) => nameOf(a).localeCompare(nameOf(b)));
  if (members.length === 0)
    throw new DrillError(
      `${backup.summary.path} names no member of etcd: name them all with \`--member\`.`,
    );
  const serverOf = (member: Member, host = hostOf(member, backup), told?: Told) => ({
    name: nameOf(member),
    peerUrls: member.peerUrls,
    host,
    told,
  });
  if (file === undefined)
    return {
      servers: members.map((member) => serverOf(member)),
      warnings: members.filter(({ name }) => name === '').map(assumedStarted),
    };
  const servers = await Promise.all(
    parseClusterFile(file).members.map(async ({ endpoint = '', host }) => {
      const told = host === undefined ? undefined : await ask(host);
      const member = members.find(({ name }) => name === told?.name) ?? memberAt(endpoint, members);
      if (member) return serverOf(member, host, told);
      throw new DrillError(
        `${host ?? endpoint} in ${file} is not a member of the backed-up cluster, which has ${members.map(nameOf).join(', ')}. If it joined after the backup, stop it and take it out of the file; it must join again after the restore. Otherwise correct the file, or leave out \`--on\`.`,
      );
    }),
  );
  const absent = members.filter((member) => !servers.some(({ name }) => name === nameOf(member)));
  const missing = absent.filter(({ name }) => name !== '');
  if (missing.length > 0)
    throw new DrillError(
      `${file} lacks ${missing.map(nameOf).join(', ')} of the backed-up cluster. Add every member, or leave out \`--on\`.`,
    );
  const warnings = absent.map(
    ({ peerUrls }) =>
      `The script leaves out the member at ${peerUrls.join(',')}: add it to ${file}, unless it never joined.`,
  );
  return { servers, warnings };
}

const assumedStarted = ({ peerUrls }: Member): string =>
  `The backup does not name the member at ${peerUrls.join(',')}, so the script uses its address. If it never joined, add \`--on\` with a cluster file that lacks it.`;

function memberAt(endpoint: string, members: readonly Member[]): Member | undefined {
  const { address } = endpointOf(endpoint, 'https');
  return members.find((member) =>
    member.clientUrls.length === 0
      ? address.startsWith(`${peerHost(member)}:`)
      : member.clientUrls.some((url) => endpointOf(url, 'https').address === address),
  );
}

/** A member of Kubernetes has the name of its node; k3s and RKE2 add a random part. `ssh` must not take it for an option. */
function hostOf(member: Member, { summary: { kubernetes } }: VerifiedBackup): string {
  const { distribution } = kubernetes ?? {};
  const node = distribution === 'kubeadm' ? member.name : member.name.replace(rancherSuffix, '');
  return distribution && /^\w[\w.-]*$/.test(node) ? node : peerHost(member);
}

/** Any name will do for a restore: a member announces its own when it starts. */
const nameOf = (member: Member): string => member.name || peerHost(member);

const peerHost = ({ peerUrls: [url = ''] }: Member): string => new URL(url).hostname;
