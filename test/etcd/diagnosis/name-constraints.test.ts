import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { certificatePath } from '../../../src/etcd/diagnosis/certificate-path.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** A new certificate with this extension; `folder` gets its key. */
function issue(folder: string, name: string, extension: string, ...signer: string[]): string {
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key -subj /CN=${name}.other -addext ${extension}`;
  const options = { cwd: folder, encoding: 'utf8', stdio: 'pipe' } as const;
  return execFileSync('openssl', [...words.split(' '), ...signer], options);
}

test.each([
  ['permitted;IP:10.0.0.0/255.0.0.0', 'IP:10.1.2.3,DNS:any', false],
  ['permitted;IP:10.0.0.0/255.0.0.0', 'IP:10.1.2.3,IP:127.0.0.1', true],
  ['permitted;IP:0.0.0.0/0.0.0.0', 'IP:::1', true],
  ['excluded;IP:10.0.0.0/255.0.0.0', 'IP:10.1.2.3', true],
  ['permitted;DNS:corp.example', 'IP:127.0.0.1', false],
  ['permitted;DNS:corp.example', 'DNS:corp.example,DNS:m1.CORP.example', false],
  ['permitted;DNS:corp.example', 'DNS:mycorp.example', true],
  ['permitted;DNS:.corp.example', 'DNS:corp.example', true],
  ['permitted;DNS:.corp.example,excluded;DNS:m2.corp.example', 'DNS:m1.corp.example', false],
  ['permitted;DNS:.corp.example,excluded;DNS:m2.corp.example', 'DNS:m2.corp.example', true],
  ['permitted;email:.corp.example', 'DNS:m1', false],
])('with the constraint %s, Go refuses %s: %s', (constraint, names, isRefused) => {
  using folder = temporaryFolder();
  const ca = issue(folder.path, 'ca', `nameConstraints=critical,${constraint}`);
  written(folder.path, ca, 'ca.pem');
  const own = issue(
    folder.path,
    'own',
    `subjectAltName=${names}`,
    '-CA',
    'ca.pem',
    '-CAkey',
    'ca.key',
  );
  const { flaw = '' } = certificatePath([new X509Certificate(own)], [new X509Certificate(ca)]);
  expect(flaw).toMatch(isRefused ? /name constraints/ : /^$/);
});
