import { expect, test } from 'vitest';
import { firingExpiries, lateExpiryIn } from '../../src/alerts/expiring-certificate.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { ruleOf } from '../fixtures/alert-tests.ts';
import { scrapingPrometheus } from '../fixtures/scraping-prometheus.ts';

const [shipped] = readRules('compose/alerts.yaml', ['EtcdCertificateExpires']).alerts;

/** Whether each rule warns in time. */
const cases: Record<string, boolean> = {
  [`${shipped?.expr}`]: true,
  '(END - time()) / 86400 < 30': true,
  'last_over_time(END[10m]) - time() < 30 * 86400 > 86400': true,
  'END - timestamp(END) < 7200': true,
  'END < time()': true,
  'END - time() < 3600': false,
  'min(END{job=~".*etcd.*"}) - time() < 30': false,
  'END - time() < 30 > 5': false,
  'abs(END - time()) < 1800 or absent(END)': false,
};

test('a real Prometheus tells whether a rule fires an hour before a certificate expires', async () => {
  const metric = 'probe_ssl_earliest_cert_expiry';
  await using prometheus = await scrapingPrometheus(() => `${metric} ${Date.now() / 1000}\n`);
  for (const [expr, isInTime] of Object.entries(cases)) {
    const rule = ruleOf(expr.replaceAll('END', metric));
    const firing = await firingExpiries(prometheus.url, rule.expr, prometheus.range);
    expect.soft(lateExpiryIn(rule, firing) === undefined, expr).toBe(isInTime);
  }
});
