// @peculiar/x509 needs it, by its effect alone.
// oxlint-disable-next-line import/no-unassigned-import
import 'reflect-metadata';
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  CertificatePolicyExtension,
  X509Certificate as Decoded,
} from '@peculiar/x509';

/** Key usage, alternative names, basic constraints, policies and extended key usage. */
const usuallyCritical = ['2.5.29.15', '2.5.29.17', '2.5.29.19', '2.5.29.32', '2.5.29.37'];
const nameConstraints = '2.5.29.30';
const usualSignature = /^(sha(1|256|384|512)WithRSA|ecdsa-with-SHA(1|256|384|512)|ED25519)/i;

/** What Go may judge differently than OpenSSL, or than an older Go. */
export function rareFeatureOf(certificate: X509Certificate): string | undefined {
  const { signatureAlgorithm = 'unknown' } = certificate;
  if (!usualSignature.test(signatureAlgorithm))
    return `a signature of the kind ${signatureAlgorithm}`;
  const decoded = decode(certificate);
  if (decoded === undefined) return 'an encoding that drill cannot read';
  if (decoded.getExtension(nameConstraints)) return 'name constraints';
  const rare = decoded.extensions.find(
    ({ critical, type }) => critical && !usuallyCritical.includes(type),
  );
  if (rare) return `the critical extension ${rare.type}`;
  const policies = decoded.getExtension(CertificatePolicyExtension)?.policies ?? [];
  return new Set(policies).size < policies.length ? 'the same policy twice' : undefined;
}

/** Node does not decode extensions. Undefined if the library refuses one, which `rareFeatureOf` reports. */
function decode({ raw }: X509Certificate): Decoded | undefined {
  try {
    const decoded = new Decoded(new Uint8Array(raw));
    // The library decodes them on first use.
    return decoded.extensions && decoded;
  } catch {
    return undefined;
  }
}

/** How many intermediate authorities may follow this certificate; −1 if it may sign nothing. */
export function pathLengthOf(certificate: X509Certificate): number {
  const decoded = decode(certificate);
  // Go accepts a root of version 1, which has no extensions.
  if (decoded?.extensions.length === 0 && isRoot(certificate)) return Infinity;
  if (!certificate.ca) return -1;
  return decoded?.getExtension(BasicConstraintsExtension)?.pathLength ?? Infinity;
}

/** Go compares the encoded names, while OpenSSL ignores the type of a string. */
export function namesItsIssuer(certificate: X509Certificate, issuer: X509Certificate): boolean {
  const [named, own] = [decode(certificate)?.issuerName, decode(issuer)?.subjectName];
  if (!named || !own) return true; // `rareFeatureOf` reports it
  return Buffer.from(named.toArrayBuffer()).equals(Buffer.from(own.toArrayBuffer()));
}

const shortMs = 4 * 86_400_000;

/** Tools such as step-ca issue certificates for a day, and renew them all the time. */
export function shortLifetimeOf({ validFromDate, validToDate }: X509Certificate) {
  const lifetimeMs = validToDate.getTime() - validFromDate.getTime();
  return lifetimeMs <= shortMs ? lifetimeMs : undefined;
}

/** Hand-made certificates may have the same subject, but rarely use the curve that etcd picks. */
export const isAutomatic = (certificate: X509Certificate): boolean =>
  certificate.subject === 'O=etcd' &&
  certificate.publicKey.asymmetricKeyDetails?.namedCurve === 'secp521r1' &&
  isRoot(certificate);

export const isRoot = (certificate: X509Certificate): boolean =>
  certificate.verify(certificate.publicKey);

/** Go uses the last one. */
export const commonNameOf = (certificate: X509Certificate): string =>
  [certificate.toLegacyObject().subject?.CN ?? []].flat().at(-1) ?? '';

/** The identifier of its key tells authorities with the same name apart. */
export function issuerOf(certificate: X509Certificate): { name: string; keyId?: string } {
  const keyId = decode(certificate)?.getExtension(AuthorityKeyIdentifierExtension)?.keyId;
  return { name: certificate.issuer, ...(keyId && { keyId }) };
}

/** `serverAuth` and `anyExtendedKeyUsage`. */
const serverUses = ['1.3.6.1.5.5.7.3.1', '2.5.29.37.0'];

export function isForClientsOnly(certificate: X509Certificate): boolean {
  // Absent in certificates for any use, whatever its type says.
  const uses: readonly string[] | undefined = certificate.keyUsage;
  return uses !== undefined && !uses.some((use) => serverUses.includes(use));
}

/** By the rules of Go. OpenSSL refuses `*.etcd`. */
export function isFor(certificate: X509Certificate, url: string): boolean {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  if (isIP(host) > 0) return certificate.checkIP(host) !== undefined;
  const name = host.replace(/\.$/, '');
  return [name, name.replace(/^[^.]+\./, '*.')].some(
    (each) => certificate.checkHost(each, { subject: 'never', wildcards: false }) !== undefined,
  );
}
