import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { expect, test, vi } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { findExpiredPeers } from '../../src/diagnosis/expired-peers.ts';

test.for([
  ['names a peer certificate that has expired', '2001-01-01', ['expired-certificates']],
  ['accepts a valid peer certificate', new Date().toISOString(), []],
] as const)('%s', async ([, issuedAt, codes]) => {
  vi.setSystemTime(issuedAt);
  const own = await createAuthority('etcd')
    .then((authority) => authority.issue({ commonName: 'm1', hosts: ['127.0.0.1'] }))
    .finally(() => vi.useRealTimers());
  await using server = createServer({ ...own, requestCert: true });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const found = await findExpiredPeers([{ name: 'm1', address }]);
  expect(found.map(({ code }) => code)).toEqual(codes);
});
