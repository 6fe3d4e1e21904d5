import { type Cluster, withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { createAuthority } from '../cluster/started/authority.ts';
import { accessFolder } from '../cluster/tls-flags.ts';
import { openAdmin } from '../etcd/admin.ts';
import { type EtcdClient, type EtcdTarget, openClient } from '../etcd/client.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import { ownAddress } from '../lib/own-address.ts';

const folder = 'recovery';
const port = 2479;
const withinMs = 20_000;

/**
 * Works as `root` without a password. With client certificates, etcd takes the common name for the user, so a
 * certificate for `root` is enough. A cluster without TLS needs a member that accepts certificates on a second port:
 * it is restarted with one, and again afterwards.
 */
export async function asRootByCertificate(
  cluster: Pick<Cluster, 'authority' | 'extraElectionMs'>,
  member: Member,
  use: (root: EtcdClient) => Promise<void>,
): Promise<void> {
  const { authority } = cluster;
  const target = authority
    ? { ...member.application, tls: await authority.clientWith([]) }
    : await openSecondPort(member);
  await using root = openClient(target);
  const subject = `${member.name} to accept the certificate of root`;
  const wait = { subject, withinMs: withElection(cluster, withinMs), code: exitCode.violated };
  await eventually(wait, () => openAdmin(root).users());
  await use(root);
  if (authority) return;
  await member.kill();
  await member.restart();
}

async function openSecondPort(member: Member): Promise<EtcdTarget> {
  const { name } = member;
  const address = `${member.address}:${port}`;
  const authority = await createAuthority('drill-recovery');
  const { cert, key } = await authority.issue({ commonName: name, hosts: [member.address] });
  await member.addAccess(folder, { 'ca.pem': authority.ca, 'cert.pem': cert, 'key.pem': key });
  await member.kill();
  await member.restart({
    flags: [
      `--listen-client-urls=http://0.0.0.0:2379,https://0.0.0.0:${port}`,
      `--trusted-ca-file=${accessFolder}/${folder}/ca.pem`,
      `--cert-file=${accessFolder}/${folder}/cert.pem`,
      `--key-file=${accessFolder}/${folder}/key.pem`,
      '--client-cert-auth',
    ],
  });
  const wait = { subject: `${address} to be open`, withinMs, code: exitCode.inconclusive };
  await eventually(wait, () => ownAddress(address)).catch(() => {
    const message = `Cannot reach ${address}. Run drill on the Docker host, or add \`--tls\`, which needs no second port.`;
    throw new DrillError(message, exitCode.inconclusive);
  });
  const tls = { ca: authority.ca, ...(await authority.issue({ commonName: 'root' })) };
  return { member: name, address, tls };
}
