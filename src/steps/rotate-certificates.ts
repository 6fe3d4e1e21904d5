import { connect } from 'node:tls';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { CertificateAuthority } from '../cluster/certificate-authority.ts';
import type { Member } from '../cluster/member.ts';
import { tlsTo } from '../etcd/connection.ts';
import { type ResetConnections, resetConnections } from '../faults/network/connections.ts';
import type { Stage } from '../run/stage.ts';

const answersWithinMs = 3000;
const mostSkewMs = 30_000;

/** The authority of a cluster with TLS; throws for any other. */
export function requireAuthority({ cluster }: Pick<Stage, 'cluster'>): CertificateAuthority {
  if (cluster.authority) return cluster.authority;
  throw new DrillError('The cluster has no certificates: add `cluster: { tls: true }`.');
}

/**
 * Gives new certificates to all clients and, one after another, to the members. All connections of a member are reset,
 * and the certificate that it then shows is recorded (`certificate`).
 */
export async function rotateCertificates(
  stage: Pick<Stage, 'cluster' | 'observe' | 'step'>,
  title: string,
): Promise<void> {
  const { cluster, observe, step } = stage;
  const effect = 'all certificates were replaced';
  await step({ id: 'rotate', title, effect }, async () => {
    await requireAuthority(stage).renewClients();
    for (const member of cluster.members) {
      const expected = await member.renewCertificates();
      const { open, reset } = await reconnect(member);
      const wasKept = open.length > 0 && reset.length === 0;
      const [client, peer] = await Promise.all([
        shownAt(member, member.clientAddress),
        shownAt(member, `${member.address}:2380`),
      ]);
      observe('certificate', { expected, client, peer, ...(wasKept && { wasKept }) }, member);
    }
  });
}

/** How far a member's clock is ahead of this machine's. Throws if waiting for both would take too long. */
export async function clockAheadMs({ session }: Pick<Member, 'session'>): Promise<number> {
  const aheadMs = Number(await session.must('date +%s%3N')) - Date.now();
  if (Math.abs(aheadMs) <= mostSkewMs) return aheadMs;
  throw new DrillError(
    `The clocks of the Docker host and this machine differ by ${Math.round(Math.abs(aheadMs) / 1000)} s, so members and clients disagree on when a certificate expires. Set both clocks, and run again.`,
    exitCode.inconclusive,
  );
}

/** Resets all connections of a member, so that clients and peers show their certificates again. */
export const reconnect = (member: Member): Promise<ResetConnections> =>
  resetConnections(member, '( sport = 2379 or sport = 2380 or dport = 2380 )');

/** The serial number of the certificate that a port shows; empty if the port cannot be reached. */
export function shownAt({ client }: Pick<Member, 'client'>, address: string): Promise<string> {
  const { hostname, port } = new URL(`https://${address}`);
  const { tls = {} } = client.target;
  return new Promise((resolve) => {
    const socket = connect({
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port),
      ...tlsTo(address, tls),
      // The serial number says whose it is.
      rejectUnauthorized: false,
    });
    let none = '';
    const end = (serial: string): void => {
      socket.destroy();
      resolve(serial);
    };
    socket.setTimeout(answersWithinMs, () => end(none));
    socket.once('connect', () => (none = 'no certificate'));
    socket.once('secureConnect', () => end(socket.getPeerCertificate().serialNumber));
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' ? 'no certificate' : none),
    );
  });
}
