import type { Tls } from '../../etcd/connection.ts';
import type { CertificateFlaw } from '../certificate-authority.ts';
import { type Authority, createAuthority, type Subject } from './authority.ts';

const hourMs = 3_600_000;
const inHours = (hours: number): Date => new Date(Date.now() + hours * hourMs);

const subjects: Readonly<Partial<Record<CertificateFlaw, () => Partial<Subject>>>> = {
  expired: () => ({ validity: { notBefore: inHours(-48), notAfter: inHours(-24) } }),
  'not yet valid': () => ({ validity: { notBefore: inHours(24), notAfter: inHours(48) } }),
  'for another name': () => ({ hosts: ['other.example'] }),
  'for servers only': () => ({ usage: 'server' }),
  revoked: () => ({ revoked: true }),
};

/** A client's certificate with one flaw, or a valid one. The client trusts the cluster in any case. */
export async function clientWith(
  authority: Authority,
  hosts: readonly string[],
  flaw?: CertificateFlaw,
): Promise<Tls> {
  const { ca } = authority;
  if (flaw === 'missing') return { ca };
  // It has the same name: only the signature tells the two apart.
  const issuer = flaw === 'of another authority' ? await createAuthority('etcd-ca') : authority;
  const subject = flaw && subjects[flaw]?.();
  return { ca, ...(await issuer.issue({ commonName: 'root', hosts, ...subject })) };
}
