import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import { labels } from '../../src/docker/engine.ts';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { type ComposeProject, startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const name = 'drill-test-restore';
const folder = temporaryFolder();
const options = { cwd: folder.path, env: { DRILL_PASSWORD: 'secret' } };
const restore = ['restore', 'backups', '--on', 'prod.yaml'];
const long = { timeout: 300_000 };
let project: ComposeProject;

async function succeed(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await drill(words, options);
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

async function withMember<T>(member: string, use: (client: EtcdClient) => Promise<T>): Promise<T> {
  await using client = openClient(await project.targetOf(member));
  return await use(client);
}

const put = (key: string) =>
  withMember('etcd3', async (client) => {
    const written = await client.perform({ kind: 'put', key, value: 'v' }, { deadlineMs: 10_000 });
    expect(written.status).toBe('ok');
  });

async function expectKeys(keys: readonly string[]): Promise<void> {
  for (const member of project.names) expect(await withMember(member, keysIn)).toEqual(keys);
}

beforeAll(async () => {
  project = await startComposeProject(name);
  await put('saved');
  const { address } = await project.targetOf('etcd1');
  await succeed('backup', '--endpoints', address, '--to', 'backups');
  await succeed('attach', `compose:${name}`, '--save', 'prod.yaml');
}, 600_000);
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

test('a damaged backup is refused after it was copied, and leaves nothing on the hosts', async () => {
  const [good = ''] = globSync(join(folder.path, 'backups/*.db'));
  const bytes = readFileSync(good);
  bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) ^ 1, bytes.length - 1);
  writeFileSync(join(folder.path, 'damaged.db'), bytes);
  const { exitCode, stderr } = await drill(
    ['restore', 'damaged.db', '--on', 'prod.yaml', '--yes'],
    options,
  );
  expect(exitCode).toBe(3);
  expect(stderr).toMatch(/damaged.db is damaged: its SHA-256 is/);
  expect(stderr).not.toContain('unfinished');
  expect(await project.inVolume('etcd1', 'ls /data/etcd')).toBe('member');
});

test('the checks of diagnose start no container, and `--stage-only` leaves nothing', async () => {
  const now = () => String(Date.now() / 1000);
  const since = now();
  const json = await succeed('diagnose', '--on', 'prod.yaml', '--quick', '--json');
  const created = `events --since ${since} --until ${now()} --filter event=create --filter label=${labels.kind}=repair`;
  const { findings, unseen } = JSON.parse(json) as Diagnosis;
  expect([...findings, ...unseen].filter(({ rule }) => rule === 'restorable')).toMatchObject([
    { what: expect.stringContaining('space and folders need a shell') },
  ]);
  expect(await docker(created.split(' '))).toBe('');
  expect(await succeed(...restore, '--stage-only', '--yes')).toContain('Staged the backup');
  expect(await project.inVolume('etcd1', 'ls /data/etcd')).toBe('member');
});

test('the script restores', long, async () => {
  await put('later');
  writeFileSync(join(folder.path, 'restore.sh'), await succeed(...restore, '--script'));
  // The fixture shortens the path of drill in what it prints.
  const env = { PATH: `${process.cwd()}:${process.env['PATH']}` };
  await execa('sh', ['restore.sh'], { cwd: folder.path, env });
  await expectKeys(['saved']);
});

test('drill and the script restore a packed backup', long, async () => {
  await execa('sh', ['-c', 'mkdir packed; cp backups/etcd-* packed; gzip packed/*.db'], options);
  const words = ['restore', 'packed', '--on', 'prod.yaml'];
  await put('later');
  expect(await succeed(...words, '--yes')).toContain('1 of 1 key match on every member');
  await put('later');
  writeFileSync(join(folder.path, 'restore.sh'), await succeed(...words, '--script'));
  const env = { PATH: `${process.cwd()}:${process.env['PATH']}` };
  await execa('sh', ['restore.sh'], { cwd: folder.path, env });
  await expectKeys(['saved']);
});

test('a backup with authentication is compared as the user of the cluster file', long, async () => {
  const etcdctl = (words: string) =>
    docker(['exec', project.containerOf('etcd1'), 'etcdctl', ...words.split(' ')]);
  await etcdctl('user add root:secret');
  await etcdctl('auth enable');
  const file = join(folder.path, 'prod.yaml');
  const anonymous = readFileSync(file, 'utf8');
  writeFileSync(file, `${anonymous}user: root\n`);
  rmSync(join(folder.path, 'backups'), { recursive: true });
  await succeed('backup', '--on', 'prod.yaml', '--to', 'backups');
  expect(await succeed(...restore, '--yes')).toContain('1 of 1 key match on every member');
  // Without the user, the restore ends, but does not pass.
  writeFileSync(file, anonymous);
  expect(await drill([...restore, '--yes'], options)).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(/names no `user`.*\? Compare.*Restored in/s),
  });
});
