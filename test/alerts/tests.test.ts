import { expect, test } from 'vitest';
import { everySeconds } from '../../src/alerts/setups.ts';
import { alertTests, testsFor } from '../../src/alerts/tests.ts';
import { durationMs } from '../../src/lib/duration.ts';
import { ruleOf } from '../fixtures/alert-tests.ts';

const slow = 'histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))';

test.for([
  [`${slow} > 0.5 and on (instance) etcd_server_is_leader == 1`, ['disk-slow']],
  [`${slow} * on (instance) etcd_server_is_leader > 0.5`, ['disk-slow']],
  [`${slow} > 0.5 unless on (job) min_over_time(up[15m]) == 0`, ['disk-slow']],
  ['etcd_server_has_leader == 0 and on (instance) (up == 1)', ['quorum-lost']],
  ['up == 1 unless etcd_server_has_leader == 1', ['quorum-lost']],
  ['sum(max_over_time(etcd_server_is_leader[1m])) < 1', ['quorum-lost']],
  ['changes(etcd_server_is_leader[15m]) > 3', ['leader-changes']],
  ['up == 0 and on (instance) node_uname_info', ['member-down']],
  ['up == 0 or etcd_server_has_leader == 0', ['member-down', 'quorum-lost']],
  ['COUNT(up == 0) > 1', ['member-down', 'quorum-lost']],
  [
    'etcd_mvcc_db_total_size_in_use_in_bytes / etcd_mvcc_db_total_size_in_bytes < 0.5',
    ['space-unused'],
  ],
  ['etcd_disk_defrag_inflight == 1', []],
  ['absent(up == 1)', []],
] as const)('the warning %s needs the faults %j', ([expr, ids]) => {
  const faults = testsFor(ruleOf(expr)).filter(({ moves }) => moves);
  expect(faults.map(({ id }) => id)).toEqual(ids);
});

test('every leader of the transfer test stays long enough to be scraped', () => {
  const { set = [] } = alertTests.find(({ id }) => id === 'transfer') ?? {};
  const pace = set.find((each) => each.startsWith('pace='))?.slice('pace='.length);
  expect(durationMs(pace ?? 0)).toBeGreaterThan(everySeconds * 1000);
});
