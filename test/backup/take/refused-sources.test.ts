import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { takeBackup } from '../../../src/backup/take/take-backup.ts';
import { backupLine } from '../../../src/cli/backup/backup-lines.ts';
import { verifiedLines } from '../../../src/cli/backup/verify.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import { openClient } from '../../../src/etcd/client.ts';
import {
  RangeResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder } from '../../fixtures/snapshots.ts';

const bytes = goldenSnapshot('3.5.35');
const known = { clusterId: 'aa', revision: 10 };
const now = (): Date => new Date('2026-06-30T12:34:56.789Z');

/** Takes a backup from a member that only answers Status and Snapshot. */
async function taken(
  folder: string,
  {
    clusterId = 0xaan,
    errors = [],
    signal,
    onSnapshot = () => undefined,
    clock = now,
  }: {
    readonly clusterId?: bigint;
    readonly errors?: string[];
    readonly signal?: AbortSignal;
    readonly onSnapshot?: () => void;
    readonly clock?: () => Date;
  } = {},
) {
  const header = { clusterId, memberId: 0x8e9e05c52164694dn, revision: 10n };
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'Status')
      return answer(StatusResponseSchema, { header, version: '3.5.35', leader: 1n, errors });
    if (method !== 'Snapshot') return { code: 14, details: 'etcdserver: server stopped' };
    onSnapshot();
    return answer(SnapshotResponseSchema, { header, blob: bytes });
  });
  await using source = openClient({ member: 'm1', address: etcd.address });
  return await takeBackup({ source, known, folder, now: clock, ...(signal && { signal }) });
}

test('a backup needs no other answers, and its manifest and verification list the alarms', async () => {
  using folder = temporaryFolder();
  const { path, manifest } = await taken(folder.path);
  expect(manifest).toMatchObject({
    member: { name: 'default' },
    alarms: [{ memberId: '8e9e05c52164694d', alarm: 'NOSPACE' }],
  });
  const told = ', with the alarm NOSPACE of member 8e9e05c52164694d';
  expect(backupLine(manifest)).toContain(told);
  expect(backupLine({ ...manifest, member: { id: '7b', name: '' } })).toContain(
    'from member 7b of',
  );
  const summary = await openSnapshot(path);
  expect(verifiedLines({ summary }).join('\n')).toContain(told);
  const { alarms: _, ...older } = manifest;
  expect(verifiedLines({ summary, manifest: older }).join('\n')).toContain(told);
});

test('the member counts its keys once, and the manifest has those that the file lacks', async () => {
  using folder = temporaryFolder();
  const header = { clusterId: 0xaan, memberId: 0x8e9e05c52164694dn, revision: 10n };
  let counts = 0;
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'Snapshot') return answer(SnapshotResponseSchema, { header, blob: bytes });
    if (method === 'Status')
      return answer(StatusResponseSchema, { header, version: '3.5.35', leader: 1n });
    if (method !== 'Range') return { code: 14, details: 'etcdserver: server stopped' };
    counts += 1;
    return answer(RangeResponseSchema, { header, count: 1000n });
  });
  await using source = openClient({ member: 'm1', address: etcd.address });
  const request = { source, known, folder: folder.path, now };
  await takeBackup(request);
  const withoutCounting = counts;
  const { manifest } = await takeBackup({ ...request, cluster: 'it is a proxy' });
  expect(manifest.lostKeys).toBe(1000 - manifest.keys);
  expect(counts).toBe(2 * withoutCounting + 1);
});

test('rejects a member of another cluster', async () => {
  using folder = temporaryFolder();
  await expect(taken(folder.path, { clusterId: 0xbbn })).rejects.toMatchObject({
    code: exitCode.violated,
    message:
      'm1 is in cluster bb, but the other endpoints are in cluster aa. Name the endpoints of one cluster.',
  });
  expect(readdirSync(folder.path)).toEqual([]);
});

test('rejects a cluster with the alarm CORRUPT', async () => {
  using folder = temporaryFolder();
  const errors = ['memberID:10276657743932975437 alarm:CORRUPT '];
  await expect(taken(folder.path, { errors })).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringMatching(/^m1 has the alarm CORRUPT: its data may be wrong/) as string,
  });
  expect(readdirSync(folder.path)).toEqual([]);
});

test('does not blame the member if the local file cannot be read back', async () => {
  using folder = temporaryFolder();
  const onSnapshot = () => {
    for (const name of readdirSync(folder.path)) rmSync(join(folder.path, name));
  };
  await expect(taken(folder.path, { onSnapshot })).rejects.toMatchObject({
    code: exitCode.couldNotRun,
    message: expect.stringMatching(
      /^The snapshot of m1 cannot be read back from \S+\.part: ENOENT: .*\. Check the disk/,
    ) as string,
  });
});

test('an interrupt during the verification leaves no files', async () => {
  using folder = temporaryFolder();
  const interrupt = new AbortController();
  let asked = 0;
  // The second call comes after the verification.
  const clock = (): Date => {
    if (++asked === 2) interrupt.abort(new Error('interrupted by SIGINT'));
    return now();
  };
  await expect(taken(folder.path, { signal: interrupt.signal, clock })).rejects.toThrow(
    'interrupted by SIGINT',
  );
  expect(asked).toBe(2);
  expect(readdirSync(folder.path)).toEqual([]);
});
