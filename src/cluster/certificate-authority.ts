import type { Tls } from '../etcd/connection.ts';

/** Why members must refuse a client's certificate. */
export const certificateFlaws = [
  'of another authority',
  'expired',
  'not yet valid',
  'for another name',
  'for servers only',
  'revoked',
  'missing',
] as const;
export type CertificateFlaw = (typeof certificateFlaws)[number];

/**
 * Issues the certificates of a cluster with TLS. An authority is replaced in three steps: everybody trusts the next
 * one, it issues all certificates, and the old one is not trusted any more. After each, give new certificates to
 * clients and members (`Member.renewCertificates`).
 */
export interface CertificateAuthority {
  /** Gives drill's clients new certificates, which they show from their next connection on; `names` are optional. */
  renewClients(names?: readonly string[]): Promise<void>;
  /** Creates the next authority, which is trusted but issues nothing yet. */
  trustNext(): Promise<void>;
  /** The next authority issues all certificates. */
  useNext(): void;
  retireOld(): void;
  /** From their next connection on, drill's administrators accept certificates without the address that they dial. */
  acceptAnyName(): void;
  /** The private key of the authority that issues certificates, in PEM. */
  signingKey(): Buffer;
  /** Certificates issued from now on expire at this time; absent: in ten years. */
  expireAt(time?: Date): void;
  /** What a client named `root` shows, who is reached at `hosts`; valid without a flaw. */
  clientWith(hosts: readonly string[], flaw?: CertificateFlaw): Promise<Tls>;
}
