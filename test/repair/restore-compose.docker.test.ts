import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { type ComposeProject, startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const name = 'drill-test-restore';
const folder = temporaryFolder();
const options = { cwd: folder.path, env: { DRILL_PASSWORD: 'secret' } };
const restore = ['restore', 'backups', '--on', 'prod.yaml'];
const long = { tags: ['long'], timeout: 300_000 };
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
}, 600_000);
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

test(
  'two of three members lose their disks: attach finds them, and one command restores',
  { timeout: 300_000 },
  async () => {
    await put('later');
    await project.compose('kill', 'etcd1', 'etcd2');
    for (const member of ['etcd1', 'etcd2']) await project.inVolume(member, 'rm -r /data/etcd');
    await drill(['attach', `compose:${name}`, '--save', 'prod.yaml'], options);
    const output = await succeed(...restore, '--yes');
    expect(output).toContain('etcd3 has newer data than the backup');
    expect(output).toContain('1 of 1 key match on every member');
    await expectKeys(['saved']);
    expect(await project.inVolume('etcd3', 'ls /data/etcd/member.before-*/snap')).toContain('db');
  },
);

test('after Ctrl-C in the outage, an undo brings the old data back', long, async () => {
  await put('later');
  await using started = startDrill([...restore, '--yes'], options);
  await until('the members to stop', 120_000, async () => started.says('✓ Stop') || undefined);
  started.signal('SIGINT');
  expect(await started.ended).toMatchObject({
    exitCode: 130,
    stderr: expect.stringContaining('The restore is unfinished'),
  });
  await succeed(...restore, '--undo', '--yes');
  await expectKeys(['later', 'saved']);
});

test('the script does the same', long, async () => {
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
