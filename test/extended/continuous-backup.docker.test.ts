import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readCatalog } from '../../src/backup/continuous/files/chains.ts';
import { frameOf } from '../../src/backup/continuous/files/frames.ts';
import { findMoment } from '../../src/backup/continuous/moment/find-moment.ts';
import { proveChanges } from '../../src/backup/continuous/moment/prove-changes.ts';
import { etcdChooser } from '../../src/backup/continuous/moment/replay-etcd.ts';
import type { VerifiedBackup } from '../../src/backup/take/verify-backup.ts';
import { writeKeys } from '../../src/steps/write-keys.ts';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { countKeys } from '../../src/etcd/read-keys.ts';
import type { RecordedClient } from '../../src/load/recorded-client.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { keysInCluster, keysInFile } from '../fixtures/changes/keys.ts';
import { type SingleEtcd, startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill, drillHere, startDrill } from '../fixtures/drill.ts';
import { until } from '../fixtures/until.ts';

// The life of one folder: each test goes on where the one before it ended.

const root = mkdtempSync(join(tmpdir(), 'drill changes '));
const [folder, dataDir] = [join(root, 'backups'), join(root, 'data')];
const request = process.env['DRILL_TEST_ETCD'];
let etcd: SingleEtcd;
let client: EtcdClient;

beforeAll(async () => {
  mkdirSync(dataDir);
  etcd = await startSingleEtcd({
    dataDir,
    flags: ['--quota-backend-bytes=16000000'],
    ...(request && { request }),
  });
  client = openClient({ member: 'etcd', address: etcd.address });
});
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await etcd[Symbol.asyncDispose]();
  rmSync(root, { recursive: true });
});

const place = (): string[] => ['--to', folder, '--endpoints', etcd.address];
const catchUp = (...more: string[]) => drillHere(['backup', '--incremental', ...place(), ...more]);
const newest = async (): Promise<number> => (await countKeys(client)).revision;
const gaps = async () => (await readCatalog(folder)).chains.map(({ gap }) => gap);

async function etcdctl(...words: string[]): Promise<string> {
  const { exitCode, output } = await etcd.exec(['etcdctl', ...words]);
  if (exitCode !== 0) throw new Error(output);
  return output;
}

async function must(sent: Parameters<EtcdClient['perform']>[0]) {
  const outcome = await client.perform(sent, { deadlineMs: 30_000 });
  if (outcome.status !== 'ok') throw new Error(outcome.error.message);
  return outcome.result;
}

async function replayed(revision: number): Promise<VerifiedBackup> {
  const { exitCode, stdout, stderr } = await drillHere([
    'backup',
    'verify',
    folder,
    '--until',
    `${revision}`,
    '--json',
  ]);
  expect(exitCode, stderr).toBe(0);
  const verified = JSON.parse(stdout) as VerifiedBackup;
  expect(keysInFile(verified.summary.path)).toEqual(await keysInCluster(client, revision));
  return verified;
}

/** As if a day had passed since. */
function ageNewestBackup(): void {
  const path = globSync(join(folder, '*.json')).toSorted().at(-1) ?? '';
  const takenAt = new Date(Date.now() - 25 * 3_600_000).toISOString();
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), takenAt }));
}

let beforeDeletion = 0;

test('a cluster with an alarm is followed, and a moment is compacted, defragmented and has its leases', async () => {
  const value = 'v'.repeat(1_000_000);
  const fill = () => client.perform({ kind: 'put', key: 'large', value }, { deadlineMs: 30_000 });
  await until('NOSPACE', 60_000, async () => (await fill()).status !== 'ok' || undefined, 1);
  expect(await catchUp()).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('NOSPACE'),
  });
  await must({ kind: 'delete', key: 'large' });
  await catchUp();
  await etcdctl('compact', `${await newest()}`, '--physical');
  await etcdctl('defrag');
  await etcdctl('alarm', 'disarm');
  const [, lease = ''] = /lease (\w+) granted/.exec(await etcdctl('lease', 'grant', '3456')) ?? [];
  await etcdctl('put', 'lock', 'secret-1', '--lease', lease);
  await writeKeys({ must } as unknown as RecordedClient, { prefix: '/app/', count: 3000 });
  beforeDeletion = await newest();
  await must({ kind: 'delete', key: '/app/', end: '/app0' });
  expect((await catchUp()).exitCode).toBe(0);
  const { summary } = await replayed(beforeDeletion);
  expect(summary).toMatchObject({
    keys: 3001,
    revisions: 3001,
    leases: 1,
    alarms: [],
    compactRevision: beforeDeletion,
  });
  expect(summary.sizeBytes).toBeLessThan(1_000_000);
  // Field 2 of a lease, with 3456 as a varint.
  expect(readFileSync(summary.path).includes(Buffer.of(0x10, 0x80, 0x1b))).toBe(true);
  expect((await replayed(beforeDeletion + 1)).summary.keys).toBe(1);
  expect(await gaps()).toEqual(['first']);
});

test('`recover` warns of the deletion at the newest moment, and writes back from the one before', async () => {
  const recover = ['recover', '--prefix', '/app/', '--from', folder, '--endpoints', etcd.address];
  expect((await drillHere(recover)).stderr).toContain(
    `(\`--until ${beforeDeletion}\`), with 3,001 keys`,
  );
  const plan = await drillHere([...recover, '--until', `${beforeDeletion}`]);
  expect(plan.stdout).toMatch(/--from '[^']+\/moments\/etcd-\w+-r\d+\.db' --yes/);
  expect((await drillHere([...recover, '--until', `${beforeDeletion}`, '--yes'])).exitCode).toBe(0);
  expect((await countKeys(client)).keys).toBe(3001);
});

test('a write that fails ends the follower, and the next one goes on without a gap', async () => {
  await using follower = startDrill(['backup', '--follow', ...place()], {
    under: ['prlimit', '--fsize=1500000'],
  });
  await until('the follower', 60_000, () => follower.says('following') || undefined);
  for (const key of ['a', 'b']) await must({ kind: 'put', key, value: 'v'.repeat(1_000_000) });
  expect(await follower.ended).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('What was saved before is intact'),
  });
  await using next = startDrill(['backup', '--follow', ...place()]);
  const revision = await newest();
  await until(
    'the revision',
    60_000,
    async () => findMoment(await readCatalog(folder)).position.revision === revision || undefined,
  );
  const says = 'A restore replays the changes with etcd 3.';
  await until('the check of this machine', 60_000, () => next.says(says) || undefined);
  next.signal('SIGTERM');
  expect((await next.ended).exitCode).toBe(0);
  expect(await gaps()).toEqual(['first']);
});

test('the daily full backup continues the chain, and `rehearse` compares the replay with it', async () => {
  ageNewestBackup();
  expect((await catchUp()).stdout).toContain(`saved ${folder}/etcd-`);
  await etcdctl('put', 'later', 'x');
  await catchUp();
  const output = join(root, 'reports');
  const { exitCode, stdout, stderr } = await drill([
    'rehearse',
    folder,
    '--members',
    '1',
    '--max-age',
    '1h',
    '--output',
    output,
  ]);
  expect(exitCode, stdout + stderr).toBe(0);
  const { verdicts } = JSON.parse(
    readFileSync(globSync(join(output, '*/run.json'))[0] ?? '', 'utf8'),
  ) as RunJson;
  expect(verdicts.at(-1)).toMatchObject({
    status: 'held',
    summary: expect.stringContaining('3,003 of 3,003 keys match'),
  });
  expect(readdirSync(output).filter((name) => name.endsWith('.part'))).toEqual([]);
});

test('the comparison finds a wrong value under a right checksum', async () => {
  const catalog = await readCatalog(folder);
  const { path = '' } =
    catalog.chains[0]?.files.find((file) => readFileSync(file.path).includes('secret-1')) ?? {};
  const original = readFileSync(path);
  const frames: Buffer[] = [];
  for (let at = 0; at < original.length; at += 12 + original.readUInt32BE(at)) {
    const content = original.toString('latin1', at + 12, at + 12 + original.readUInt32BE(at));
    frames.push(frameOf(Buffer.from(content.replace('secret-1', 'secret-2'), 'latin1')));
  }
  writeFileSync(path, Buffer.concat(frames));
  const etcdFor = etcdChooser({ announce: (_title, task) => task() });
  const proof = await proveChanges(findMoment(catalog), { to: root, etcdFor });
  writeFileSync(path, original);
  expect(proof).toMatchObject({ kind: 'compared', differing: 1 });
});

test('a compaction, new users and an emptied cluster each begin a chain, and the old ones stay', async () => {
  for (const key of ['x', 'y']) await etcdctl('put', key, 'lost');
  await etcdctl('compact', `${await newest()}`);
  expect((await catchUp()).stderr).toContain('because the cluster had compacted');
  await etcdctl('role', 'add', 'reader');
  await catchUp();
  await etcdctl('put', 'last', 'word');
  await catchUp();
  const [last, keys] = [await newest(), await keysInCluster(client, await newest())];
  await etcd.kill();
  rmSync(join(dataDir, 'member'), { recursive: true });
  await etcd.start();
  expect(await catchUp('--keep-last', '1')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('No older backup was removed'),
  });
  await etcdctl('put', 'new', 'life');
  expect((await catchUp()).exitCode).toBe(1);
  expect(await gaps()).toEqual(['first', 'compacted', 'users', 'other-history']);
  const prepare = ['restore', folder, '--prepare', join(root, 'prepared.db')];
  const refused = await drillHere(prepare);
  expect(refused).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(`(\`--until ${last}\`)`),
  });
  const done = await drillHere([...prepare, '--until', `${last}`]);
  expect(done.exitCode, done.stderr).toBe(0);
  expect(keysInFile(join(root, 'prepared.db'))).toEqual(keys);
});
