import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { errorsOf } from '../../src/alerts/record-alerts.ts';
import { recordSimulations } from '../../src/alerts/record-values.ts';

test('an alert has the error of a recording rule behind it', async () => {
  const rules = [{ name: 'x:up', type: 'recording', query: 'up', health: 'err', lastError: 'b' }];
  await using server = createServer((_, response) =>
    response.end(JSON.stringify({ data: { groups: [{ name: 'etcd', rules }] } })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const alert = { name: 'Down', group: 'etcd', active: [] };
  expect(
    await errorsOf(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, [
      { ...alert, index: 0, expr: 'up == 0', problem: 'a' },
      { ...alert, index: 1, expr: 'x:up == 0' },
      { ...alert, index: 2, expr: 'up == 0' },
    ]),
  ).toEqual([
    { rule: 'etcd#0', reason: 'a' },
    { rule: 'etcd#1', reason: '`x:up`: b' },
  ]);
});

test('a failed query for a simulation is recorded as an error of its rule', async () => {
  await using server = createServer((_, response) => response.writeHead(400).end('{}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const large = 'etcd_mvcc_db_total_size_in_bytes > 1e8';
  const alerts = ['etcd_disk_x > 1', 'up == 0', large].map((expr, index) => ({
    expr,
    group: 'a',
    index,
  }));
  const noted: [string, object][] = [];
  await recordSimulations(alerts, url, { from: 0, to: 1, step: 1 }, (...each) => noted.push(each));
  expect(noted).toMatchObject([
    ['alert-error', { rule: 'a#1', reason: expect.stringContaining('lasting outage') }],
    ['alert-outages', { expr: 'up == 0', silent: [] }],
    ['alert-error', { rule: 'a#2', reason: expect.stringContaining('other sizes') }],
    ['alert-fillings', { expr: large, firing: [] }],
  ]);
});
