import { expect, test } from 'vitest';
import { jobMetrics } from '../../src/alerts/job-metrics.ts';
import { query } from '../../src/alerts/prometheus.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { scrapingPrometheus } from '../fixtures/scraping-prometheus.ts';

const rules = readRules('compose/alerts.yaml').alerts.filter(
  ({ group }) => group === 'etcd-backups',
);

function filesAfter(hours: number): string {
  const endedMs = Date.now() - hours * 3_600_000;
  const success = { endedMs, durationMs: 1, sizeBytes: 1, revision: 1 };
  return jobMetrics({ job: 'backup', name: 'my "etcd"', exitCode: 0, success, currentMs: endedMs });
}

test(
  'a real Prometheus finds a timer that has stopped, never worked or never started',
  { tags: ['long'] },
  async () => {
    const files: Record<string, string> = {
      m1: filesAfter(25),
      m2: filesAfter(27),
      m3: jobMetrics({ job: 'backup', name: 'new', exitCode: 3 }),
    };
    await using prometheus = await scrapingPrometheus((host) => files[host]);
    const firing: Record<string, number[]> = {};
    for (const { name, expr } of rules) {
      const { values } = await query(prometheus.url, `sort(${expr})`);
      firing[name] = values.map((seconds) => Math.round(seconds / 3600));
    }
    expect(firing).toEqual({
      EtcdBackupTooOld: [27, expect.closeTo(Date.now() / 3_600_000, -1)],
      EtcdChangesBehind: [25, 27],
      EtcdBackupMissing: [],
      EtcdRehearsalTooOld: [],
      EtcdRehearsalMissing: [0],
    });
  },
);
