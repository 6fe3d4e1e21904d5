import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { metricsOnHost } from '../../../src/cluster/external/host-metrics.ts';
import { readMetrics } from '../../../src/etcd/read-metrics.ts';
import { withFlags } from '../../../src/etcd/settings.ts';

/** The host is this machine. */
const session = { must: async (script: string) => (await execa('sh', ['-c', script])).stdout };
const httpElsewhere = '--listen-client-http-urls=https://127.0.0.1:2382';

test('reads the metrics and the clock of a member of k3s on its host', async () => {
  await using server = createServer(({ url }, response) => {
    response.statusCode = url === '/metrics' ? 200 : 404;
    response.write('# HELP etcd_server_has_leader\n');
    response.end('etcd_server_has_leader 1\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const file = {
    'listen-metrics-urls': `http://127.0.0.1:${port}`,
    'listen-client-http-urls': 'https://127.0.0.1:2382',
  };
  const askMetrics = metricsOnHost(session, { ...withFlags([]), file });
  expect((await askMetrics?.())?.headers.date).toMatch(/ GMT$/);
  const target = { address: '127.0.0.1:1', askMetrics };
  expect((await readMetrics(target))?.metrics).toEqual({ etcd_server_has_leader: 1 });
});

test.each([
  [['--listen-metrics-urls=http://127.0.0.1:2381']],
  [['--listen-metrics-urls=https://127.0.0.1:2381', httpElsewhere]],
  [[httpElsewhere]],
])('leaves the metrics to the client port with %j', (flags) => {
  expect(metricsOnHost(session, withFlags(flags))).toBeUndefined();
});
