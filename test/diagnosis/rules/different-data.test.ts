import { expect, test } from 'vitest';
import { down, findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const from = (...names: string[]) => ({ data: { differsFrom: names.map((name) => `${name}-id`) } });
const oddM1 = { m1: from('m2', 'm3'), m2: from('m1'), m3: from('m1') };
const unhashed = { data: { hash: undefined } };

test.for<Case>([
  ['the same data', {}, 'passed'],
  ['one odd member', oddM1, 'failure minority m1'],
  [
    'three different ones',
    { m1: from('m2', 'm3'), m2: from('m1', 'm3'), m3: from('m1', 'm2') },
    'failure no-majority',
  ],
  [
    'two that differ, and agree with the third',
    { m1: from('m2'), m2: from('m1') },
    'failure unclear',
  ],
  [
    'a third that hides its leases',
    {
      m1: { data: { differsFrom: ['m2-id'], lacks: 'a lease' } },
      m2: from('m1'),
      m3: { data: { hidesUsersOrLeases: true } },
    },
    'failure no-majority',
  ],
  ['authentication off on one', { withoutAuth: ['m3'] }, 'failure different-auth m3'],
  ['unlisted users', { m3: { data: { hidesUsersOrLeases: true } } }, 'unseen users-and-leases'],
  ['no hashes for this user', { lacksRoot: true, all: unhashed }, 'unseen unhashed'],
  [
    'too much to hash',
    { all: { ...unhashed, status: { inUseBytes: 2 ** 29 } } },
    'unseen unhashable',
  ],
  [
    'different releases',
    { all: unhashed, m2: { status: { version: '3.7.0' } } },
    'unseen unhashable',
  ],
  ['a member that is down', { m2: down }, 'unseen status'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('different-data', changes)).toEqual(expected);
});

test('saves the odd member first, and removes it through another one', () => {
  expect(findingOf('different-data', oddM1)).toMatchObject({
    commands: [
      'etcdctl snapshot save m1.db --endpoints m1:2379',
      'etcdctl member remove m1-id --endpoints m2:2379',
      'etcdctl member add m1 --peer-urls=https://m1:2380 --endpoints m2:2379',
    ],
  });
});

test('advises `rescue` and `restore` for a tie, and no replacement', () => {
  const tie = { m1: from('m2'), m2: from('m1'), m3: down, clusterFile: 'c.yaml' };
  expect(findingOf('different-data', tie)?.commands).toEqual([
    'drill rescue --on c.yaml --to backups',
    'drill restore backups --on c.yaml',
  ]);
});

test('waits for a silent voter that may decide', () => {
  expect(findingOf('different-data', { m1: from('m2'), m2: from('m1'), m3: down })).toMatchObject({
    code: 'no-majority',
    remedy: expect.stringContaining('once m3 can answer'),
  });
});
