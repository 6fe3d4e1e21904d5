import { afterAll, beforeAll, expect, test } from 'vitest';
import { compareMembers } from '../../src/diagnosis/compare-members.ts';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import { withAdmin } from '../../src/repair/replace/change-members.ts';
import { type ComposeProject, startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

// The tests share one cluster, and each goes on from the state that the one before has left.

const folder = temporaryFolder();
let project: ComposeProject;
const slow = { timeout: 240_000 };

const run = (...words: string[]) => drill([...words, '--on', 'c.yaml'], { cwd: folder.path });
const statusOf = async (name: string) =>
  withAdmin(await project.targetOf(name), (admin) => admin.status());
const put = (name: string, key: string, value: string) =>
  until('a write', 30_000, () =>
    docker(['exec', project.containerOf(name), 'etcdctl', 'put', key, value]),
  );
const stop = (...names: string[]) => project.compose('stop', '--timeout=2', ...names);

async function start(...names: string[]): Promise<void> {
  await project.compose('start', ...names);
  for (const name of names)
    await until(`a leader on ${name}`, 30_000, async () => (await statusOf(name)).leader);
}

async function failures(): Promise<Diagnosis['findings']> {
  const { stdout, stderr } = await run('diagnose', '--quick', '--json');
  expect(stdout, stderr).not.toBe('');
  return (JSON.parse(stdout) as Diagnosis).findings.filter((each) => each.severity === 'failure');
}

const rescueAndRestore = /rescue --on c\.yaml --to backups\n.*restore backups --on c\.yaml/;

beforeAll(async () => {
  project = await startComposeProject('replace-data');
  await put('etcd1', 'a', 'the-right-value');
  await put('etcd1', 'b', '2');
  const attach = ['attach', 'compose:replace-data', '--save', 'c.yaml'];
  const attached = await drill(attach, { cwd: folder.path });
  expect(attached.exitCode, attached.stderr).toBe(0);
}, 300_000);
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

test('copies no damaged value, and replaces the member that has it', slow, async () => {
  await stop('etcd1');
  const flip = 'sed -i s/the-right-value/the-wrong-value/g /data/etcd/member/snap/db';
  await project.inVolume('etcd1', flip);
  await start('etcd1');
  const odd = await run('replace', 'etcd3', '--yes');
  expect(odd.stderr).toMatch(/replace etcd1 --on c\.yaml\n.*--trust-leader/);

  // As for a database that is too large to hash.
  const large = await Promise.all(
    project.names.map(async (name) => {
      const [target, { memberId: id, version }] = [
        await project.targetOf(name),
        await statusOf(name),
      ];
      return { id, target, version, dbSizeBytes: 2 ** 30, isSteady: true };
    }),
  );
  const read = await compareMembers(large, { values: 'read', isCorrupt: false });
  expect([...read.values()].map(({ differsFrom }) => differsFrom.length)).toEqual([2, 1, 1]);

  await stop('etcd3');
  await start('etcd1', 'etcd2');
  const tie = await run('replace', 'etcd3', '--yes');
  expect(tie.stderr).toMatch(rescueAndRestore);
  await start('etcd3');
  const replaced = await run('replace', 'etcd1', '--yes');
  expect(replaced.stdout, replaced.stderr).toContain('with the same values as on etcd2');
  expect([odd.exitCode, tie.exitCode, replaced.exitCode]).toEqual([3, 3, 0]);
  expect(await failures()).toEqual([]);
});

test('a host that a restore left out stays replaceable', slow, async () => {
  await run('backup', '--to', 'earlier');
  await stop('etcd3');
  await project.inVolume('etcd3', 'cp -a /data/etcd/member /data/kept');
  await start('etcd3');
  const restored = await run('restore', 'earlier', '--yes');
  expect(restored.exitCode, restored.stdout + restored.stderr).toBe(0);
  await stop('etcd3');
  await project.inVolume('etcd3', 'cd /data; mv etcd/member restored; mv kept etcd/member');
  const plan = await run('replace', 'etcd3');
  expect(plan.stdout, plan.stderr).toContain('The data of etcd3 is that of another cluster');
  expect(plan.exitCode).toBe(0);
  await project.inVolume('etcd3', 'cd /data; rm -r etcd/member; mv restored etcd/member');
});

test(
  'keeps the only member with data after the others have founded an empty cluster',
  slow,
  async () => {
    await stop(...project.names);
    for (const name of ['etcd1', 'etcd2']) await project.inVolume(name, 'rm -r /data/etcd');
    await start('etcd1', 'etcd2');
    await project.compose('start', 'etcd3');
    const [finding, ...more] = await failures();
    expect([finding?.code, finding?.member, more]).toEqual(['stranded-data', 'etcd3', []]);
    expect(finding?.why).toContain('etcd3 has the data (2 keys)');
    const refused = await run('replace', 'etcd3', '--yes');
    expect(refused.stderr).toMatch(rescueAndRestore);
    expect(refused.exitCode).toBe(3);
    const trusted = await run('replace', 'etcd3', '--trust-leader', '--yes');
    expect(trusted.exitCode, trusted.stdout + trusted.stderr).toBe(2);
  },
);

test('finds data that was copied one level too deep', slow, async () => {
  await docker(['exec', project.containerOf('etcd1'), 'etcdctl', 'del', '', '--from-key']);
  await put('etcd1', 'c', '3');
  await stop(...project.names);
  for (const name of project.names)
    await project.inVolume(
      name,
      'cd /data; mv etcd "old etcd"; mkdir etcd; cp -a old* etcd; rm -r old*',
    );
  await start(...project.names);
  const found = await failures();
  expect(found.map(({ code, member }) => `${code} ${member}`)).toEqual(
    project.names.map((name) => `overlooked-data ${name}`),
  );
  expect(found[0]?.why).toContain('/data/etcd/old etcd/member has older data (1 key)');
  await put('etcd1', 'd', '4');
  expect(await failures()).toEqual([]);
});
