import { expect, test } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { requireUsableTls } from '../../src/etcd/require-usable-tls.ts';

const nameOf = (part: string): string => `--${part}`;

test('accepts files that belong together, and rejects all others before a connection', async () => {
  const { ca, issue } = await createAuthority('drill test');
  const [own, other] = [await issue({ commonName: 'a' }), await issue({ commonName: 'b' })];
  const usable = { ca: Buffer.concat([Buffer.from('# production\n'), ca]), ...own };
  expect(requireUsableTls(usable, nameOf)).toBe(usable);
  const marked = { ca: Buffer.concat([Buffer.from('\uFEFF'), ca]) };
  expect(requireUsableTls(marked, nameOf)).toBe(marked);
  expect(requireUsableTls({}, nameOf)).toEqual({});
  expect(() => requireUsableTls({ ca: own.key }, nameOf)).toThrow(
    '--ca has no certificate in PEM format. Are two files mixed up?',
  );
  expect(() => requireUsableTls({ cert: own.key, key: own.cert }, nameOf)).toThrow(
    '--cert has no certificate in PEM format.',
  );
  expect(() => requireUsableTls({ cert: own.cert, key: other.key }, nameOf)).toThrow(
    /^--key cannot be used with --cert \(.*key values mismatch\)\. Give the private key/,
  );
});
