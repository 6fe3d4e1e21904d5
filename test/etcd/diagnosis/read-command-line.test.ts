import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { readCommandLine } from '../../../src/etcd/diagnosis/read-command-line.ts';

test.each([
  ['--force-new-cluster --name m1', { isForced: true }],
  ['--force-new-cluster=false', {}],
  ['--force-new-cluster-bump-amount=5', {}],
  ['--force-new-cluster --config-file etcd.yaml', {}],
  ['--initial-cluster-state new --initial-cluster a=b', { initialCluster: 'a=b' }],
  ['-initial-cluster=a=b', { initialCluster: 'a=b' }],
])('etcd %s', async (flags, told) => {
  await using server = createServer((_, response) =>
    response.end(JSON.stringify({ cmdline: ['etcd', ...flags.split(' ')] })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await readCommandLine({ address: `127.0.0.1:${port}` })).toEqual(told);
});
