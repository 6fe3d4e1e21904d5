import { execFileSync, spawn } from 'node:child_process';
import { globSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { acknowledged } from '../../../src/backup/take/acknowledged.ts';
import { removeLeftovers } from '../../../src/backup/take/part-files.ts';
import { takeBackup } from '../../../src/backup/take/take-backup.ts';
import { takeFromAny } from '../../../src/backup/take/take-from-any.ts';
import { reportAndRotate } from '../../../src/cli/backup/report-and-rotate.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import { openAdmin } from '../../../src/etcd/admin.ts';
import { openClient, type EtcdClient } from '../../../src/etcd/client.ts';
import { startSingleEtcd, type SingleEtcd } from '../../fixtures/docker/single-etcd.ts';
import { withStorageVersion } from '../../fixtures/docker/storage-version.ts';
import { drill } from '../../fixtures/drill.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';
import { verifiedAt } from '../../fixtures/verified-at.ts';

let etcd: SingleEtcd;
let client: EtcdClient;
beforeAll(async () => {
  etcd = await startSingleEtcd({ flags: ['--name=only'] });
  client = openClient({ member: 'only', address: etcd.address });
  for (let index = 0; index < 20; index++)
    await client.perform(
      { kind: 'put', key: `k${index}`, value: 'x'.repeat(50_000) },
      { deadlineMs: 5000 },
    );
  await withStorageVersion(client);
}, 60_000);
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await etcd[Symbol.asyncDispose]();
});

const hoursOn = (hours: number): number => Date.now() + hours * 3_600_000;
const now = (): Date => new Date('2026-06-30T12:34:56.789Z');
const unreachableClient = () => openClient({ member: 'nobody', address: '127.0.0.1:1' });

test('a backup has its final name, is readable only by its owner, and has a correct manifest', async () => {
  using folder = temporaryFolder();
  const known = await acknowledged([client]);
  const { path, manifest } = await takeBackup({ source: client, known, folder: folder.path, now });
  const file = 'etcd-20260630T123456789Z-r21.db';
  expect(path).toBe(join(folder.path, file));
  expect(readdirSync(folder.path)).toEqual([file, `${file}.json`]);
  for (const name of readdirSync(folder.path))
    expect(statSync(join(folder.path, name)).mode & 0o777).toBe(0o600);
  const { memberId, clusterId } = await openAdmin(client).status();
  expect(manifest).toMatchObject({
    file,
    takenAt: '2026-06-30T12:34:56.789Z',
    revision: 21,
    acknowledgedRevision: 21,
    keys: 20,
    clusterId,
    member: { id: memberId, name: 'only' },
    members: [{ name: 'only' }],
    etcdVersion: '3.7.5',
    storageVersion: '3.7.0',
    sha256: readFileSync(path).subarray(-32).toString('hex'),
    sizeBytes: statSync(path).size,
  });
  expect(await verifiedAt(path)).toMatchObject({ manifest, summary: { keys: 20 } });
});

test('rejects a member behind the acknowledged revision, and leaves no files', async () => {
  using folder = temporaryFolder();
  const known = { ...(await acknowledged([client])), revision: 500 };
  await expect(
    takeBackup({ source: client, known, folder: folder.path, now }),
  ).rejects.toMatchObject({
    code: exitCode.violated,
    message:
      'only lags or is isolated: it is at revision 21, but the cluster has acknowledged revision 500. Take the backup from another member, and check this one.',
  });
  expect(readdirSync(folder.path)).toEqual([]);
}, 20_000);

test('tries the next endpoint if one fails', async () => {
  using folder = temporaryFolder();
  await using dead = unreachableClient();
  const refused: string[] = [];
  const { manifest } = await takeFromAny([dead, client], { folder: folder.path, now }, (reason) =>
    refused.push(reason),
  );
  expect(manifest.member.name).toBe('only');
  expect(refused).toEqual([
    'nobody: Timed out after 5 s waiting for an answer from nobody: Status on nobody failed: connect ECONNREFUSED 127.0.0.1:1',
  ]);
}, 20_000);

test('fails if no endpoint answers a linearizable read', async () => {
  await using dead = unreachableClient();
  await expect(acknowledged([dead])).rejects.toThrow(
    'No endpoint answered a linearizable read, so a backup could miss acknowledged writes:\n  nobody: connect ECONNREFUSED 127.0.0.1:1\nCheck that etcd is running, and that it serves clients on this port.',
  );
}, 20_000);

test('leaves no files if the disk is full', async () => {
  using folder = temporaryFolder();
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=256k', 'tmpfs', folder.path]);
  try {
    // No other member is tried, or blamed.
    await expect(
      takeFromAny([client, client], { folder: folder.path, now }, expect.unreachable),
    ).rejects.toMatchObject({
      code: exitCode.couldNotRun,
      message: `Could not write the backup to ${partOf(folder.path)}: ENOSPC: no space left on device, write. Make room there, or name another folder with \`--to\`; no partial file is left.`,
    });
    expect(readdirSync(folder.path)).toEqual([]);
  } finally {
    execFileSync('umount', [folder.path]);
  }
});

const partOf = (folder: string): string =>
  join(folder, `.etcd-20260630T123456789Z-r21.db.${hostname()}.${process.pid}.part`);

describe('partial files of a killed backup', () => {
  test('are removed with their manifests once the writer is gone, and other files are kept', async () => {
    using folder = temporaryFolder();
    const writer = spawn('sleep', ['60']);
    const write = (name: string): void => writeFileSync(join(folder.path, name), 'half');
    const part = `.etcd-1-r7.db.${hostname()}.${writer.pid}.part`;
    const elsewhere = '.etcd-2-r7.db.another-host.1.part';
    const own = `.etcd-4-r7.db.${hostname()}.${process.pid}.part`;
    const names = [
      part,
      `${part}.json`,
      own,
      'etcd-1-r7.db.json',
      elsewhere,
      'etcd-3-r7.db',
      'a.part',
    ];
    for (const name of names) write(name);
    expect(await removeLeftovers(folder.path, Date.now())).toEqual([]);
    writer.kill('SIGKILL');
    await once(writer, 'exit');
    // A process in another container may have the same host name and PID, so only the age is
    // reliable.
    expect(await removeLeftovers(folder.path, Date.now())).toEqual([]);
    const removed = await removeLeftovers(folder.path, hoursOn(2));
    expect(removed.toSorted()).toEqual([part, `${part}.json`, elsewhere, own]);
    expect(readdirSync(folder.path).toSorted()).toEqual(['a.part', 'etcd-3-r7.db']);
  });

  test('never have the final name, and the next backup removes them', async () => {
    using folder = temporaryFolder();
    const to = folder.path;
    const killed = spawn(process.execPath, ['test/fixtures/half-a-backup.ts', etcd.address, to], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    // It prints once half of the backup is on disk.
    await once(killed.stdout, 'data');
    killed.kill('SIGKILL');
    await once(killed, 'exit');
    const [half, ...others] = readdirSync(to);
    expect(half).toMatch(/^\.etcd-\w+-r21\.db\..*\.part$/);
    expect(others).toEqual([]);
    expect(await removeLeftovers(to, hoursOn(2))).toEqual([half]);
    expect(readdirSync(to)).toEqual([]);
  }, 30_000);
});

test('removes no older backup if etcd has lost a key in a compaction', async () => {
  using folder = temporaryFolder();
  await using lossy = await startSingleEtcd({});
  await using own = openClient({ member: 'lossy', address: lossy.address });
  const put = { kind: 'put', key: 'zone/a', value: 'v' } as const;
  const backUp = async (): Promise<void> => {
    const backup = await takeFromAny([own], { folder: folder.path, now }, expect.unreachable);
    await reportAndRotate(backup, false, rotate, () => undefined);
  };
  const rotate = vi.fn<() => Promise<string[]>>(async () => []);
  await own.perform(put, { deadlineMs: 5000 });
  await backUp();
  const success = [{ kind: 'delete', key: 'zone/', end: '\0' } as const, put];
  await own.perform({ kind: 'txn', compare: [], success, failure: [] }, { deadlineMs: 5000 });
  await own.perform({ kind: 'compact', revision: 3 }, { deadlineMs: 5000 });
  await expect(backUp()).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('lacks 1 key that etcd still counted'),
  });
  expect(rotate).toHaveBeenCalledOnce();
  expect(readdirSync(folder.path)).toHaveLength(4);
  const verified = [];
  for (const file of globSync(`${folder.path}/*.db`).toSorted())
    verified.push((await drill(['backup', 'verify', file])).exitCode);
  expect(verified).toEqual([exitCode.held, exitCode.violated]);
});

test('a backup that lacks the keys of the v2 API exits 2, unless that is accepted', async () => {
  using folder = temporaryFolder();
  await using old = await startSingleEtcd({ request: '3.5.16', flags: ['--enable-v2'] });
  const put = { method: 'PUT', body: new URLSearchParams({ value: 'bar' }) };
  expect((await fetch(`http://${old.address}/v2/keys/foo`, put)).status).toBe(201);
  const words = ['backup', '--endpoints', old.address, '--to', folder.path];
  expect(await drill(words)).toMatchObject({ exitCode: 2 });
  expect(await drill([...words, '--without-v2'])).toMatchObject({ exitCode: 0, stderr: '' });
  expect(globSync(`${folder.path}/*.db`)).toHaveLength(2);
});
