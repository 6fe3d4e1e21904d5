import type { X509Certificate } from 'node:crypto';
import { encodedNames, hasUnknownSignature, isRoot } from './certificate-fields.ts';
import { forbids } from './name-constraints.ts';

type Certificates = readonly X509Certificate[];

export interface CertificatePath {
  /** The certificate, then the authority that signed it, and so on, as far as they are known. */
  readonly path: Certificates;
  /** The part that Go verifies: up to the first trusted certificate. */
  readonly verified: Certificates;
  readonly isSigned: boolean;
  /** Why Go refuses the path, apart from dates and uses. */
  readonly flaw: string | undefined;
}

/** Go accepts a certificate if any path to a trusted one is valid, so only the best path counts. */
export function certificatePath(sent: Certificates, trusted: Certificates): CertificatePath {
  const isTrusted = ({ raw }: X509Certificate) => trusted.some((each) => each.raw.equals(raw));
  const extend = (path: Certificates): Certificates[] => {
    const last = path.at(-1);
    if (last === undefined || signs(last, last)) return [path];
    const signers = [...trusted, ...(isTrusted(last) ? [] : sent)].filter(
      (each) => signs(each, last) && !path.some(({ raw }) => raw.equals(each.raw)),
    );
    return signers.length === 0 ? [path] : signers.flatMap((each) => extend([...path, each]));
  };
  const all = extend(sent.slice(0, 1)).map((path) => {
    const verified = path.slice(0, path.findIndex(isTrusted) + 1 || undefined);
    const signed = verified.filter((each) => !isTrusted(each) && !isRoot(each));
    const flaw = signed.some(hasUnknownSignature) ? unknownSignature : flawOf(verified);
    return { path, verified, isSigned: path.some(isTrusted), flaw };
  });
  const bestAt = (atMs: number) =>
    all.reduce((best, each) => (compare(each, best, atMs) > 0 ? each : best));
  // A renewal may be sent before it begins. It counts if it takes over without a gap.
  const now = bestAt(Date.now());
  return { ...now, path: bestAt(Math.max(Date.now(), endsOf(now)[0] ?? Infinity)).path };
}

/** Tools give all their authorities the same name. */
const signs = ({ subject, publicKey }: X509Certificate, signed: X509Certificate): boolean =>
  folded(subject) === folded(signed.issuer) && signed.verify(publicKey);

/** As OpenSSL compares names. `flawOf` tells if Go sees a difference. */
const folded = (name: string | undefined = ''): string => name.toLowerCase().replace(/\\?\s+/g, '');

const unknownSignature =
  'relies on a kind of signature that Go does not know, such as SHA-224, SHA-3, or RSA-PSS with a salt of another length than its hash';

function flawOf(path: Certificates): string | undefined {
  const signers = path.slice(1);
  const names = path.map(encodedNames);
  if (names.slice(1).some(({ subject }, below) => subject !== names[below]?.issuer))
    return 'has an authority whose name is encoded differently in its own certificate, as after a renewal with another tool';
  if (signers.some((each) => !each.ca && !(each === signers.at(-1) && isVersion1(each))))
    return 'is signed by a certificate without `CA:TRUE` or `keyCertSign`';
  if (path.some((each, at) => path.slice(0, at).some((below) => forbids(each, below))))
    return 'has a name or address that the name constraints of its authority forbid';
  return signers.some((each, below) => below > pathLengthOf(each))
    ? 'has more intermediate authorities than the `pathlen` of an authority allows'
    : undefined;
}

/** Go accepts a root of version 1, which has no extensions, and the serial number as its first field. */
const isVersion1 = (certificate: X509Certificate): boolean =>
  /^(?:30(?:81..|82....|[0-7].)){2}02/.test(certificate.raw.toString('hex'));

/** Node does not decode the basic constraints. */
function pathLengthOf({ raw }: X509Certificate): number {
  const [, length] = /0603551d13(?:0101..)?040830060101ff0201(..)/.exec(raw.toString('hex')) ?? [];
  return length === undefined ? Infinity : Number.parseInt(length, 16);
}

const compare = (a: CertificatePath, b: CertificatePath, atMs: number): number =>
  Number(a.isSigned) - Number(b.isSigned) ||
  Number(!a.flaw) - Number(!b.flaw) ||
  Number(isValidAt(a, atMs)) - Number(isValidAt(b, atMs)) ||
  compareEnds(endsOf(a), endsOf(b));

const isValidAt = ({ path }: CertificatePath, atMs: number): boolean =>
  path
    .slice(1)
    .every((each) => each.validFromDate.getTime() <= atMs && atMs <= each.validToDate.getTime());

/** Paths may share the certificate that ends first. Then the next one decides. */
const compareEnds = (a: readonly number[], b: readonly number[]): number =>
  [...a, Infinity].map((end, nth) => end - (b[nth] ?? Infinity)).find(Boolean) ?? 0;

const endsOf = ({ path }: CertificatePath): number[] =>
  path
    .slice(1)
    .map(({ validToDate }) => validToDate.getTime())
    .toSorted((one, other) => one - other);
