import { expect, test } from 'vitest';
import type { Manifest } from '../../../src/backup/take/manifest.ts';
import { flawsOf } from '../../../src/cli/backup/flaws.ts';
import { reportAndRotate } from '../../../src/cli/backup/report-and-rotate.ts';
import { verifiedLines } from '../../../src/cli/backup/verify.ts';
import { exitCode } from '../../../src/lib/errors.ts';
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

test('says which members have the same data, and which were not compared', async () => {
  const told: string[] = [];
  const comparison = { same: ['m2', 'm3'], different: [], notCompared: ['m4 (no answer)'] };
  const print = (text: string) => told.push(text);
  await reportAndRotate({ ...backup, comparison }, false, () => Promise.resolve([]), print);
  expect(told[0]?.split('\n').slice(-2)).toEqual([
    '  the same keys as m2 and m3',
    '  data not compared: m4 (no answer)',
  ]);
});

test.for([
  ['The backup lacks 1 key that etcd still counted', {}, { lostKeys: 1 }],
  ['The backup lacks the lease of 1 key', { orphanedKeys: 1 }, {}],
  ['A downgrade to 3.4 is enabled in the backup', { downgradeTo: '3.4.0' }, {}],
  ['The data of m3 differed from the backup', {}, { differingMembers: ['m3'] }],
  ['The snapshot of m1 was rejected', {}, { rejectedMembers: ['m1'] }],
] satisfies [string, object, object][])(
  'fails and removes no older backup: %s',
  async ([flaw, ofFile, ofManifest]) => {
    const flawed = { ...backup, ...ofFile, manifest: { ...manifest, ...ofManifest } };
    const rotate = () => Promise.reject(new Error('rotated'));
    await expect(reportAndRotate(flawed, false, rotate, () => undefined)).rejects.toMatchObject({
      code: exitCode.violated,
      message: expect.stringContaining(`No older backup was removed.\n  ${flaw}`),
    });
    const verified = verifiedLines({ ...flawed, summary: { ...summary, ...ofFile } });
    expect(verified.at(-1)).toContain(`FAILED: ${flaw}`);
  },
);

test('fails if the cluster is behind any earlier backup, unless it is a survivor', async () => {
  const kept = (name: string, revision: number, takenAt: string) => ({
    path: `/backups/${name}.db`,
    manifest: { ...manifest, revision, takenAt },
    isComplete: true,
  });
  const earlier = [
    kept('old', 7, '2020-01-01T00:00:00Z'),
    kept('empty', 1, '2020-01-02T00:00:00Z'),
  ];
  const report = (changes: Partial<Manifest>) =>
    reportAndRotate(
      { ...backup, manifest: { ...manifest, ...changes }, earlier },
      false,
      () => Promise.resolve([]),
      () => undefined,
    );
  await expect(report({ revision: 1 })).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('is at revision 1, but was at 7 in /backups/old.db'),
  });
  await expect(report({ revision: 7 })).resolves.toBeUndefined();
  await expect(report({ revision: 6, survivor: true })).resolves.toBeUndefined();
});

test('a downgrade to 3.5 is no flaw', () => {
  expect(flawsOf({ downgradeTo: '3.5.0' }, manifest)).toEqual([]);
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
});
