import { expect, test } from 'vitest';
import { silentOutages } from '../../src/alerts/lasting-outage.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { expanded } from '../../src/alerts/recording-rule.ts';
import { scrapingPrometheus } from '../fixtures/scraping-prometheus.ts';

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

test(
  'a real Prometheus tells in which lasting outages a rule is silent',
  { tags: ['long'] },
  async () => {
    let scrapes = 0;
    await using prometheus = await scrapingPrometheus((member) =>
      member === 'm2' && [2, 3, 4].includes((scrapes += 1))
        ? undefined
        : 'etcd_server_has_leader 1\n',
    );
    for (const [expr, expected] of Object.entries(cases)) {
      const silent = await silentOutages(prometheus.url, expr, prometheus.range);
      const firing = (['none', 'one', 'two', 'all', 'only-up'] as const).filter(
        (each) => !silent.includes(each),
      );
      expect.soft(firing.join(' '), expr).toBe(expected);
    }
  },
);

test('the exporter of backups does not count as a member', async () => {
  await using prometheus = await scrapingPrometheus(
    () => 'etcd_server_has_leader 1\n',
    ['backups'],
  );
  const twoDown = 'count(up{job="etcd"} == 0) == 2';
  expect(await silentOutages(prometheus.url, twoDown, prometheus.range)).toEqual([
    'none',
    'one',
    'all',
    'only-up',
  ]);
});
