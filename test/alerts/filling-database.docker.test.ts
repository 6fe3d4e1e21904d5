import { expect, test } from 'vitest';
import { firingFillings } from '../../src/alerts/filling-database.ts';
import { scrapingPrometheus } from '../fixtures/scraping-prometheus.ts';

const right = 'earlier full one-full';
const always = 'quarter third one-third earlier full one-full';

/** The sizes at which each rule would fire. */
const cases: Record<string, string> = {
  'SIZE{job="etcd"} / (QUOTA{job="etcd"} > 0) > 0.8': right,
  'SIZE / QUOTA > 0.99': 'full one-full',
  'SIZE / QUOTA > 0.3': 'third one-third earlier full one-full',
  '(last_over_time(SIZE[5m]) / last_over_time(QUOTA [5m])) * 100 > 95': 'full one-full',
  'avg_over_time(SIZE[1d]) / QUOTA > 0.8': right,
  'SIZE / on (instance) group_left QUOTA > 0.8 # SIZE[5m]': right,
  'predict_linear(SIZE[30d], 4 * 3600) > QUOTA': 'full one-full',
  'predict_linear(SIZE[1h:1m] offset 1m, 3600) > QUOTA': 'full one-full',
  'SIZE / QUOTA > 0.2 and predict_linear(SIZE[1h], 3600) > QUOTA': 'full one-full',
  '2 * SIZE - SIZE offset 1h > QUOTA': right,
  'delta(SIZE[10m]) / QUOTA > 0.1': 'earlier',
  'SIZE / QUOTA > 0.7 unless SIZE / QUOTA > 0.95': 'earlier',
  'SIZE / QUOTA > 1': '',
  'QUOTA / avg_over_time(SIZE[30m]) < 1': '',
  'QUOTA / avg_over_time(SIZE[1d]) < 1': '',
  'QUOTA / avg_over_time((SIZE)[1d:5m]) < 1': '',
  'predict_linear(SIZE[1h], 2 * 60) > QUOTA': '',
  'SIZE >= QUOTA or absent(QUOTA)': '',
  'QUOTA - SIZE < 1024 * 1024': '',
  'QUOTA unless SIZE / QUOTA < 1': '',
  'predict_linear(SIZE[1h], 4) > QUOTA': '',
  'SIZE / QUOTA * 100 > 0.95 and up == 1': always,
  '1 - SIZE / QUOTA < 0.8': always,
  'sum(SIZE) / max(QUOTA) > 0.8': 'third earlier full one-full',
  'sum(SIZE) > max(QUOTA)': 'third earlier full',
  'sum(SIZE) / (3 * max(QUOTA)) > 0.8': 'earlier full',
  'min by (job) (SIZE / QUOTA) > 0.8': 'earlier full',
  'SIZE / QUOTA > 0.8 and etcd_server_is_leader == 1': 'earlier full',
  'avg(SIZE) > 1e8': 'quarter third one-third earlier full',
};

test('a real Prometheus tells at which sizes a rule fires', { tags: ['long'] }, async () => {
  const named = (text: string): string =>
    text
      .replaceAll('SIZE', 'etcd_mvcc_db_total_size_in_bytes')
      .replaceAll('QUOTA', 'etcd_server_quota_backend_bytes');
  const metrics = 'SIZE 20480\nQUOTA 1e8\netcd_server_has_leader 1';
  await using prometheus = await scrapingPrometheus(
    (member) => named(`${metrics}\netcd_server_is_leader ${Number(member === 'm1')}\n`),
    ['backups'],
  );
  for (const [expr, expected] of Object.entries(cases)) {
    const firing = await firingFillings(prometheus.url, named(expr), prometheus.range);
    expect.soft(firing.join(' '), expr).toBe(expected);
  }
});
