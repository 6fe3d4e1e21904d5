import { describe, expect, test } from 'vitest';
import { emptied } from '../../src/etcd/hash-in-turn.ts';
import { rehearsalAssertions } from '../../src/assertions/rehearsal-checks.ts';
import type { RecordedRun } from '../../src/record/journal/recorded-run.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import {
  comparison,
  live,
  rehearsal,
  rehearsedRun,
  restored,
  type Restored,
  runWith,
  summary,
} from '../fixtures/rehearsal.ts';
import { runOf } from '../fixtures/run-builder.ts';

test('an intact backup passes every check', () => {
  const run = rehearsedRun();
  const verdicts = rehearsalAssertions.map((make) => make().judge(run));
  expect(verdicts.map(({ assertion, status, summary: said }) => [assertion, status, said])).toEqual(
    [
      ['backup.file', 'held', 'Checksum, pages and 300 revisions are correct'],
      [
        'backup.manifest',
        'held',
        'Size, checksum, revision and keys match the backup of 2026-01-14 09:30:00 UTC',
      ],
      ['backup.restores', 'held', 'All members healthy after 5 s'],
      ['backup.keyspace', 'held', '120 of 120 keys match (61.5 KiB), with revisions and leases'],
      ['backup.members-agree', 'held', 'Same HashKV at revision 500'],
      ['backup.writes', 'held', 'First write at revision 501, the backup ends at 500'],
      ['backup.keys-stay', 'held', 'No key disappeared: 120 restored'],
      ['backup.alarms', 'held', 'No alarm is active'],
      [
        'backup.quota',
        'held',
        '0.05% used: 1 MiB of 2 GiB (default quota, set yours with `--quota`)',
      ],
      ['backup.next-minor', 'held', 'etcd 3.7.3 has 120 of 120 keys'],
      ['backup.live', 'held', '120 keys at revision 500, 120 in the file (300 revisions since)'],
      ['backup.changes', 'not-exercised', 'No folder of `backup --follow` was rehearsed'],
    ],
  );
});

test.each([
  [
    { kind: 'compared', revisions: 9, keys: 5, differing: 0 },
    'held',
    '5 of 5 keys match after a replay of 9 revisions',
  ],
  [
    { kind: 'compared', revisions: 9, keys: 5, differing: 1 },
    'violated',
    '1 key differs after a replay of 9 revisions',
  ],
  [{ kind: 'failed', reason: 'It ended early' }, 'violated', 'It ended early'],
  [{ kind: 'unknown', reason: 'No etcd' }, 'inconclusive', 'No etcd'],
  [
    { kind: 'not-compared', isAcrossGap: true },
    'not-exercised',
    'Not compared: a gap comes before the last full backup',
  ],
] as const)('saved changes with the proof %j are %s', (changes, status, said) => {
  const verdict = rehearsalAssertions.at(-1)?.().judge(rehearsedRun({ changes }));
  expect(verdict).toMatchObject({ assertion: 'backup.changes', status, summary: said });
});

test('other drills skip every backup check', () => {
  const statuses = rehearsalAssertions.map((make) => make().judge(runOf({})).status);
  expect(new Set(statuses)).toEqual(new Set(['not-exercised']));
});

test('a write that timed out may have been executed', () => {
  const write = {
    kind: 'unknown',
    reason: 'Timed out after 10 s waiting for a write',
    isTimeout: true,
  } as const;
  const judgedWith = (value: number) =>
    judged('keys-stay', runWith({ write, keysAtEnd: { kind: 'found', value } })).status;
  expect([120, 121, 122].map(judgedWith)).toEqual(['held', 'held', 'violated']);
});

describe('keyspace comparison', () => {
  const differences = ['A key with prefix "/registry/pods/" is lost; in the file: revision 9'];
  const wrong = runWith({
    comparison: {
      kind: 'found',
      value: { served: 159, matched: 118, lost: 1, changed: 1, extra: 40, differences },
    },
  });

  test('lists the keys that differ', () => {
    const verdict = judged('keyspace', wrong);
    expect(verdict).toMatchObject({
      status: 'violated',
      summary: '1 key lost, 1 changed, 40 not in the file',
      violations: [{ message: differences[0] }, { message: '41 more keys differ' }],
    });
  });

  test('is inconclusive if the keys cannot be read', () => {
    const reason = 'm1: Range: etcdserver: user name is empty';
    const verdict = judged('keyspace', runWith({ comparison: { kind: 'unknown', reason } }));
    expect(verdict.status).toBe('inconclusive');
    expect(verdict.summary).toBe(
      `The keys could not be read: ${reason}. Set \`--user\` to a user with the role root`,
    );
  });
});

describe('each check', () => {
  const [first, ...others] = restored.members;
  if (first === undefined) throw new Error('the restored cluster has members');
  const compared = (change: Partial<typeof comparison>): Partial<Restored> => ({
    comparison: { kind: 'found', value: { ...comparison, ...change } },
  });
  const nextMinor = (change: object) =>
    rehearsedRun({ nextMinor: { version: '3.7.3', ...change } as typeof rehearsal.nextMinor });

  test.each<[string, Verdict['status'], RecordedRun, string]>([
    [
      'manifest',
      'violated',
      rehearsedRun({ manifestErrors: ['keys is 120, expected 121'] }),
      'keys is 120, expected 121',
    ],
    [
      'manifest',
      'violated',
      rehearsedRun({ manifest: { takenAt: '2026-01-01T00:00:00Z', clusterId: 'a', lostKeys: 2 } }),
      'The backup lacks 2 keys that etcd still counted',
    ],
    [
      'file',
      'violated',
      rehearsedRun({ snapshot: { ...rehearsal.snapshot, orphanedKeys: 2 } }),
      'Keys that never expire, because the file lacks their lease: 2',
    ],
    [
      'manifest',
      'not-exercised',
      rehearsedRun({ manifest: null }),
      'There is no manifest next to the file',
    ],
    [
      'restores',
      'violated',
      rehearsedRun({}, { error: 'm1 exited: panic', exitCode: 1 }),
      'm1 exited: panic',
    ],
    [
      'restores',
      'inconclusive',
      rehearsedRun({}, { error: 'the disk is full', exitCode: 2 }),
      'the disk is full',
    ],
    [
      'keyspace',
      'inconclusive',
      runWith(compared({ served: 110, matched: 110 })),
      'Two comparisons disagree: 110 of 120 keys matched among 110 served, then all did',
    ],
    [
      'keyspace',
      'inconclusive',
      runWith(compared({ served: 121 })),
      'Two comparisons disagree: 120 of 120 keys matched among 121 served, then all did',
    ],
    [
      'keyspace',
      'inconclusive',
      rehearsedRun({
        snapshot: { ...rehearsal.snapshot, keys: 0 },
        restored: { ...restored, ...compared({ served: 0, matched: 0 }) },
      }),
      'The backup has no keys, so there was nothing to compare',
    ],
    [
      'members-agree',
      'violated',
      runWith({ members: [{ ...first, hash: { kind: 'found', value: 78 } }, ...others] }),
      'HashKV differs at revision 500: 78 on m1; 77 on m2, m3',
    ],
    [
      'members-agree',
      'inconclusive',
      rehearsedRun({
        snapshot: { ...rehearsal.snapshot, keys: 0, compactRevision: 500 },
        restored: {
          ...restored,
          members: [{ ...first, hash: { kind: 'found', value: 78 } }, ...others],
        },
      }),
      `The hashes cannot be compared: ${emptied.notHashed}`,
    ],
    [
      'members-agree',
      'violated',
      rehearsedRun({
        snapshot: { ...rehearsal.snapshot, keys: 0, compactRevision: 0 },
        restored: {
          ...restored,
          members: [{ ...first, hash: { kind: 'found', value: 78 } }, ...others],
        },
      }),
      'HashKV differs at revision 500: 78 on m1; 77 on m2, m3',
    ],
    [
      'members-agree',
      'inconclusive',
      runWith({ members: [{ ...first, hash: { kind: 'unknown', reason: 'no answer' } }] }),
      'm1 returned no hash: no answer',
    ],
    [
      'members-agree',
      'not-exercised',
      runWith({ members: [first] }),
      'The restored cluster has only one member',
    ],
    [
      'members-agree',
      'violated',
      runWith({
        members: [
          { ...first, hash: { kind: 'unknown', reason: 'no answer' } },
          { ...first, name: 'm2', hash: { kind: 'found', value: 78 } },
          { ...first, name: 'm3' },
        ],
      }),
      'HashKV differs at revision 500: 78 on m2; 77 on m3',
    ],
    [
      'writes',
      'violated',
      runWith({ write: { kind: 'unknown', reason: 'mvcc: database space exceeded' } }),
      'The write was refused: mvcc: database space exceeded',
    ],
    [
      'writes',
      'inconclusive',
      runWith({ write: { kind: 'unknown', reason: 'permission denied' } }),
      'The write was refused: permission denied. Set `--user` to a user with the role root',
    ],
    [
      'writes',
      'inconclusive',
      runWith({
        write: {
          kind: 'unknown',
          reason: 'Timed out after 10 s waiting for a write',
          isTimeout: true,
        },
      }),
      'Timed out after 10 s waiting for a write',
    ],
    [
      'writes',
      'violated',
      runWith({ write: { kind: 'found', value: 12 } }),
      'First write at revision 12, the backup ends at 500',
    ],
    [
      'keys-stay',
      'violated',
      runWith({ keysAtEnd: { kind: 'found', value: 118 } }),
      '118 keys at the end, expected 121; with a lease: 2',
    ],
    [
      'keys-stay',
      'held',
      runWith({ keysAtEnd: { kind: 'found', value: 119 } }),
      '2 keys expired, with a lease: 2',
    ],
    [
      'keys-stay',
      'held',
      runWith({
        write: { kind: 'unknown', reason: 'permission denied' },
        keysAtEnd: { kind: 'found', value: 120 },
      }),
      'No key disappeared: 120 restored',
    ],
    [
      'alarms',
      'violated',
      runWith({ alarms: { kind: 'found', value: [{ memberId: 'ab', alarm: 'NOSPACE' }] } }),
      'NOSPACE on member ab. Fix the cause and disarm it after every restore',
    ],
    [
      'quota',
      'violated',
      rehearsedRun({ quota: { bytes: 2 ** 20, isDefault: false } }),
      '100% used: 1 MiB of 1 MiB (quota). The first write would raise NOSPACE',
    ],
    [
      'quota',
      'inconclusive',
      rehearsedRun({ quota: { bytes: 2 ** 20, isDefault: true } }),
      '100% used: 1 MiB of 1 MiB (default quota, set yours with `--quota`). The first write would raise NOSPACE',
    ],
    [
      'quota',
      'held',
      rehearsedRun({ quota: { bytes: 1_200_000, isDefault: false } }),
      '87.38% used: 1 MiB of 1.1 MiB (quota). Compact and defragment soon',
    ],
    [
      'quota',
      'inconclusive',
      runWith({
        members: [{ ...first, dbSizeBytes: { kind: 'unknown', reason: 'refused' } }, ...others],
      }),
      '0.05% used: 1 MiB of 2 GiB (default quota, set yours with `--quota`), but a member did not return its size',
    ],
    [
      'quota',
      'violated',
      rehearsedRun({
        quota: { bytes: 2 ** 21, isDefault: false },
        restored: {
          ...restored,
          members: [{ ...first, dbSizeBytes: { kind: 'found', value: 2 ** 21 } }, ...others],
        },
      }),
      '100% used: 2 MiB of 2 MiB (quota). The first write would raise NOSPACE',
    ],
    [
      'next-minor',
      'inconclusive',
      nextMinor({ kind: 'unknown', reason: 'the disk is full' }),
      'The test with etcd 3.7.3 failed: the disk is full',
    ],
    [
      'next-minor',
      'violated',
      nextMinor({ kind: 'failed', reason: 'panic' }),
      'etcd 3.7.3 does not start from it: panic',
    ],
    [
      'next-minor',
      'violated',
      nextMinor({ kind: 'started', keys: { kind: 'found', value: 119 } }),
      'etcd 3.7.3 has 119 of 120 keys',
    ],
    [
      'next-minor',
      'not-exercised',
      rehearsedRun({ nextMinor: { kind: 'not-tried', reason: 'No image of etcd 3.7' } }),
      'No image of etcd 3.7',
    ],
    [
      'live',
      'violated',
      rehearsedRun({ live: { kind: 'found', value: { ...live, keys: 119 } } }),
      '119 keys at revision 500, 120 in the file (300 revisions since)',
    ],
    [
      'live',
      'inconclusive',
      rehearsedRun({ live: { kind: 'found', value: { ...live, clusterId: 'ab12' } } }),
      '10.0.0.1:2379 is in cluster ab12, but the backup is from cluster cdf818194e3a8c32',
    ],
    [
      'live',
      'not-exercised',
      rehearsedRun({
        live: { kind: 'unknown', reason: 'mvcc: required revision has been compacted' },
      }),
      'mvcc: required revision has been compacted',
    ],
    [
      'live',
      'inconclusive',
      rehearsedRun({ live: { kind: 'unknown', reason: 'connect ECONNREFUSED 127.0.0.1:1' } }),
      'connect ECONNREFUSED 127.0.0.1:1',
    ],
  ])('%s: %s', (name, status, run, said) => {
    expect(judged(name, run)).toMatchObject({ status, summary: said });
  });

  test('checks of the restored cluster are inconclusive if there is none', () => {
    const run = runOf({
      events: [
        {
          type: 'observation',
          t: 0,
          name: 'rehearsal',
          data: JSON.parse(
            JSON.stringify({ ...rehearsal, snapshot: summary, restored: undefined }),
          ) as Record<string, never>,
        },
      ],
    });
    for (const name of ['restores', 'keyspace', 'members-agree', 'writes', 'keys-stay', 'alarms'])
      expect(judged(name, run).status).toBe('inconclusive');
  });
});

function judged(name: string, run: RecordedRun): Verdict {
  const assertion = rehearsalAssertions
    .map((make) => make())
    .find((one) => one.name === `backup.${name}`);
  if (assertion === undefined) throw new Error(`there is no assertion backup.${name}`);
  return assertion.judge(run);
}
