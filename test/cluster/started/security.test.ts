import { createServer } from 'node:tls';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { accessFrom, createSecurity } from '../../../src/cluster/started/security.ts';
import { parseClusterSpec } from '../../../src/cluster/spec.ts';
import { getHttp } from '../../../src/etcd/get-http.ts';

test('a cluster without TLS and authentication has no files', async () => {
  const security = await createSecurity(parseClusterSpec({}));
  expect(security).toMatchObject({ root: {}, application: {}, passwords: undefined });
  expect(await security.filesFor('m1', [])).toEqual({});
});

test('passwords differ, and printing the access does not show them', async () => {
  const { root, application, passwords, filesFor } = await createSecurity(
    parseClusterSpec({ auth: true }),
  );
  expect(passwords?.root()).not.toBe(passwords?.application());
  expect(application.credentials?.password()).toBe(passwords?.application());
  expect(JSON.stringify({ root, application, passwords })).not.toContain(passwords?.root());
  const files = await filesFor('m1', []);
  expect(accessFrom(files).credentials?.password()).toBe(passwords?.root());
});

test('a member accepts only clients with a certificate of its authority, at its own address', async () => {
  const spec = parseClusterSpec({ tls: true });
  const { root, filesFor } = await createSecurity(spec);
  const files = await filesFor('m1', ['127.0.0.1']);
  const server = createServer(
    {
      ca: files['ca.pem'],
      cert: files['member.pem'],
      key: files['member-key.pem'],
      requestCert: true,
    },
    (socket) => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'),
  );
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ask = (access: typeof root) => getHttp({ address, ...access }, '/', 5000);
  expect(await ask(accessFrom(files))).toMatchObject({ status: 200, body: 'ok' });
  const { root: stranger } = await createSecurity(spec);
  const { ca } = root.tls ?? {};
  await expect(ask({ tls: { ...stranger.tls, ...(ca && { ca }) } })).rejects.toThrow();
  server.close();
});

test('accepts a certificate without the dialled address only on request', async () => {
  const { root, authority } = await createSecurity(parseClusterSpec({ tls: true }));
  const server = createServer({ ...(await authority?.clientWith(['m1'])) }, (socket) =>
    socket.end('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'),
  );
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ask = () => getHttp({ address, ...root }, '/', 5000);
  await expect(ask()).rejects.toThrow(/altnames/);
  authority?.acceptAnyName();
  expect(await ask()).toMatchObject({ status: 200 });
  server.close();
});
