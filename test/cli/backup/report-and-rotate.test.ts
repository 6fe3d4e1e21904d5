import { expect, test } from 'vitest';
import { reportAndRotate } from '../../../src/cli/backup/report-and-rotate.ts';
import { verifiedLines } from '../../../src/cli/backup/verify.ts';
import { foundDifference } from '../../../src/gameday/perform-stage.ts';
import { manifest, summary } from '../../fixtures/rehearsal.ts';

const backup = { path: '/backups/new.db', manifest };

test.each([false, true])(
  'prints the new backup even if old ones cannot be removed (JSON: %s)',
  async (json) => {
    const told: string[] = [];
    const rotate = () => Promise.reject(new Error('EPERM'));
    const work = reportAndRotate(backup, json, rotate, (text) => told.push(text));
    await expect(work).rejects.toThrow('EPERM');
    expect(told).toHaveLength(1);
    expect(told[0]).toMatch(json ? /"path": "\/backups\/new\.db"/ : /^saved \/backups\/new\.db\n/);
  },
);

test('prints the removed backups afterwards, even if another one stays', async () => {
  const told: string[] = [];
  const work = reportAndRotate(
    backup,
    false,
    (removed) => (removed.push('/backups/old.db'), Promise.reject(new Error('EPERM'))),
    (text) => told.push(text),
  );
  await expect(work).rejects.toThrow('EPERM');
  expect(told[1]).toBe('removed /backups/old.db');
});

test.each([
  [['m2', 'm5'], 'm2 and m5', 'save its data with `etcdctl snapshot save`, and replace it'],
  // Two of four have no quorum.
  [['m2'], 'm2', 'compare it with the other members before you replace any'],
])('says which members have the same data, and which were not compared: %j', async (...given) => {
  const [same, names, next] = given;
  const told: string[] = [];
  const comparison = { same, different: ['m3'], notCompared: ['m4 (no answer)'] };
  const print = (text: string) => told.push(text);
  await reportAndRotate({ ...backup, comparison }, false, () => Promise.resolve([]), print);
  expect(told[0]?.split('\n').slice(-3)).toEqual([
    `  the same keys as ${names}`,
    `  WARNING: the data of m3 differs: ${next}`,
    '  data not compared: m4 (no answer)',
  ]);
});

test.each([
  ['3.4.0', true],
  ['3.5.0', false],
])('warns of a backup with a downgrade to %s: %s', async (downgradeTo, isWarned) => {
  const told: string[] = [];
  const print = (text: string) => told.push(text);
  await reportAndRotate({ ...backup, downgradeTo }, false, () => Promise.resolve([]), print);
  const verified = verifiedLines({ summary: { ...summary, downgradeTo }, manifest });
  for (const lines of [told, verified])
    expect(lines.join().includes('etcd 3.5 does not start from it')).toBe(isWarned);
});

test('removes no older backup if etcd has lost keys', async () => {
  const lacking = { ...manifest, lostKeys: 1 };
  const rotate = () => Promise.reject(new Error('rotated'));
  await expect(
    reportAndRotate({ ...backup, manifest: lacking }, false, rotate, () => undefined),
  ).rejects.toThrow('lacks 1 key that etcd still counted');
  expect(verifiedLines({ summary, manifest: lacking }).at(-1)).toContain('WARNING: it lacks 1 key');
});

test.for([
  ['3.7.0', 'not yet recorded, cluster version 3.7.0'],
  ['3.5.0', 'etcd 3.5 or older'],
] as const)(
  'names the format of a backup of %s without a storage version',
  ([clusterVersion, said]) => {
    const young = { ...summary, version: '', clusterVersion };
    expect(verifiedLines({ summary: young, manifest })).toContain(`  storage format: ${said}`);
  },
);

test.for([3, undefined])('warns of stale members in the database: %s', async (staleMembers) => {
  const told: string[] = [];
  const taken = { ...backup, manifest: { ...manifest, staleMembers } };
  await reportAndRotate(
    taken,
    false,
    () => Promise.resolve([]),
    (text) => told.push(text),
  );
  expect(told.join().includes('3 members that the cluster does not list')).toBe(staleMembers === 3);
  // A removal explains them, so they fail no game day.
  expect(foundDifference({ code: 0, output: told.join('\n') })).toBe(false);
});

test('warns of keys whose lease is missing', async () => {
  const told: string[] = [];
  const print = (text: string) => told.push(text);
  const rotate = () => Promise.reject(new Error('rotated'));
  await expect(
    reportAndRotate({ ...backup, orphanedKeys: 1 }, false, rotate, print),
  ).rejects.toThrow('no older backup was removed');
  expect(told.join()).toContain('WARNING: it lacks the lease of 1 key');
});
