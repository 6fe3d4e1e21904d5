import { expect, test } from 'vitest';
import { timeLimitIn, unmetIn } from '../../src/alerts/conditions.ts';
import { judgeRule } from '../../src/alerts/judge-rule.ts';
import {
  down,
  firing,
  minute,
  silentTests,
  tested,
  valuesOf,
  worst,
} from '../fixtures/alert-tests.ts';

test.each([
  [['(a)', '(b)'], 'part'],
  [['(a)'], 'open'],
])('one of two conditions has values, and Prometheus answered for %j: %s', (asked, state) => {
  const values = new Map([['(a)', { points: [] }]]);
  expect(unmetIn({ expr: 'a or b' }, [{ values }, { values, asked: new Set(asked) }])?.state).toBe(
    state,
  );
});

test.each([
  [undefined, 'part', 'was never true'],
  [new Set<string>(), 'open', 'cannot be evaluated alone'],
])('a rule with a condition without values, if %j were asked, is %s', (asked, state, why) => {
  const rule = { ...down, expr: 'up{job="etcd"} == 0 or up{job="etcd"} > 1' };
  const more = { values: valuesOf(rule, 1, /> 1/), ...(asked && { asked }) };
  const fired = tested('member-down', rule, [firing(2 * minute, 11 * minute)], more);
  expect(worst(rule, fired, ...silentTests(rule))).toMatchObject({
    state,
    text: expect.stringContaining(why),
  });
});

const age = 'time() - process_start_time_seconds';

test.each([
  [`up == 0 and (${age}) < 1800`, /older cluster/],
  [`up == 0 unless ${age} > 1800`, /older cluster/],
  ['up == 0 and process_start_time_seconds > time() - 1800', /older cluster/],
  [`up == 0 and ${age} > 60`, /^$/],
  [`up == 0 unless ${age} < 60`, /^$/],
  [`${age} < 300`, /^$/],
  [`(up == 0 unless a == 1) and ${age} < 1800`, /older cluster/],
  [`# unless it is new\n(up == 0 unless a == 1) and ${age} > 60`, /^$/],
  ['up == 0 and process_start_time_seconds - time() > -1800', /older cluster/],
  ['up == 0 and on() vector(time()) % 86400 > 28800', /time or the date/],
  ['up == 0 and on() day_of_week() < 6', /time or the date/],
  ['up == 0 unless on() vector(time()) > 1800000000', /time or the date/],
  ['up == 0 and timestamp(up) % 86400 > 28800', /time or the date/],
  ['probe_ssl_earliest_cert_expiry - time() < 86400', /^$/],
  ['holt_winters(a[5m], 0.5, 0.5) > 1', /^$/],
  ['up == 0 and on() hour() >= 8', /time or the date/],
  ['up{job="hour("} == 0', /^$/],
])('%s at another time', (expr, why) => {
  expect(timeLimitIn({ expr }) ?? '').toMatch(why);
});

const [isDown, backups] = [down.expr, 'etcd_disk_backend_snapshot_duration_seconds_count'];

test.each([
  [`${isDown} unless ${backups} > 0`, 'open'],
  [`${isDown} unless 0 < max(${backups})`, 'open'],
  [`${isDown} and ${backups} < 100`, 'open'],
  [`${isDown} and ${backups} == 0`, 'open'],
  [`${isDown} and ${backups} > 0`, 'right'],
  [`${isDown} unless increase(${backups}[30s]) > 0`, 'right'],
  [`${isDown} unless ${backups} > ${backups} offset 1m`, 'right'],
  [`${isDown} unless (etcd_server_id and ${backups}) > 0`, 'right'],
  [`${isDown} unless etcd_server_snapshot_apply_in_progress_total > 0`, 'right'],
])('%s is %s', (expr, state) => {
  const rule = { ...down, expr };
  const fired = tested('member-down', rule, [firing(2 * minute, 11 * minute)]);
  expect(worst(rule, fired, ...silentTests(rule))?.state).toBe(state);
});

test.each([
  [isDown, 'quorum-lost', 'open'],
  ['etcd_server_slow_apply > 1', 'disk-slow', 'right'],
])('with a template as its severity, %s in %s is %s', (expr, id, state) => {
  const rule = { ...down, expr, severity: '{{ $labels.tier }}' };
  const fired = tested(id, rule, [firing(2 * minute, 11 * minute)]);
  const results = judgeRule(rule, [fired, ...silentTests(rule)]);
  expect(results.find(({ run }) => run === id)?.state).toBe(state);
});
