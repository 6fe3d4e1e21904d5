import type { X509Certificate } from 'node:crypto';
import { extensionOf, partsOf } from './certificate-fields.ts';

/** By the DER tag of a kind of name: whether a name is within a constraint. */
const kinds: Readonly<Record<number, (name: Buffer, constraint: Buffer) => boolean>> = {
  // With a leading dot, only hosts below the domain are.
  0x82: (name, constraint) => {
    const [host, domain] = [name.toString().toLowerCase(), constraint.toString().toLowerCase()];
    return host === domain || host.endsWith(domain.replace(/^(?=[^.])/, '.'));
  },
  // The constraint is an address, followed by its mask.
  0x87: (address, range) =>
    range.length === 2 * address.length &&
    address.every(
      (byte, at) => ((byte ^ range.readUInt8(at)) & range.readUInt8(address.length + at)) === 0,
    ),
};

const [permitted, excluded] = [0xa0, 0xa1];

/** Whether an authority forbids a host name or address in a certificate. Unlike OpenSSL, Go ignores its subject. */
export function forbids(authority: X509Certificate, certificate: X509Certificate): boolean {
  const lists = partsOf(extensionOf(authority, '551d1e'));
  const constraints = (which: number, kind: number): Buffer[] =>
    partsOf(lists.find(({ tag }) => tag === which))
      .flatMap((subtree) => partsOf(subtree).slice(0, 1))
      .filter(({ tag }) => tag === kind);
  return partsOf(extensionOf(certificate, '551d11')).some((name) => {
    const isWithin = kinds[name.tag];
    if (isWithin === undefined) return false;
    const matches = (constraint: Buffer): boolean => isWithin(name, constraint);
    const allowed = constraints(permitted, name.tag);
    return (
      constraints(excluded, name.tag).some(matches) ||
      (allowed.length > 0 && !allowed.some(matches))
    );
  });
}
