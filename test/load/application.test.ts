import { getCACertificates } from 'node:tls';
import { expect, test } from 'vitest';
import { stockOptions } from '../../src/load/application.ts';

test('without an authority of the user, the application has its certificate and trusts what drill trusts', () => {
  const tls = { cert: Buffer.from('certificate'), key: Buffer.from('key') };
  const { credentials } = stockOptions([{ address: '127.0.0.1:1', tls }]);
  expect(credentials).toMatchObject({ certChain: tls.cert, privateKey: tls.key });
  expect(credentials?.rootCertificate.toString()).toContain(getCACertificates()[0]);
});
