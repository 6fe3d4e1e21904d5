import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { type Facts, factsOf } from '../../../src/diagnosis/upgrade/rule.ts';
import { cluster } from '../../fixtures/cluster-state.ts';
import { readV2Keys } from '../../../src/diagnosis/upgrade/read-v2-keys.ts';
import { confirmedV2Keys, v2Data } from '../../../src/diagnosis/upgrade/rules/v2-data.ts';

test.each([
  ['some', '3.6.16', 'some'],
  ['unknown', '3.6.16', 'none'],
  ['served', '3.6.16', 'served'],
  ['served', '3.5.35', 'none'],
  ['some', '3.4.45', 'none'],
  ['unread', '3.4.45', 'none'],
] as const)('with `--v2store-checked`, %s keys before %s count as %s', (seen, to, counted) => {
  expect(confirmedV2Keys(seen, to)).toBe(counted);
});

test.each([
  [200, 'served'],
  [404, 'unknown'],
  [401, 'locked'],
  [500, 'unread'],
])('a v2 API that answers %i without keys leaves them %s', async (status, keys) => {
  await using server = createServer((_, response) => response.writeHead(status).end('{"node":{}}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await readV2Keys([{ member: 'm1', address: `127.0.0.1:${port}` }])).toBe(keys);
});

test('finds the keys of fleet, which the v2 API does not list', async () => {
  await using server = createServer(({ url }, response) =>
    response.end(JSON.stringify({ node: { nodes: url === '/v2/keys/_coreos.com' ? [{}] : [] } })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await readV2Keys([{ member: 'm1', address: `127.0.0.1:${port}` }])).toBe('some');
});

test('an empty v2 API blocks the change to 3.6 while a member serves it', () => {
  const state = {
    clusterVersion: '3.5.0',
    v2Keys: 'served',
    members: [{ version: '3.5.35' }],
  } as unknown as Facts;
  expect(v2Data(state, '3.6.16')).toMatchObject([
    { first: expect.stringContaining('ETCD_ENABLE_V2') },
  ]);
  expect(v2Data(state, '3.5.35')).toEqual([]);
  expect(v2Data(state, '3.6.16')[0]?.first).toMatch(/user list.* Restart each/);
  const [locked] = v2Data({ ...state, v2Keys: 'locked' }, '3.6.16');
  expect(locked?.first).toMatch(/^Let programs.* auth disable/);
  expect(locked?.first).not.toContain('Restart');
});

test.each([
  ['--enable-v2', 'has keys'],
  ['--experimental-enable-v2v3=/v2', 'is replaced'],
])('if the v2 API serves keys with %s, its store %s', (flag, said) => {
  const all = { status: { version: '3.5.35' }, commandLine: [flag] };
  const facts = factsOf(cluster({ clusterVersion: '3.5.0', v2Keys: 'some', all }));
  expect(v2Data(facts, '3.6.16')[0]?.why).toContain(said);
});

test.for([
  ['3.5.35', 'true', 1],
  ['3.5.35', 'false', 0],
  ['3.6.16', 'true', 0],
] as const)(
  'despite the confirmation, %s with enable-v2: %s has %i refusals',
  ([version, value, count]) => {
    const members = [{ version, settings: { 'enable-v2': value } }];
    const state = { clusterVersion: '3.5.0', v2Keys: 'none', members };
    expect(v2Data(state as unknown as Facts, '3.6.16')).toHaveLength(count);
  },
);
