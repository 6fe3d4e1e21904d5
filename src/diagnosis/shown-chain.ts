import { X509Certificate } from 'node:crypto';
import { connect, type DetailedPeerCertificate, type TLSSocket } from 'node:tls';
import type { EtcdTarget } from '../etcd/client.ts';
import { tlsTo } from '../etcd/connection.ts';
import { routeTo } from '../etcd/route.ts';

const answersWithinMs = 3000;

export interface Shown {
  /** Its own certificate first; empty if the port cannot be reached. */
  readonly chain: readonly X509Certificate[];
  /** Whether etcd answered that it cannot load its certificate. */
  readonly isUnusable: boolean;
}

export const unreached: Shown = { chain: [], isUnusable: false };

/** The certificates that a port sends. */
export function shownBy({
  address,
  tls = {},
}: Pick<EtcdTarget, 'address' | 'tls'>): Promise<Shown> {
  const { hostname, port } = new URL(`https://${address}`);
  return new Promise((resolve) => {
    const socket = connect({
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || 443),
      path: routeTo(address)?.path,
      ...tlsTo(address, tls),
      rejectUnauthorized: false,
    });
    const end = (error?: NodeJS.ErrnoException): void => {
      const isUnusable = error?.code === 'ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR';
      resolve({ chain: chainOf(socket), isUnusable });
      socket.destroy();
    };
    socket.setTimeout(answersWithinMs, end);
    socket.once('secureConnect', end);
    socket.once('error', end);
  });
}

function chainOf(socket: TLSSocket): X509Certificate[] {
  const chain = new Map<string, X509Certificate>();
  // A root names itself as its issuer.
  for (
    let each: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
    each?.raw && !chain.has(each.fingerprint256);
    each = each.issuerCertificate
  )
    chain.set(each.fingerprint256, new X509Certificate(each.raw));
  const [own, ...issuers] = chain.values();
  // Node links only the first issuer with a name. This list has all that were sent, such as a renewed one.
  const renewed: X509Certificate[] = [];
  for (let each = own && socket.getPeerX509Certificate(); each; each = each.issuerCertificate) {
    const { fingerprint256, subject } = each;
    if (!chain.has(fingerprint256) && issuers.some((issuer) => issuer.subject === subject))
      renewed.push(each);
  }
  return own ? [own, ...renewed, ...issuers] : [];
}
