import type { X509Certificate } from 'node:crypto';
import { isRoot, namesItsIssuer, pathLengthOf } from './certificate-fields.ts';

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
    if (last === undefined || isRoot(last)) return [path];
    const signers = [...trusted, ...(isTrusted(last) ? [] : sent)].filter(
      (each) => signs(each, last) && !path.some(({ raw }) => raw.equals(each.raw)),
    );
    return signers.length === 0 ? [path] : signers.flatMap((each) => extend([...path, each]));
  };
  const all = extend(sent.slice(0, 1)).map((path) => {
    const verified = path.slice(0, path.findIndex(isTrusted) + 1 || undefined);
    return { path, verified, isSigned: path.some(isTrusted), flaw: flawOf(verified) };
  });
  const bestAt = (atMs: number) =>
    all.reduce((best, each) => (compare(each, best, atMs) > 0 ? each : best));
  // A renewal may be sent before it begins. It counts if it takes over without a gap.
  const now = bestAt(Date.now());
  return { ...now, path: bestAt(Math.max(Date.now(), endsOf(now)[0] ?? Infinity)).path };
}

/** Tools give all their authorities the same name. */
const signs = ({ subject, publicKey }: X509Certificate, signed: X509Certificate): boolean =>
  subject === signed.issuer && signed.verify(publicKey);

function flawOf(path: Certificates): string | undefined {
  if (path.some((each, at) => at + 1 < path.length && !namesItsIssuer(each, path[at + 1] ?? each)))
    return 'has an authority whose name is encoded differently in its own certificate, as after a renewal with another tool';
  const allowed = path.slice(1).map(pathLengthOf);
  if (allowed.includes(-1)) return 'is signed by a certificate without `CA:TRUE` or `keyCertSign`';
  return allowed.some((most, below) => below > most)
    ? 'has more intermediate authorities than the `pathlen` of an authority allows'
    : undefined;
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
