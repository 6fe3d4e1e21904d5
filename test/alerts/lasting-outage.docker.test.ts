import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { silentOutages } from '../../src/alerts/lasting-outage.ts';
import { query } from '../../src/alerts/prometheus.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { expanded } from '../../src/alerts/recording-rule.ts';
import { runPrometheus } from '../../src/alerts/run-prometheus.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const [memberDown, quorumLost] = readRules('compose/alerts.yaml').alerts.map(({ expr }) => expr);

const withSums = (expr: string): string =>
  expanded(expr, [{ record: 'sums', expr: 'sum by (job) (up)', labels: {} }]);

/** The outages in which each rule would fire. m2 was down for a while, and m1 and m3 always had a leader. */
const always = 'one two all only-up';
const cases: Record<string, string> = {
  [`${memberDown}`]: always,
  [`${quorumLost}`]: 'all',
  'up{instance="m2"} == 0': always,
  '{__name__="up"} == 0 # up[5m]': always,
  'count(up == 1) < 2': 'two',
  'count(up == 0) == 2': 'two',
  'count(up == 1) == 2': 'one',
  'count(up{job="etcd"} == 1) < count(up) / 2': 'two',
  'count(up == 1) < 2 or absent(up == 1)': 'two all only-up',
  'count(up == 1) < 2 or absent(up)': 'two',
  'up and on (job) absent(etcd_server_has_leader{job="etcd"})': 'all',
  'etcd_server_has_leader and up > 0': 'none one two',
  'sum(up * on (instance) group_left etcd_server_has_leader) < 2': 'two only-up',
  'count by (job) (up) * on (job) group_right up == 0': always,
  [withSums('up * on (job) group_left sums == 0')]: always,
  [withSums('sums offset 15s < 2')]: 'two all only-up',
  'sum(up) / sum(max_over_time(up[1h])) < 0.5': '',
  'sum(changes(up[1h])) > 0': '',
  'up == 0 unless max_over_time(up [30m] offset 1m) == 0': '',
  'up == 0 and up offset 10m > 0': '',
  'up @ end() offset 10m == 0': always,
  'count_over_time((up == 0)[10m:1m]) >= 10': always,
  'count_over_time(up[5m]) - sum_over_time(up[5m]) >= 20': always,
  'up == 0 and on (instance) last_over_time(etcd_server_has_leader[1h])': 'only-up',
  'up == 0 and scrape_duration_seconds': always,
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
    const firing = (['none', 'one', 'two', 'all', 'only-up'] as const).filter(
      (each) => !silent.includes(each),
    );
    expect.soft(firing.join(' '), expr).toBe(expected);
  }
});
