import { expect, test } from 'vitest';
import { readRules } from '../../src/alerts/read-rules.ts';
import { badTimingIn } from '../../src/alerts/bad-timing.ts';
import { minute } from '../fixtures/alert-tests.ts';

test.for([
  ['cert_expiry < time() + 30', 0, true],
  ['time() - min(cert_expiry) > -30 and probe_success == 1', 0, true],
  ['cert_expiry - time() < 3600', 0, false],
  ['cert_expiry - time() < 3600', minute, true],
  ['(cert_expiry - time()) / 86400 < 30', minute, false],
  ['cert_expiry - time() < 86400 * 30 and cert_expiry - time() > 86400', 0, false],
  ['cert_expiry - time() < 86400 and on () hour() < 18', 0, false],
  ['cert_expiry_days < 30', 0, false],
  ['cert_expiry < time()', 0, false],
  ['round(cert_expiry - time()) < 600', 0, true],
  ['abs(cert_expiry - time()) < 30m or absent(cert_expiry)', 0, true],
  ['cert_expiry - timestamp(cert_expiry{job=~"(a|b)"}) < 30', 0, true],
  ['cert_expiry - timestamp(cert_expiry) < 30d', 0, false],
  ['cert_expiry - time() < 1d12h', 0, false],
] as const)('%s for %i ms fires too late: %s', ([expr, forMs, isLate]) => {
  expect(badTimingIn({ expr, forMs }) !== undefined).toBe(isLate);
});

test.for([
  ['SIZE / QUOTA > 1', true],
  ['SIZE >= QUOTA or absent(QUOTA)', true],
  ['(1 - SIZE / QUOTA) * 100 < 0.2', true],
  ['QUOTA - SIZE < 1024 * 1024', true],
  ['SIZE / QUOTA * 100 > 0.95', true],
  ['1 - SIZE / QUOTA < 0.8', true],
  ['SIZE / QUOTA > 0.5', false],
  ['QUOTA - SIZE < 2e9', false],
  ['SIZE / QUOTA > 0.2 and predict_linear(SIZE[1h], 3600) > QUOTA', false],
  ['(1 - SIZE / QUOTA) * 100 < 20', false],
  ['SIZE / QUOTA > 0.99', false],
  ['(last_over_time(SIZE[5m]) / last_over_time(QUOTA[5m])) * 100 > 95', false],
  ['predict_linear(SIZE[4h], 4 * 60 * 60) > QUOTA', false],
  ['SIZE + delta(SIZE[1h]) > QUOTA', false],
  ['SIZE > 8e9', false],
] as const)('%s fires too late or too early: %s', ([text, isLate]) => {
  const expr = text
    .replaceAll('SIZE', 'etcd_mvcc_db_total_size_in_bytes')
    .replaceAll('QUOTA', 'etcd_server_quota_backend_bytes');
  expect(badTimingIn({ expr, forMs: 0 }) !== undefined).toBe(isLate);
});

test('no rule of drill fires too late', () => {
  const { alerts } = readRules('compose/alerts.yaml');
  expect(new Set(alerts.map(badTimingIn))).toEqual(new Set([undefined]));
});
