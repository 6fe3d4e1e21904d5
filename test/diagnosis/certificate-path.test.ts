import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { expect, test } from 'vitest';
import { certificatePath } from '../../src/diagnosis/certificate-path.ts';
import { readCertificates } from '../../src/diagnosis/read-certificates.ts';
import { isAccepted } from '../../src/training/exercises/failed-handshakes.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const keys = {
  rsa: generateKeyPairSync('rsa', { modulusLength: 2048 }),
  ec: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  ed25519: generateKeyPairSync('ed25519'),
};

/** Runs `openssl req` with the key of an authority, and another one for a member. */
function issuer(folder: string, kind: keyof typeof keys) {
  const own = generateKeyPairSync('ed25519');
  for (const [name, { privateKey }] of [
    ['ca', keys[kind]],
    ['own', own],
  ] as const)
    written(folder, privateKey.export({ type: 'pkcs8', format: 'pem' }), `${name}.key`);
  written(folder, '[req]\ndistinguished_name=d\nstring_mask=default\n[d]\n', 'printable');
  return (name: 'ca' | 'own', flags = '') => {
    const role = name === 'ca' ? '-addext basicConstraints=CA:TRUE' : '-CA ca.pem -CAkey ca.key';
    const words = `req -x509 -key ${name}.key -subj /CN=${name} ${role} ${flags}`
      .split(' ')
      .filter(Boolean);
    const pem = execFileSync('openssl', words, { cwd: folder, stdio: 'pipe' });
    written(folder, pem, `${name}.pem`);
    return new X509Certificate(pem);
  };
}

test.each([
  ['rsa', '-sha256', undefined],
  ['ec', '-sha384', undefined],
  ['ed25519', '', undefined],
  ['ec', '-sha224', 'a signature of the kind ecdsa-with-SHA224'],
  ['ec', '-addext nameConstraints=permitted;DNS:corp.example', 'name constraints'],
  ['ec', '-addext subjectKeyIdentifier=critical,hash', 'the critical extension 2.5.29.14'],
  ['ec', '-addext certificatePolicies=1.2.3,1.2.3', 'the same policy twice'],
] as const)(
  'an authority with a key of %s and "%s" has the rare feature: %s',
  async (kind, flags, rare) => {
    using folder = temporaryFolder();
    const issue = issuer(folder.path, kind);
    const ca = Buffer.from(issue('ca', flags).toString());
    const cert = issue('own').toString();
    await using server = createServer({ cert, key: readFileSync(join(folder.path, 'own.key')) });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const [found] = await readCertificates([{ member: 'm1', address, tls: { ca } }]);
    expect([found?.isSigned, found?.rareFeature]).toEqual([true, rare]);
  },
);

test('Go refuses the renewal of an authority whose name another tool has encoded', () => {
  using folder = temporaryFolder();
  const issue = issuer(folder.path, 'ec');
  const [ca, own] = [issue('ca', '-config printable'), issue('own')];
  const renewed = issue('ca', '-days 900');
  expect(certificatePath([own], [renewed]).flaw).toContain('encoded differently');
  expect(certificatePath([own], [renewed, ca])).toMatchObject({ flaw: undefined, path: [own, ca] });
});

test.each([
  ['-config printable -days 900 -set_serial 5', '', true],
  ['-config printable -days 27', '', false],
  ['-days 900', '', false],
  ['-config printable -days 900', '-----BEGIN PRIVATE KEY-----', false],
])('in training, an authority renewed with %s and %j is accepted: %s', (flags, more, is) => {
  using folder = temporaryFolder();
  const issue = issuer(folder.path, 'ec');
  issue('ca', '-config printable');
  const own = issue('own', '-addext authorityKeyIdentifier=issuer:always').toString();
  const trusted = `${issue('ca', flags).toString()}${more}`;
  expect([false, true].map((isUnfit) => isAccepted(own, trusted, () => isUnfit))).toEqual([
    is,
    false,
  ]);
});
