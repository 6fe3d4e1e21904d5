import { globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { onHost, reinstall, withMember } from '../fixtures/docker/restore-hosts.ts';
import { type StagingHosts, startStagingHosts } from '../fixtures/docker/staging-hosts.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { undoWords } from '../fixtures/undo-words.ts';
import { until } from '../fixtures/until.ts';

const folder = temporaryFolder();
const layouts = [
  { dataFolder: '/srv/etcd data' },
  { dataFolder: '/srv/etcd', logFolder: '/srv/log/wal' },
  // A disk of its own.
  { dataFolder: '/srv/disk' },
];
let hosts: StagingHosts;
const options = () => ({
  env: { ...hosts.env, DOCKER_HOST: `unix://${join(folder.path, 'no-engine.sock')}` },
  cwd: folder.path,
});
const run = (...words: string[]) => drill(words, options());
const restore = ['restore', 'backups', '--on', 'prod.yaml'];

async function succeed(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await run(...words);
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

const attach = () => run('attach', '--hosts', hosts.names.join(','), '--save', 'prod.yaml');

const put = (key: string) =>
  withMember(hosts, 0, async (client) => {
    const written = await client.perform({ kind: 'put', key, value: 'v' }, { deadlineMs: 10_000 });
    expect(written.status).toBe('ok');
  });

const keysOf = (index: number): Promise<string[]> => withMember(hosts, index, keysIn);

async function expectKeys(keys: readonly string[]): Promise<void> {
  for (const index of layouts.keys()) expect(await keysOf(index)).toEqual(keys);
}

const statusNow = () => withMember(hosts, 0, (client) => openAdmin(client).status());

beforeAll(async () => {
  hosts = await startStagingHosts('restore');
  await onHost(
    hosts.names[2] ?? '',
    'mkdir -p /srv/disk /srv/device; mount --bind /srv/device /srv/disk',
  );
  await reinstall(hosts, layouts);
  expect((await attach()).exitCode).toBe(0);
  await put('saved');
}, 600_000);
afterAll(async () => {
  await hosts[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

/** Each test begins with a backup of `saved`, and with `later` in the cluster only. */
beforeEach(async () => {
  for (const each of ['backups', 'reports'])
    rmSync(join(folder.path, each), { recursive: true, force: true });
  for (const host of hosts.names) await onHost(host, 'rm -rf /srv/*/member.* /srv/log/wal.*');
  await withMember(hosts, 0, (client) =>
    client.perform({ kind: 'delete', key: 'later' }, { deadlineMs: 10_000 }),
  );
  await succeed('backup', '--on', 'prod.yaml', '--to', 'backups');
  await put('later');
}, 60_000);

test('the plan changes nothing; the restore keeps the old data, and an undo brings it back', async () => {
  const before = await statusNow();
  const listing = () => onHost(hosts.names[0] ?? '', 'ls /srv/*');
  const files = await listing();
  expect(await succeed(...restore)).toMatch(
    /WARNING: .* newer data than the backup: 1 later revision\./,
  );
  expect(await listing()).toBe(files);

  const output = await succeed(...restore, '--yes');
  expect(output).toContain('1 of 1 key match on every member');
  await expectKeys(['saved']);
  expect((await statusNow()).revision).toBeGreaterThan(before.revision + 1e9);
  const [saved] = readdirSync(join(folder.path, 'backups/before-restore')).filter((name) =>
    name.endsWith('.db'),
  );
  expect(await succeed('backup', 'verify', `backups/before-restore/${saved}`)).toContain('2 keys');
  const [name = ''] = readdirSync(join(folder.path, 'reports')).filter((each) =>
    each.startsWith('restore'),
  );
  const report = (file: string) => readFileSync(join(folder.path, 'reports', name, file), 'utf8');
  expect(JSON.parse(report('run.json')) as RunJson).toMatchObject({ outcome: 'held' });
  expect(report('junit.xml')).toContain('The cluster serves the backup');
  expect(report('report.html')).toContain('Move the old data aside');

  await put('since');
  expect(await succeed(...restore, ...undoWords(output))).toContain(
    'It drops 1 write since the restore, to "since".',
  );
  await expectKeys(['saved', 'since']);
  await succeed(...restore, ...undoWords(output), '--yes');
  await expectKeys(['later', 'saved']);
  expect(await statusNow()).toMatchObject({
    clusterId: before.clusterId,
    revision: before.revision,
  });
  expect(await listing()).toContain('member.undone-');
  expect(await succeed(...restore, '--undo', '--yes')).toContain('Nothing to do');
});

test('two of three members lose their disks: attach finds them, and one command restores', async () => {
  for (const host of hosts.names.slice(0, 2))
    await onHost(host, 'systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /srv/*');
  rmSync(join(folder.path, 'prod.yaml'));
  const direct = `ssh:${hosts.names.join()}`;
  expect((await run('diagnose', '--on', direct)).stdout).toMatch(
    new RegExp(
      `attach ${direct} --save cluster.yaml\n.*rescue .*\n.*restore backups --on cluster.yaml`,
    ),
  );
  expect((await attach()).stdout).toContain('prod.yaml');
  const output = await succeed(...restore, '--yes');
  expect(output).toContain('restore3 has newer data than the backup');
  expect(output).toMatch(/Save what the cluster has now: backups.before-restore.etcd-/);
  await expectKeys(['saved']);
});

test('the script does the same: it goes on if it ended early, and runs only once', async () => {
  const script = await succeed(...restore, '--script');
  // The fixture shortens the path of drill in what it prints.
  const env = { PATH: `${process.cwd()}:${hosts.env['PATH']}` };
  const runScript = (text: string) => execa('sh', ['-c', text], { cwd: folder.path, env });
  await runScript(script.slice(0, script.search(/echo '\d+\. Start/)));
  await runScript(script);
  await expectKeys(['saved']);
  await expect(runScript(script)).rejects.toThrow('This restore has ended');
  await succeed(...restore, ...undoWords(await succeed(...restore, '--undo')), '--yes');
  await expectKeys(['later', 'saved']);
});

test('a missing tool or a full disk is found before anything stops', async () => {
  const host = hosts.names[1] ?? '';
  const pid = () => onHost(host, 'systemctl show -p MainPID etcd');
  const before = await pid();
  const missing = await run(...restore, '--etcdutl', 'missing', '--yes');
  expect(missing).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('`missing` is not installed'),
  });
  await onHost(host, 'mount -t tmpfs -o size=10m none /srv/log');
  const full = await run(...restore, '--yes');
  await onHost(host, 'umount /srv/log');
  expect(full).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('/srv/log has 10 MiB free'),
  });
  expect(await pid()).toBe(before);
});

test('diagnose and attach say beforehand what would stop a repair', async () => {
  const restorable = async () => {
    const json = await succeed('diagnose', '--on', 'prod.yaml', '--quick', '--json');
    const { findings, passed, unseen } = JSON.parse(json) as Diagnosis;
    return [...findings, ...passed, ...unseen].filter(({ rule }) => rule === 'restorable');
  };
  expect(await restorable()).toEqual([{ rule: 'restorable', why: expect.stringMatching(/pass/) }]);
  expect((await attach()).stdout).toContain('Repairs replace, restore\n\n');
  const host = hosts.names[1] ?? '';
  await onHost(host, 'mv /usr/bin/etcd?tl /root');
  const [found, attached] = await Promise.all([restorable(), attach()]).finally(() =>
    onHost(host, 'mv /root/etcd?tl /usr/bin'),
  );
  expect(found).toMatchObject([{ code: 'tools', severity: 'warning', member: host }]);
  expect(attached.stdout).toMatch(/Repairs replace\n +`restore` may fail on restore2\./);
});

const stageOnly = [...restore, '--stage-only', '--yes'];
const onAll = (script: string) => Promise.all(hosts.names.map((host) => onHost(host, script)));
const filesAndProcesses = () =>
  onAll('ls -A /srv/* | grep -v drill-lock; systemctl show -p MainPID etcd; ! pgrep etcdutl');

test('`--stage-only` stops nothing, takes the leader last, and cleans up after `kill -9`', async () => {
  const before = await filesAndProcesses();
  expect(await succeed(...restore, '--stage-only')).toContain('Nothing was changed');
  await killIn('stage', 'etcdutl snapshot restore', stageOnly);
  expect(await onHost(hosts.names[2] ?? '', 'ls /srv/disk')).toContain('restore-stage-only');
  const output = await succeed(...stageOnly);
  const { leader } = await statusNow();
  const listed = await withMember(hosts, 0, (client) => openAdmin(client).memberList());
  const order = output.match(/(?<=✓ Restore beside the data of )\w+/g) ?? [];
  expect(order.toSorted()).toEqual(hosts.names);
  expect(order.at(-1)).toBe(listed.find(({ id }) => id === leader)?.name);
  expect(output).toMatch(/Staged the backup on every host in \d/);
  expect(await filesAndProcesses()).toEqual(before);
  await expectKeys(['later', 'saved']);
});

test('`--stage-only` ends its tool at an election', async () => {
  const before = await filesAndProcesses();
  // As on a slow disk.
  const slow = '#!/bin/sh\nwhile [ $1 = snapshot ]; do sleep 0.1; done\nexec /root/etcdutl "$@"';
  await using restored = new AsyncDisposableStack();
  restored.defer(async () => void (await onAll('mv /root/etcdutl /usr/bin')));
  await onAll(
    `mv /usr/bin/etcdutl /root; echo '${slow}' >/usr/bin/etcdutl; chmod +x /usr/bin/etcdutl`,
  );
  await using started = startDrill(stageOnly, options());
  await until('the tool', 60_000, async () => (await onAll('pgrep etcdutl || true')).find(Boolean));
  const statuses = await Promise.all(
    hosts.names.map((_, index) => withMember(hosts, index, (client) => openAdmin(client).status())),
  );
  const leading = statuses.findIndex(({ leader, memberId }) => leader === memberId);
  const heir = statuses.at(leading - 1)?.memberId ?? '';
  await withMember(hosts, leading, (client) => openAdmin(client).moveLeader(heir));
  expect(await started.ended).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('An election began'),
  });
  expect(await filesAndProcesses()).toEqual(before);
});

/**
 * Runs a command, and kills it in a step. The third host gets nothing from the line with `text` on, so the step is done
 * only on the others.
 */
async function killIn(step: string, text: string, words: readonly string[]) {
  const bin = join(folder.path, 'bin');
  const held = join(bin, 'held');
  rmSync(bin, { recursive: true, force: true });
  rmSync(join(folder.path, 'reports'), { recursive: true, force: true });
  mkdirSync(bin);
  const filter = `while IFS= read -r line; do
  case $line in *'${text}'*) sleep 0.5; touch '${held}'; cat >/dev/null ;; esac
  printf '%s\\n' "$line"
done`;
  const ssh = `#!/bin/bash
PATH='${hosts.env['PATH']}'
case $* in *${hosts.names[2]}*"exec sh'") exec ssh "$@" < <(${filter}) ;; esac
exec ssh "$@"`;
  writeFileSync(join(bin, 'ssh'), ssh, { mode: 0o755 });
  const env = { ...options().env, PATH: `${bin}:${hosts.env['PATH']}` };
  await using started = startDrill(words, { ...options(), env });
  const lastEvent = (): unknown => {
    const [journal = ''] = globSync(join(folder.path, 'reports/*/journal.jsonl'));
    const lines = journal ? readFileSync(journal, 'utf8').split('\n').slice(0, -1) : [];
    return JSON.parse(lines.at(-1) ?? '{}');
  };
  await vi.waitFor(() => readFileSync(held), { timeout: 60_000, interval: 5 });
  started.signal('SIGKILL');
  await started.ended;
  expect(lastEvent()).toMatchObject({ type: 'step.started', id: step });
}

/** The test on folders has every other moment. */
const kills = [
  ['stage', 'etcdutl snapshot restore'],
  ['place', 'flock -w 10'],
  ['start', 'systemctl start'],
] as const;

test.for(kills)('killed in the step %s, the same command finishes it', async ([step, text]) => {
  await killIn(step, text, [...restore, '--yes']);
  // A job takes a newer backup meanwhile, if the cluster answers.
  if (step === 'stage') await succeed('backup', '--on', 'prod.yaml', '--to', 'backups');
  await succeed(...restore, '--yes');
  await expectKeys(['saved']);
  expect(
    await onHost(
      hosts.names[2] ?? '',
      'ls -d /srv/disk/member* /srv/disk/restore-*/attempt* 2>/dev/null || true',
    ),
  ).toMatch(/^\S+member\n\S+member\.before-\w+\n?$/);
});

test.for(kills)('killed in the step %s, it is undone with the old data', async ([step, text]) => {
  const { clusterId, revision } = await statusNow();
  await killIn(step, text, [...restore, '--yes']);
  await succeed(...restore, '--undo', '--yes');
  await expectKeys(['later', 'saved']);
  expect(await statusNow()).toMatchObject({ clusterId, revision });
});

test('an undo that is killed goes on, and no restore comes between', async () => {
  const undo = undoWords(await succeed(...restore, '--yes'));
  await killIn('return', 'flock -w 10', [...restore, ...undo, '--yes']);
  expect(await run(...restore, '--yes')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('is partly undone'),
  });
  expect((await run(...stageOnly)).stderr).toContain('Cannot stage a backup');
  await succeed(...restore, '--undo', '--yes');
  await expectKeys(['later', 'saved']);
});

test('a host that cannot be reached must be confirmed as stopped; the majority is restored', async () => {
  const lost = hosts.names[2] ?? '';
  await onHost(lost, 'systemctl stop ssh');
  expect(await run(...restore, '--yes', '--old-cluster-stopped')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(`etcd still runs on ${lost}`),
  });
  await docker(['exec', lost, 'systemctl', 'stop', 'etcd']);
  expect(await run(...restore, '--yes')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('run again with `--old-cluster-stopped`'),
  });
  expect(await succeed(...restore, '--yes', '--old-cluster-stopped')).toContain(
    `The restored cluster lacks ${lost}.`,
  );
  expect(await keysOf(1)).toEqual(['saved']);
  expect(await withMember(hosts, 0, (client) => openAdmin(client).memberList())).toHaveLength(2);
});
