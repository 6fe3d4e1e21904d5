import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { expect, test } from 'vitest';
import { certificatePath } from '../../../src/etcd/diagnosis/certificate-path.ts';
import { readCertificates } from '../../../src/etcd/diagnosis/read-certificates.ts';
import { isAccepted } from '../../../src/training/exercises/failed-handshakes.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const keys = {
  rsa: generateKeyPairSync('rsa', { modulusLength: 2048 }),
  ec: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  ed25519: generateKeyPairSync('ed25519'),
  ed448: generateKeyPairSync('ed448'),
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
      .filter(Boolean)
      .map((word) => word.replace('␣', ' '));
    const pem = execFileSync('openssl', words, { cwd: folder, stdio: 'pipe' });
    written(folder, pem, `${name}.pem`);
    return new X509Certificate(pem);
  };
}

const pss = '-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen';

test.each([
  ['rsa', '-sha256', false],
  ['rsa', '-sha512', false],
  ['rsa', '-sha224', true],
  ['rsa', '-sha3-256', true],
  ['rsa', `-sha256 ${pss}:32`, false],
  ['rsa', `-sha384 ${pss}:48`, false],
  ['rsa', `-sha512 ${pss}:64`, false],
  ['rsa', `-sha256 ${pss}:max`, true],
  ['rsa', `-sha256 ${pss}:32 -sigopt rsa_mgf1_md:sha384`, true],
  ['ec', '-sha384', false],
  ['ec', '-sha224', true],
  ['ed25519', '', false],
  ['ed448', '', true],
] as const)('Go refuses a signature by %s with %s: %s', (kind, flags, isRefused) => {
  using folder = temporaryFolder();
  const issue = issuer(folder.path, kind);
  const [ca, own] = [issue('ca', flags), issue('own', flags)];
  expect(certificatePath([own], [ca]).flaw ?? '').toMatch(isRefused ? /signature/ : /^$/);
  // Nobody verifies the signature of a root, or of a trusted certificate.
  expect(certificatePath([ca], []).flaw).toBeUndefined();
  expect(certificatePath([own], [own]).flaw).toBeUndefined();
});

test.each(['-config printable', '-subj /CN=CA', '-subj /CN=ca␣'])(
  'Go refuses the renewal of an authority that was made with %s',
  (flags) => {
    using folder = temporaryFolder();
    const issue = issuer(folder.path, 'ec');
    const [ca, own] = [issue('ca', flags), issue('own')];
    const renewed = issue('ca', '-days 900');
    expect(certificatePath([own], [renewed]).flaw).toContain('encoded differently');
    expect(certificatePath([own], [renewed, ca])).toMatchObject({
      flaw: undefined,
      path: [own, ca],
    });
  },
);

test('a signature that Go does not know is a flaw, whichever authority clients trust', async () => {
  using folder = temporaryFolder();
  const issue = issuer(folder.path, 'ec');
  issue('ca');
  const cert = issue('own', '-sha224').toString();
  await using server = createServer({ cert, key: readFileSync(join(folder.path, 'own.key')) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const [found] = await readCertificates([{ member: 'm1', address, tls: {} }]);
  expect(found?.chainFlaw).toContain('signature');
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
