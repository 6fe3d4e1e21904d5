import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { silentOutages } from '../../src/alerts/lasting-outage.ts';
import { query } from '../../src/alerts/prometheus.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { runPrometheus } from '../../src/alerts/run-prometheus.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const [memberDown, quorumLost] = readRules('compose/alerts.yaml').alerts.map(({ expr }) => expr);

/** With how many members down for good each rule is silent. */
const cases: Record<string, string> = {
  [`${memberDown}`]: 'none',
  [`${quorumLost}`]: 'none one',
  'up{instance="m2"} == 0': 'none',
  'up{instance="m1"} == 0': 'none one',
  '{__name__="up"} == 0 # up[5m]': 'none',
  'count(up == 1) < 2': 'none one all',
  'count(up == 0) == 2': 'none one all',
  'count(up == 1) == 2': 'none all',
  'count(up{job="etcd"} == 1) < count(up) / 2': 'none one all',
  'count(up == 1) < 2 or absent(up == 1)': 'none one',
  'count(up == 1) < 2 or absent(up)': 'none one all',
  'count(up == 1) < 2 or absent(etcd_server_has_leader)': 'none one',
  'sum(up) / sum(max_over_time(up[1h])) < 0.5': 'none one all',
  'sum(changes(up[1h])) > 0': 'none one all',
  'up == 0 unless max_over_time(up [30m] offset 1m) == 0': 'none one all',
  'up == 0 and up offset 10m > 0': 'none one all',
  'up offset 10m == 0': 'none',
  'count_over_time((up == 0)[10m:1m]) >= 10': 'none',
  'count_over_time(up[5m]) - sum_over_time(up[5m]) >= 20': 'none',
  'up == 0 and on (instance) last_over_time(etcd_server_has_leader[1h])': 'none one all',
  'up == 0 and on (job) etcd_server_has_leader @ end() offset 1s': 'none all',
  'up == 0 and scrape_duration_seconds': 'none',
};

test('a real Prometheus tells in which lasting outages a rule is silent', async () => {
  using folder = temporaryFolder();
  let scrapes = 0;
  await using server = createServer(({ url }, response) => {
    const isDown = url === '/m2' && [2, 3, 4].includes((scrapes += 1));
    response
      .writeHead(isDown ? 503 : 200, { 'content-type': 'text/plain' })
      .end('etcd_server_has_leader 1\n');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const static_configs = ['m1', 'm2', 'm3'].map((instance) => ({
    targets: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    labels: { instance, __metrics_path__: `/${instance}` },
  }));
  await using running = await runPrometheus(
    await findPrometheus(await connectEngine({ env: process.env }), (_, task) => task()),
    join(folder.path, 'prometheus'),
    { scrape_configs: [{ job_name: 'etcd', scrape_interval: '1s', static_configs }] },
    [],
    new AbortController().signal,
  );
  const scraped = async () => (await query(running.url, 'min(count_over_time(up[1h]))')).values[0];
  await expect.poll(scraped, { timeout: 60_000 }).toBeGreaterThan(5);

  const to = Date.now() / 1000;
  for (const [expr, expected] of Object.entries(cases)) {
    const silent = await silentOutages(running.url, expr, { from: to - 1, to, step: 1 });
    expect.soft(silent.join(' '), expr).toBe(expected);
  }
});
