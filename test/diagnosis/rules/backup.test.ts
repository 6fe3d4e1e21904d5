import { expect, test } from 'vitest';
import { findingOf, inDays, verdict, type Case } from '../../fixtures/cluster-state.ts';

const lost = { revision: 1, backups: { newestAt: undefined, revision: 201 } };

test.for<Case>([
  ['a recent backup', {}, 'passed'],
  ['none', { backups: { newestAt: undefined } }, 'warning no-backup'],
  ['one of two days ago', { backups: { newestAt: inDays(-2) } }, 'warning no-backup'],
  ['one that this user may not read', { backups: { isUnread: true } }, 'unseen unreadable-backup'],
  ['keys of the v2 API', { v2Keys: 'some' }, 'warning v2-keys'],
  ['a cluster that is behind its backup', lost, 'failure behind-backup'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('backup', changes)).toEqual(expected);
});

test('names both revisions after a loss', () => {
  expect(findingOf('backup', lost)).toMatchObject({
    why: 'this cluster is at revision 1, its backup at 201: it has lost data, or was set up anew with the same flags',
  });
});

test('backs up a member with the right data', () => {
  const agreeing = { data: { differsFrom: ['m1-id'] } };
  const found = findingOf('backup', {
    backups: { newestAt: undefined },
    clusterFile: 'staging.yaml',
    m1: { data: { differsFrom: ['m2-id', 'm3-id'] } },
    m2: agreeing,
    m3: agreeing,
  });
  expect(found?.commands).toEqual(['drill backup --to backups --endpoints m2:2379']);
});
