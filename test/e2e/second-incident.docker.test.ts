import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { type ComposeProject, startComposeProject } from '../fixtures/docker/compose-project.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { undoWords } from '../fixtures/undo-words.ts';
import { until } from '../fixtures/until.ts';

// Every repair once, on one cluster. Each test begins with what the one before has left.

const name = 'drill-test-incidents';
const folder = temporaryFolder();
const options = { cwd: folder.path };
const on = ['--on', 'prod.yaml'];
const restore = ['restore', 'backups', ...on, '--yes'];
let project: ComposeProject;

async function exits(code: number, ...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await drill(words, options);
  expect(exitCode, stdout + stderr).toBe(code);
  return stdout + stderr;
}

/** The text at the top of the report that a repair has named in its output. */
function firstScreen(output: string): string {
  const [, path = ''] = /^Report: (.+)$/m.exec(output) ?? [];
  const [top = ''] =
    /<header.*<\/header>/s.exec(readFileSync(join(folder.path, path), 'utf8')) ?? [];
  return top.replaceAll(/(?:<[^>]*>|\s)+/g, ' ');
}

async function withMember<T>(member: string, use: (client: EtcdClient) => Promise<T>): Promise<T> {
  await using client = openClient(await project.targetOf(member));
  return await use(client);
}

/** In one transaction. */
const put = (...keys: string[]) =>
  withMember('etcd3', async (client) => {
    const success = keys.map((key) => ({ kind: 'put' as const, key, value: 'v' }));
    const request = { kind: 'txn', compare: [], success, failure: [] } as const;
    expect((await client.perform(request, { deadlineMs: 10_000 })).status).toBe('ok');
  });

async function expectKeys(...keys: string[]): Promise<void> {
  for (const member of project.names) expect(await withMember(member, keysIn)).toEqual(keys);
}

beforeAll(async () => {
  project = await startComposeProject(name);
  await exits(0, 'attach', `compose:${name}`, '--save', 'prod.yaml');
  await put('saved');
  await exits(0, 'backup', '--on', `compose:${name}`, '--to', 'backups');
  await put('later');
}, 600_000);
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

test('a restore that is interrupted in the outage is undone with the command that it prints', async () => {
  await using started = startDrill(restore, options);
  await until('the members to stop', 120_000, async () => started.says('✓ Stop') || undefined);
  started.signal('SIGINT');
  const { exitCode, stdout, stderr } = await started.ended;
  expect(exitCode).toBe(130);
  expect(firstScreen(stdout)).toMatch(/Unfinished .* To go on: .* --undo --id /);
  await exits(0, 'restore', ...on, ...undoWords(stderr), '--yes');
  await expectKeys('later', 'saved');
});

test('a killed restore goes on, although its staged data was deleted', async () => {
  await using started = startDrill(restore, options);
  await until('the staged data', 120_000, async () => started.says('✓ Write') || undefined);
  started.signal('SIGKILL');
  await started.ended;
  await project.inVolume('etcd1', 'rm -r /data/etcd/member.restored-*');
  const output = await exits(0, ...restore);
  expect(output).toMatch(
    /goes on.*beside the old data of etcd1 .*1 of 1 key match on every member/s,
  );
  expect(output).toMatch(
    /during\s+this\s+restore\s+are\s+only\s+there.*docker cp.*rescue etcd1\/member\.before-/s,
  );
  expect(firstScreen(output)).toMatch(
    /Restored .*\.db, taken .* Dropped 1 write since the backup.* \/data\/etcd\/member\.before-/,
  );
  expect(firstScreen(output)).not.toContain('drill recover');
  await expectKeys('saved');
  expect(await exits(3, ...restore, '--undo')).toContain('--undo --id');
  await expectKeys('saved');
});

test('after two lost disks, the restored cluster is rescued and restored again', async () => {
  await put('since/a', 'since/b');
  await project.compose('kill', 'etcd1', 'etcd2');
  for (const member of ['etcd1', 'etcd2']) await project.inVolume(member, 'rm -r /data/etcd');
  const containers = `docker:${project.names.map((member) => `${name}-${member}-1`).join()}`;
  // The log of one voter in three may lack a write.
  const output = await exits(2, 'rescue', '--on', containers, '--to', 'backups');
  const [, attach = '', next = ''] =
    /`drill (attach .*)`, then `drill (restore .*)`/.exec(output) ?? [];
  expect(attach).toBe(`attach ${containers} --save cluster.yaml`);
  await exits(0, ...attach.split(' '));
  expect(await exits(0, ...next.split(' '), '--yes')).toContain('3 of 3 keys match');
  await expectKeys('saved', 'since/a', 'since/b');
});

test('a member of it is replaced, and the folder of its backups passes a rehearsal', async () => {
  await put('third');
  const idOf = () =>
    withMember('etcd2', async (client) => (await openAdmin(client).status()).memberId);
  const before = await idOf();
  const output = await exits(0, 'replace', 'etcd2', ...on, '--yes');
  expect(firstScreen(output)).toMatch(/Replaced .* Old data In \/data\/etcd\/member\.replaced-/);
  expect(await idOf()).not.toBe(before);
  await expectKeys('saved', 'since/a', 'since/b', 'third');
  expect(await project.inVolume('etcd2', 'ls /data/etcd')).not.toContain('drill-lock');
  await exits(0, 'backup', ...on, '--to', 'backups');
  expect(await exits(0, 'rehearse', 'backups')).toMatch(/\b4 keys/);
});
