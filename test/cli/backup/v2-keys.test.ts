import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { missingV2Keys } from '../../../src/cli/backup/v2-keys.ts';

/** What a backup of a member says that has these keys in the store of the v2 API. */
async function toldWith(...nodes: readonly object[]) {
  await using member = createServer((_, response) =>
    response.end(JSON.stringify({ action: 'get', node: { dir: true, nodes } })),
  );
  await once(member.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(member.address() as AddressInfo).port}`;
  const down = { member: 'm2', address: '127.0.0.1:1' };
  return await missingV2Keys([down, { member: 'm1', address }]);
}

const told = (text: string, isCertain: boolean) => ({
  message: expect.stringContaining(text),
  isCertain,
});

// github.com/coreos/etcd-operator/issues/1268
test('names the keys of the v2 API, which no snapshot contains', async () => {
  expect(await toldWith({ key: '/service', dir: true })).toEqual(
    told('lacks the keys of the v2 API', true),
  );
  expect(await toldWith()).toBeUndefined();
});

test('warns if the v2 API requires a login', async () => {
  await using server = createServer((_, response) => response.writeHead(401).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await missingV2Keys([{ member: 'm1', address }])).toEqual(
    told('users and any keys', true),
  );
});

test('says that it could not ask, if there may be keys and no port serves HTTP', async () => {
  const silent = [{ member: 'm1', address: '127.0.0.1:1' }];
  expect(await missingV2Keys(silent, true)).toEqual(
    told('could not ask for keys of the v2 API', false),
  );
  expect(await missingV2Keys(silent, false)).toBeUndefined();
});
