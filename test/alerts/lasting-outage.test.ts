import { expect, test } from 'vitest';
import { silentIn, watchesMembers } from '../../src/alerts/lasting-outage.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import {
  down,
  firing,
  minute,
  silentTests,
  tested,
  valuesOf,
  worst,
} from '../fixtures/alert-tests.ts';

const spans = [firing(2 * minute, 12 * minute)];

const all = 'once all members stay down';
const guarded = 'etcd_server_has_leader == 0 and up > 0';

test.for([
  ['warning', 'up == 0', ['none', 'one'], 'once a member stays down'],
  ['warning', 'up == 0', ['none', 'two', 'all'], undefined],
  ['critical', 'sum(up) < 2', ['none', 'one', 'all'], all],
  ['critical', 'sum(up) < 2', ['two'], 'once two of three members stay down'],
  ['critical', 'sum(up) < 2', ['none', 'one'], undefined],
  ['critical', 'sum(etcd_server_has_leader) < sum(up)', ['all', 'only-up'], all],
  ['critical', 'sum by (cluster) (etcd_server_is_leader) < 1', ['all'], all],
  ['critical', guarded, ['all'], all],
  ['critical', guarded, ['none', 'all', 'only-up'], all],
  ['critical', guarded, ['all', 'only-up'], undefined],
] as const)('a %s rule %s that is silent with %j down', ([severity, expr, silentOutages, when]) => {
  const rule = { ...down, expr, severity };
  const others = severity === 'critical' ? [tested('member-down', rule, [])] : [];
  const id = severity === 'critical' ? 'quorum-lost' : 'member-down';
  const fired = tested(id, rule, spans, { silentOutages });
  const found = worst(rule, fired, ...others, ...silentTests(rule));
  expect(found?.state).toBe(when ? 'part' : 'right');
  expect(found?.text.split(', but it is silent ')[1]).toBe(when);
});

test('a series that drill lacks may make a rule fire in a lasting outage', () => {
  const rule = { ...down, expr: 'changes(up[1h]) > 0 or node_down' };
  const values = valuesOf(rule, 1, /^node_down$/);
  const fired = tested('member-down', rule, spans, { silentOutages: ['one'], values });
  expect(worst(rule, fired, ...silentTests(rule))?.state).toBe('open');
});

test.for([
  [['all'], true],
  [['none'], false],
] as const)(
  'a rule about the leader that is silent with %j down needs another: %s',
  ([silentOutages, needs]) => {
    const rule = {
      ...down,
      expr: 'max by (pod) (etcd_server_has_leader) == 0',
      severity: 'critical',
    };
    const tests = [
      tested('quorum-lost', rule, spans, { silentOutages }),
      tested('member-down', rule, []),
    ];
    const found = worst(rule, ...tests, ...silentTests(rule));
    expect([found?.state, found?.text.endsWith('all members down need another rule')]).toEqual([
      'right',
      needs,
    ]);
  },
);

test.for([
  ['quorum-lost', 'etcd_server_has_leader < on () group_left sum by (pod) (up)', true],
  ['quorum-lost', 'max by (instance) (etcd_server_has_leader) == 0', false],
  ['disk-slow', 'sum(up) < 2', false],
] as const)('in the test %s, %s must fire with all members down: %s', ([id, expr, mustFire]) => {
  const of = alertTests.find((each) => each.id === id)!;
  expect(silentIn(expr, of, ['all', 'only-up'])).toBe(mustFire ? all : undefined);
});

test('a warning about one member gets a note if it is silent with all members down', () => {
  const fired = tested('member-down', down, spans, { silentOutages: ['all'] });
  const found = worst(down, fired, ...silentTests(down));
  expect(found).toMatchObject({
    state: 'right',
    text: expect.stringMatching(/after its end; all members down need another rule$/),
  });
});

test('rules about the leader are checked, too', () => {
  expect(watchesMembers('sum(etcd_server_has_leader) < 2')).toBe(true);
});
