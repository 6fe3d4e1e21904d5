import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import {
  addressesOf,
  probeAll,
  refuseRunning,
  restoredIds,
} from '../../../src/backup/restore/running-members.ts';

const checked = { oldClusterStopped: false };
const nameless = `${'x'.repeat(64)}.invalid`;

test('distinguishes refused connections from unresolvable names', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const urls = ['http://127.0.0.1:1', `http://${nameless}:2380`, `http://127.0.0.1:${port}`];
  const probed = await probeAll(addressesOf(urls, { isUnrelated: true }), []);
  server.close();
  expect(probed.map(({ answer }) => answer)).toEqual(['refused', 'unresolvable', 'accepted']);
  expect(() => refuseRunning(probed, checked)).not.toThrow();
});

test('a name that does not resolve does not count as stopped, unless the user says so', async () => {
  const probed = await probeAll(addressesOf([`http://${nameless}:2379`]), []);
  expect(() => refuseRunning(probed, checked)).toThrow(
    `Cannot check whether a member runs at ${nameless}:2379: no address found for ${nameless}. If the old cluster is stopped, for example because its pods are down, confirm that with \`--old-cluster-stopped\`.`,
  );
  expect(() => refuseRunning(probed, { oldClusterStopped: true })).not.toThrow();
});

test('only a member that this restore has created may run', async () => {
  const members = [{ peerUrls: ['http://10.0.0.1:2380'] }];
  const ids = restoredIds(members, 'drill-token');
  let listed = ids[0]?.id;
  const server = createHttpServer((_, response) =>
    response.end(`[{"id":${BigInt(`0x${listed}`)},"name":"m1"}]`),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  await using _ = server;
  const { port } = server.address() as AddressInfo;
  const probe = () => probeAll(addressesOf([`http://127.0.0.1:${port}`]), ids);
  expect(() => refuseRunning([], checked)).not.toThrow();
  const restored = await probe();
  expect(restored.map(({ answer }) => answer)).toEqual(['restored']);
  refuseRunning(restored, checked);
  listed = 'ab';
  const running = await probe();
  expect(running.map(({ answer }) => answer)).toEqual(['running']);
  // Nobody can confirm that a cluster is stopped which answers.
  for (const oldClusterStopped of [false, true])
    expect(() => refuseRunning(running, { oldClusterStopped })).toThrow(
      'the old cluster is still running',
    );
});

test('computes the ids that etcd gives to restored members', () => {
  // From `etcdutl snapshot restore` of 3.7.3.
  expect(restoredIds([{ peerUrls: ['http://10.0.0.1:2380'] }], 'drill-token')).toEqual([
    { id: 'dab1e9e75b6d2a0d', isLocal: false },
  ]);
});

test('restores no member a second time while the others run', async () => {
  const here = { peerUrls: ['http://127.0.0.2:2380'], dataDir: '/var/lib/etcd' };
  const ids = restoredIds([{ peerUrls: ['http://127.0.0.3:2380'] }, here], 'drill-token');
  let started = 1;
  await using server = createHttpServer((_, response) => {
    const members = ids.map(
      ({ id }, index) =>
        `{"id":${BigInt(`0x${id}`)}${index < started ? ',"clientURLs":["a"]' : ''}}`,
    );
    response.end(`[${members.join(',')}]`);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const addresses = addressesOf([`http://127.0.0.1:${(server.address() as AddressInfo).port}`]);
  refuseRunning(await probeAll(addresses, ids), checked);
  started = 2;
  const probed = await probeAll(addresses, ids);
  expect(() => refuseRunning(probed, { oldClusterStopped: true })).toThrow(
    'a member of this host has already run in it. To replace one lost member',
  );
});
