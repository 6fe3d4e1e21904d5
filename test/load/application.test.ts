import { getCACertificates } from 'node:tls';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { AuthenticateResponseSchema, RangeResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { loadStockClient, startApplication, stockOptions } from '../../src/load/application.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { certificateByIntermediate } from '../fixtures/intermediate-authority.ts';

test('without an authority of the user, the application has its certificate and trusts what drill trusts', () => {
  const tls = { cert: Buffer.from('certificate'), key: Buffer.from('key') };
  const { credentials } = stockOptions([{ address: '127.0.0.1:1', tls }]);
  expect(credentials).toMatchObject({ certChain: tls.cert, privateKey: tls.key });
  expect(credentials?.rootCertificate.toString()).toContain(getCACertificates()[0]);
});

test('the application trusts an intermediate authority, and no other', async () => {
  const root = await createAuthority('root');
  const { cert, key, intermediate } = await certificateByIntermediate(root, new Date('2099-01-01'));
  await using etcd = await startFakeEtcd(() => answer(RangeResponseSchema, {}), undefined, {
    cert,
    key,
  });
  const { Etcd3 } = await loadStockClient();
  const read = (ca: Buffer) => {
    const client = new Etcd3(stockOptions([{ address: etcd.address, tls: { ca } }]));
    return client
      .get('k')
      .string()
      .finally(() => client.close());
  };
  expect(await read(intermediate)).toBeNull();
  await expect(read((await createAuthority('other')).ca)).rejects.toThrow(/certificate/);
});

test('the application sends no password through a proxy', async () => {
  await using proxy = await startFakeEtcd(() => ({ code: 7, details: 'no tunnel' }));
  await using etcd = await startFakeEtcd((method) =>
    method === 'Authenticate'
      ? answer(AuthenticateResponseSchema, { token: 't' })
      : answer(RangeResponseSchema, {}),
  );
  vi.stubEnv('grpc_proxy', `http://${proxy.address}`).stubEnv('no_grpc_proxy', 'example.org');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { Etcd3 } = await loadStockClient();
  const credentials = { user: 'root', password: () => 'secret' };
  const client = new Etcd3(stockOptions([{ address: etcd.address, credentials }]));
  onTestFinished(() => client.close());
  expect(await client.get('k').string()).toBeNull();
});

test('the application uses a certificate that was renewed', { timeout: 30_000 }, async () => {
  const [old, next] = [await createAuthority('old'), await createAuthority('next')];
  const subject = { commonName: 'any', hosts: ['127.0.0.1'] };
  const asked = Promise.withResolvers<'asked'>();
  await using etcd = await startFakeEtcd(
    () => {
      asked.resolve('asked');
      return answer(RangeResponseSchema, {});
    },
    undefined,
    await next.issue(subject),
  );
  const tls = { ca: old.ca, ...(await old.issue(subject)) };
  const members = [{ name: 'm1', address: etcd.address, application: { tls } }];
  const application = await startApplication({ members, nowMs: () => performance.now() });
  onTestFinished(async () => void (await application.stop()));
  Object.assign(tls, { ca: next.ca, ...(await next.issue(subject)) });
  expect(await asked.promise).toBe('asked');
});
