import { createSecureContext } from 'node:tls';
import { DrillError, explained } from '../lib/errors.ts';
import type { Tls } from './connection.ts';

/**
 * Throws if no connection can use these files: Node ignores an authority without a certificate, and throws on a wrong key
 * whenever it connects. `nameOf` says where a file comes from.
 */
export function requireUsableTls<T extends Tls>(
  tls: T,
  nameOf: (part: 'ca' | 'cert' | 'key') => string,
): T {
  for (const part of ['ca', 'cert'] as const)
    if (tls[part] && !certificate.test(tls[part].toString('latin1')))
      throw new DrillError(
        `${nameOf(part)} has no certificate in PEM format. Are two files mixed up?`,
      );
  const { cert, key } = tls;
  if (cert && key)
    explained(
      () => createSecureContext({ cert, key }),
      (reason) =>
        `${nameOf('key')} cannot be used with ${nameOf('cert')} (${reason}). Give the private key of this certificate, without a passphrase.`,
    );
  return tls;
}

/** Windows writes a byte order mark, which OpenSSL skips. */
const certificate = /^(\xEF\xBB\xBF)?-----BEGIN (TRUSTED |X509 )?CERTIFICATE-----/m;
