import { expect, test } from 'vitest';
import { leftToOthers, notChecked } from '../../src/alerts/not-checked.ts';
import { alertTests } from '../../src/alerts/tests.ts';

test('names the labels that rules select, and each limit once', () => {
  const rules = [2, 2, 0].map((limit) => ({ expr: 'up{env="prod"} == 0', limit }));
  expect(notChecked(rules)).toEqual([
    expect.stringContaining('env="prod"'),
    expect.stringContaining('`limit: 2` is enough'),
  ]);
  expect(notChecked([{ expr: 'etcd_server_has_leader == 0', limit: 0 }])).toEqual([]);
});

test.for([
  ['member-down', 'count(up == 0) == 1', ['two', 'all'], 'two members down need another rule'],
  ['member-down', 'count(up == 1) < 3', ['all'], 'all members down need another rule'],
  ['member-down', 'up == 0', ['none'], undefined],
  ['disk-slow', 'etcd_disk_x > 1 and up == 1', ['two', 'all'], undefined],
  [
    'space-full',
    'etcd_mvcc_db_total_size_in_use_in_bytes > 1e8',
    [],
    'a file that is full of unused space needs another rule',
  ],
  ['space-full', 'etcd_mvcc_db_total_size_in_bytes > 1e8', [], undefined],
  ['space-unused', 'etcd_mvcc_db_total_size_in_use_in_bytes < 1e8', [], undefined],
] as const)('says what is left after %s with `%s`', ([id, expr, silentOutages, left]) => {
  const one = { test: alertTests.find((each) => each.id === id)!, silentOutages };
  expect(leftToOthers({ expr }, one)).toBe(left);
});

test.each([
  ['avg(up) < 0.35', true],
  ['up == 0', false],
  ['sum(etcd_server_proposals_pending) > 5', false],
])('says that `%s` may be for three members only: %s', (expr, isSaid) => {
  expect(notChecked([{ expr }]).join().includes('5 or 7')).toBe(isSaid);
});
