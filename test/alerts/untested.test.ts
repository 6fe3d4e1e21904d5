import { expect, test } from 'vitest';
import { readRules } from '../../src/alerts/read-rules.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import { silentIn, tooLateIn } from '../../src/alerts/untested.ts';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

test.for([
  ['quorum-lost', 'count by (job) (up{job="etcd"} == 1) < 2', true],
  ['quorum-lost', 'count(up == 1) <= count(up) / 2', true],
  ['quorum-lost', 'count(up == 1) < 2 or absent(up == 1)', false],
  ['quorum-lost', '(count(up == 1) or vector(0)) < 2', false],
  ['quorum-lost', 'sum(up == bool 1) < (count(up) + 1) / 2', false],
  ['quorum-lost', 'count(up == 0) > count(up) / 2', false],
  ['quorum-lost', 'etcd_server_has_leader == 0 and up == 1', false],
  ['quorum-lost', 'up{job="node"} > 0 and on (host) up{job="etcd"} == 0', false],
  ['quorum-lost', 'count(up == 1) < 2 or absent(up)', true],
  ['quorum-lost', 'count(up == 1) < 2 or absent(etcd_server_id)', false],
  ['quorum-lost', 'sum(etcd_server_has_leader) < count(up) / 2', true],
  ['quorum-lost', 'sum(up) / sum(max_over_time(up[1h])) < 0.5', true],
  ['quorum-lost', 'sum(up) / count(up) < 0.5', false],
  ['quorum-lost', 'sum(up) < 2 and max(etcd_server_has_leader) == 0', true],
  ['quorum-lost', 'etcd_server_has_leader == 0 and up > 0', false],
  ['member-down', 'up == 0 and changes(up[1h]) > 0', true],
  ['member-down', 'up == 0 and on (job, instance) changes(up[1h]) > 0', true],
  ['member-down', 'max(changes(up[1h])) by (pod) > 0', true],
  ['member-down', 'count without (instance) (up == 1) == 2', false],
  ['member-down', 'up < scalar(up > 0)', false],
  ['member-down', 'up == 0 and up offset 10m > 0', true],
  ['member-down', 'avg_over_time(up[5m]) < 0.5', false],
  ['member-down', 'up == 0 unless etcd_maintenance', false],
  ['member-down', 'count(up == 1) == 2', false],
  ['member-down', 'up == 0 and on (job) up > 0', false],
  ['disk-slow', 'up > 0 and etcd_disk_x > 1', false],
] as const)('after the test %s, %s falls silent: %s', ([id, expr, isSilent]) => {
  const of = alertTests.find((each) => each.id === id)!;
  expect(silentIn({ expr }, of) !== undefined).toBe(isSilent);
});

test('a rule that fired and cleared is right only in part if a longer outage silences it', () => {
  const rule = { ...down, expr: 'delta(up[1h]) < 0' };
  const fired = tested('member-down', rule, [firing(2 * minute, 12 * minute)]);
  expect(worst(rule, fired, ...silentTests(rule))).toMatchObject({
    state: 'part',
    text: expect.stringMatching(/, but it is silent once a member stays down$/),
  });
});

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
  ['cert_expiry - time() < 1d12h', 0, false],
] as const)('%s for %i ms fires too late: %s', ([expr, forMs, isLate]) => {
  expect(tooLateIn({ expr, forMs }) !== undefined).toBe(isLate);
});

test('the rules of drill have neither flaw', () => {
  const { alerts } = readRules('compose/alerts.yaml');
  const flawsOf = (rule: (typeof alerts)[number]) => [
    tooLateIn(rule),
    ...alertTests.map((each) => silentIn(rule, each)),
  ];
  expect(new Set(alerts.flatMap(flawsOf))).toEqual(new Set([undefined]));
});
