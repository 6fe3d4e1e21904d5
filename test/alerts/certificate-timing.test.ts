import { expect, test } from 'vitest';
import { readRules } from '../../src/alerts/read-rules.ts';
import { lateForCertificates } from '../../src/alerts/certificate-timing.ts';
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
  expect(lateForCertificates({ expr, forMs }) !== undefined).toBe(isLate);
});

test('no rule of drill fires too late', () => {
  const { alerts } = readRules('compose/alerts.yaml');
  expect(new Set(alerts.map(lateForCertificates))).toEqual(new Set([undefined]));
});
