import { expect, test } from 'vitest';
import { metricsOf, testsThatMove } from '../../src/alerts/tests.ts';
import { judged, ruleOf } from '../fixtures/alert-tests.ts';

const last = 'drill_backup_last_success_timestamp_seconds';

test.for([
  [`time() - ${last} > 7200 or absent(${last})`, ['timers-stopped', 'timers-missing']],
  [`absent_over_time(${last}{job="hosts"}[10m])`, ['timers-missing']],
  ['drill_backup_size_bytes < 1000', []],
] as const)('%s must fire in %j', ([expr, ids]) => {
  expect(testsThatMove(metricsOf(expr)).map(({ id }) => id)).toEqual(ids);
});

test('a rule about backups is not right if it stays silent, or reads the clock for more than their age', () => {
  const rule = ruleOf(`time() - ${last} > 26 * 3600 * 1000`);
  expect(judged(rule, { 'timers-stopped': { spans: [] } }).findings[0]?.code).toBe('missed');
  const onWorkdays = ruleOf(`time() - ${last} > 26 * 3600 and on () day_of_week() > 0`);
  expect(judged(onWorkdays).findings[0]?.code).toBe('cannot-tell');
});
