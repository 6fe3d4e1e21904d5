import { expect, test } from 'vitest';
import { cluster, down, findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';
import { diagnose } from '../../../src/diagnosis/diagnose.ts';

const noSpace = { memberId: 'm2-id', alarm: 'NOSPACE' } as const;
const corrupt = { memberId: '0', alarm: 'CORRUPT' } as const;
const full = {
  hasAuth: false,
  alarms: [noSpace],
  all: { status: { dbSizeBytes: 2 ** 31, inUseBytes: 2 ** 30 } },
};
const agreeing = { data: { differsFrom: ['m3-id'] } };
const oddM3 = {
  m1: agreeing,
  m2: agreeing,
  m3: { data: { hash: 8, differsFrom: ['m1-id', 'm2-id'] } },
};

test.for<Case>([
  ['no alarm', {}, 'passed'],
  ['no member with a leader', { all: { status: { hasLeader: false } } }, 'unseen no-leader'],
  ['a full database', full, 'failure nospace'],
  ['NOSPACE with room everywhere', { alarms: [noSpace] }, 'failure stale-nospace'],
  ['NOSPACE of a member that is down', { alarms: [noSpace], m2: down }, 'failure nospace'],
  [
    'an alarm on one member',
    { alarms: [{ ...noSpace, onlyOn: ['m3'] }] },
    'failure partial-alarm m3',
  ],
  ['CORRUPT with one odd member', { alarms: [corrupt], ...oddM3 }, 'failure corrupt-member m3'],
  ['CORRUPT with equal data', { alarms: [corrupt] }, 'failure stale-corrupt'],
  [
    'CORRUPT without hashes',
    { alarms: [corrupt], all: { data: { hash: undefined } } },
    'failure corrupt',
  ],
  ['CORRUPT while a member is down', { alarms: [corrupt], m2: down }, 'failure corrupt'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('active-alarm', changes)).toEqual(expected);
});

test('compacts, defragments the leader last, and only then ends the alarm', () => {
  expect(findingOf('active-alarm', full)).toMatchObject({
    why: 'the alarm NOSPACE is active: the database is full, and etcd refuses writes',
    commands: [
      'etcdctl compact 20000 --physical --command-timeout 10m --endpoints m1:2379',
      'etcdctl defrag --command-timeout 10m --endpoints m2:2379,m3:2379,m1:2379',
      'etcdctl alarm disarm --endpoints m1:2379',
    ],
  });
});

test.for([
  [undefined, 'or etcd crashes: check that with `df`', true],
  [200 * 2 ** 20, 'which is there', true],
  [30 * 2 ** 20, 'and a reserve, but m2 has only 30 MiB free', false],
] as const)('first says how much room a defragmentation needs: %j', ([freeBytes, end, mayGoOn]) => {
  const status = { dbSizeBytes: 2 ** 26, quotaBytes: 2 ** 26, inUseBytes: 60 * 2 ** 20 };
  const all = { status, machine: { freeBytes: 2 ** 30 } };
  const found = findingOf('active-alarm', { ...full, all, m2: { machine: { freeBytes } } });
  expect(found?.remedy.split('. ')[0]).toBe(
    `A defragmentation needs room for a copy of 60 MiB on the disk of each member, ${end}`,
  );
  expect(found?.commands?.some((each) => each.includes('defrag'))).toBe(mayGoOn);
});

test('saves the odd member before it is replaced', () => {
  expect(findingOf('active-alarm', { alarms: [corrupt], ...oddM3 })).toMatchObject({
    commands: [
      'etcdctl snapshot save m3.db --endpoints m3:2379',
      'etcdctl member remove m3-id --endpoints m1:2379',
      'etcdctl member add m3 --peer-urls=https://m3:2380 --endpoints m1:2379',
      'etcdctl alarm disarm --endpoints m1:2379',
    ],
  });
});

test('gives no command for NOSPACE that would also end CORRUPT', () => {
  const { findings } = diagnose(cluster({ ...full, ...oddM3, alarms: [noSpace, corrupt] }), [
    'active-alarm',
  ]);
  expect(findings).toMatchObject([{ code: 'corrupt-member' }, { code: 'nospace', commands: [] }]);
});

test.for([
  [19_990, 'etcdctl compact 19990 '],
  ['none', 'etcdctl del KEY '],
] as const)(
  'compacts to no revision that loses keys, if %s is the newest safe one',
  ([compactTo, first]) => {
    const all = { status: { ...full.all.status, version: '3.6.16' } };
    const found = findingOf('active-alarm', { ...full, all, newestWrites: { compactTo } });
    expect(found?.commands?.[0]).toContain(first);
  },
);
