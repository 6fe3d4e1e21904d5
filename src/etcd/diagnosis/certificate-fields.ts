import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';

/** What newer releases of Go refuse to parse. */
export const malformationsOf = (certificate: X509Certificate) => ({
  ...(certificate.serialNumber.startsWith('-') && { hasNegativeSerial: true }),
  ...(hasCriticalHint(certificate) && { hasCriticalHint: true }),
  ...(hasRepeatedPolicy(certificate) && { hasRepeatedPolicy: true }),
});

/** Node does not decode extensions: these are the identifiers of the three, followed by `critical`. */
const hasCriticalHint = ({ raw }: X509Certificate): boolean =>
  /(?:0603551d0e|0603551d23|06082b06010505070101)0101ff/.test(raw.toString('hex'));

/** The value of the extension with this identifier, in hexadecimal. */
export function extensionOf({ raw }: X509Certificate, identifier: string): Buffer | undefined {
  // The extensions are the last field of what is signed. Each has its identifier first, and its value last.
  const [extensions] = partsOf(partsOf(partsOf(partsOf(raw)[0])[0]).at(-1));
  return partsOf(extensions)
    .map((extension) => partsOf(extension))
    .flatMap((fields) =>
      fields[0]?.toString('hex') === identifier ? partsOf(fields.at(-1)) : [],
    )[0];
}

/** The two names as they are encoded, which is how Go compares them. OpenSSL ignores case and the type of a string. */
export function encodedNames({ raw }: X509Certificate): { issuer: string; subject: string } {
  const fields = partsOf(partsOf(partsOf(raw)[0])[0]).filter(({ tag }) => tag === sequence);
  const [, issuer = '', , subject = ''] = fields.map((field) => field.toString('hex'));
  return { issuer, subject };
}

const sequence = 0x30;

function hasRepeatedPolicy(certificate: X509Certificate): boolean {
  const list = extensionOf(certificate, '551d20');
  const policies = partsOf(list).map((policy) => partsOf(policy)[0]?.toString('hex'));
  return new Set(policies).size < policies.length;
}

/** RSA and ECDSA with SHA-1, SHA-256, SHA-384 or SHA-512, and Ed25519. */
const knownSignatures =
  /^(?:2a864886f70d0101(?:05|0b|0c|0d)|2b0e03021d|2a8648ce3d04(?:01|030[234])|2b6570)$/;
const pss = '2a864886f70d01010a';
/** The hash, the same one for the mask, and a salt of its length. */
const knownPss = [1, 2, 3].map((nth) => {
  const hash = `060960864801650304020${nth}(?:0500)?`;
  return new RegExp(
    `^a0..30..${hash}a1..30..06092a864886f70d01010830..${hash}a2030201${nth + 1}0$`,
  );
});

/** Whether Go cannot verify its signature. OpenSSL knows more kinds. */
export function hasUnknownSignature({ raw }: X509Certificate): boolean {
  const [, algorithm] = partsOf(partsOf(raw)[0]);
  const [kind = '', parameters = ''] = partsOf(algorithm).map((part) => part.toString('hex'));
  return kind === pss
    ? !knownPss.some((each) => each.test(parameters))
    : !knownSignatures.test(kind);
}

type Element = Buffer & { readonly tag: number };

/** The contents of the DER elements that follow each other in `der`. */
export function partsOf(der: Buffer = Buffer.alloc(0)): Element[] {
  const parts: Element[] = [];
  for (let at = 0; at + 2 <= der.length;) {
    const [tag, first] = [der.readUInt8(at), der.readUInt8(at + 1)];
    const start = at + 2 + (first < 0x80 ? 0 : first - 0x80);
    const length = der.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    at = start + (first < 0x80 ? first : length);
    parts.push(Object.assign(der.subarray(start, at), { tag }));
  }
  return parts;
}

const shortMs = 4 * 86_400_000;

/** Tools such as step-ca issue certificates for a day, and renew them all the time. */
export function shortLifetimeOf({ validFromDate, validToDate }: X509Certificate): {
  lifetimeMs?: number;
} {
  const lifetimeMs = validToDate.getTime() - validFromDate.getTime();
  return lifetimeMs <= shortMs ? { lifetimeMs } : {};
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

/** The authority key identifier, which Node does not decode, tells authorities with the same name apart. */
export function issuerOf({ issuer: name, raw }: X509Certificate): { name: string; keyId?: string } {
  const [, keyId] = /0603551d2304.{6,14}?8014(.{40})/.exec(raw.toString('hex')) ?? [];
  return { name, ...(keyId && { keyId }) };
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
