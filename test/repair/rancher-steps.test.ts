import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { type Rancher, readRancher } from '../../src/cluster/external/rancher.ts';
import { hostEtcd } from '../../src/repair/hosts/kubeadm.ts';
import { rancherSteps } from '../../src/repair/restore/rancher-steps.ts';
import { findServers } from '../../src/repair/restore/servers.ts';
import { scriptOf } from '../../src/repair/script.ts';
import { summary } from '../fixtures/rehearsal.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

beforeEach(() => () => vi.unstubAllEnvs());

const member = (name: string, ip: string) => ({
  id: ip,
  name,
  peerUrls: [`https://${ip}:2380`],
  clientUrls: [`https://${ip}:2379`],
  isLearner: false,
});
const members = [member('cp-1', '10.0.0.1'), member('cp-2', '10.0.0.2')];

const backupOf = (distribution: Rancher, more = {}) => ({
  summary: {
    ...summary,
    members,
    kubernetes: { resources: [], encryptedWith: [], needsToken: true, distribution },
    ...more,
  },
});

/** A script for each step, after asking hosts that all have the files below `root`, through the real session. */
async function scriptsFor(program: Rancher, root: string, path: string): Promise<string[]> {
  mkdirSync(join(root, 'asked'), { recursive: true });
  const programs = {
    ssh: `sed -u 's,/etc/rancher,${root}&,g' | sh`,
    systemctl: `cat ${root}/unit`,
  };
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(root, 'asked', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${root}/asked:${process.env['PATH']}`);
  const hosts =
    'members: [{endpoint: 10.0.0.1:2379, host: cp-1}, {endpoint: 10.0.0.2:2379, host: cp-2}]';
  const { steps } = await rancherSteps(
    program,
    backupOf(program, { path }),
    written(root, hosts, 'on.yaml'),
  );
  return steps.map((step) => scriptOf([], [step]).join('\n'));
}

/** Runs a script, with programs that stand in for the hosts' and write down how they were called. */
function run(block: string, root: string, programs: Readonly<Record<string, string>> = {}) {
  const log = join(root, 'log');
  const bin = join(root, 'bin');
  mkdirSync(bin, { recursive: true });
  const note = `echo "$(basename "$0") $*" >>'${log}'`;
  const all = {
    // Like the real one, it joins its words and lets a shell read them again.
    ssh: `[ "$1" != -n ] || { shift; exec </dev/null; }; echo "ssh $1" >>'${log}'; shift; exec sh -c "$*"`,
    sudo: 'exec "$@"',
    // The real one finds nothing for longer patterns.
    pgrep: '[ ${#2} -le 15 ] || echo "pattern too long" >&2; exit 1',
    pkill: note,
    systemctl: `if [ "$1" = cat ]; then echo ExecStart=k3s server; else ${note}; fi`,
    k3s: `${note}; cat >/dev/null`,
    kubectl: 'echo node/worker-1; echo node/worker-2',
    ...programs,
  };
  for (const [name, script] of Object.entries(all))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  // The folders of the hosts are below `root`.
  const text = block.replaceAll(/\/etc\/(kubernetes|rancher)/g, `${root}/etc/$1`);
  const env = { PATH: `${bin}:${process.env['PATH']}` };
  const { status, stderr } = spawnSync('sh', ['-c', text], { env, encoding: 'utf8' });
  const calls = existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : [];
  writeFileSync(log, '');
  return { status, stderr, calls };
}

test('the commands for k3s run, and a server that joins no other keeps its data', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const path = written(root, 'snapshot', "monday's backup.db");
  const data = join(root, 'k3s data');
  mkdirSync(join(data, 'server/db'), { recursive: true });
  mkdirSync(join(root, 'etc/rancher/k3s'), { recursive: true });
  written(root, `ExecStart=k3s server --data-dir '${data}'\n`, 'unit');
  const [stop = '', restore = '', join2 = '', agents = ''] = await scriptsFor('k3s', root, path);
  expect(run(stop, root).calls).toEqual([
    'ssh cp-1',
    'systemctl stop k3s',
    'ssh cp-2',
    'systemctl stop k3s',
  ]);
  expect(run(restore, root)).toMatchObject({
    status: 0,
    stderr: '',
    calls: [
      'ssh cp-1',
      'ssh cp-1',
      expect.stringContaining(
        `k3s server --server= --cluster-reset --etcd-s3=false --cluster-reset-restore-path=${data}/drill-`,
      ),
      'systemctl start k3s',
    ],
  });
  // The copy has every secret of the cluster.
  expect(readdirSync(data)).toEqual(['server']);

  expect(run(join2, root)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('This server joins no other'),
  });
  expect(readdirSync(join(data, 'server'))).toEqual(['db']);
  written(join(root, 'etc/rancher/k3s'), '"server": "https://cp-1:6443"\n', 'config.yaml');
  const mounts = written(root, `/dev/b ${root}/k3s\\040data/server/db/etcd ext4`, 'mounts');
  expect(run(join2.replace('/proc/self/mounts', mounts), root).stderr).toContain(
    'A disk is mounted',
  );
  written(root, `/dev/b ${root}/k3s\\040data/server/db-backups ext4`, 'mounts');
  expect(run(join2.replace('/proc/self/mounts', mounts), root)).toMatchObject({
    status: 0,
    stderr: '',
  });
  expect(readdirSync(join(data, 'server'))).toEqual([expect.stringMatching(/^db\.before-/)]);
  // A replaced host.
  rmSync(data, { recursive: true });
  expect(run(join2, root)).toMatchObject({
    status: 0,
    calls: ['ssh cp-2', 'systemctl start k3s'],
  });
  expect(run(restore, root)).toMatchObject({ status: 0, stderr: '' });
  expect(run(agents, root).calls).toContain('systemctl restart k3s-agent');
  // A server that runs only etcd has no agent.
  expect(agents).toContain(',!node-role.kubernetes.io/etcd');
});

test('k3s restores with the flags and variables of its unit, which the steps do not show', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  written(root, `K3S_TOKEN='top secret'\nMORE="--disable traefik"\nIP=192.0.2.7\n`, 'k3s.env');
  // As the installer writes it, and then edited by hand.
  const unit = String.raw`# /etc/systemd/system/k3s.service
[Service]
Environment="K3S_NODE_NAME=cp 1" GOGC=50
EnvironmentFile=-/nowhere/%N
EnvironmentFile=-${root}/%N.env
ExecStart=k3s server --replaced
ExecStart=
ExecStart=${root}/bin/k3s \
    server \
	'--node-ip' \
# '--commented' \
	${'${IP}'} '--secrets-encryption' $MORE --data-dir "${root}" \
	--kubelet-arg=eviction-hard=memory.available<500Mi '--agent-token=pa$s w${'`'}d' \
`;
  const path = written(root, unit, 'unit');
  const [, restore = ''] = await scriptsFor('k3s', root, path);
  expect(restore).not.toMatch(/top secret|agent-token/);
  const programs = {
    systemctl: `[ "$1" != cat ] || cat ${path}`,
    k3s: `printf '%s\\n' "$K3S_TOKEN" "$K3S_NODE_NAME" "$@" >${root}/log`,
  };
  expect(run(restore, root, programs)).toEqual({
    status: 0,
    stderr: '',
    calls: [
      'top secret',
      'cp 1',
      ...'server --node-ip 192.0.2.7 --secrets-encryption --disable traefik --data-dir'.split(' '),
      root,
      '--kubelet-arg=eviction-hard=memory.available<500Mi',
      '--agent-token=pa$s w`d',
      ...'--server= --cluster-reset --etcd-s3=false'.split(' '),
      expect.stringContaining(`--cluster-reset-restore-path=${root}/drill-`),
    ],
  });

  written(root, `ExecStart=/bin/sh -c 'exec k3s server'`, 'unit');
  expect(run(restore, root, programs)).toEqual({
    status: 1,
    stderr:
      'The unit does not start k3s itself: restore as the k3s manual says, with the usual flags of this server\n',
    calls: ['ssh cp-1', 'ssh cp-1'],
  });
});

test('k3s restores a file that the script prepares, and nothing stops without it', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const backup = backupOf('k3s', { members: members.slice(0, 1), isRaw: true });
  const { steps } = await rancherSteps('k3s', backup, undefined, 'drill restore backup.db');
  mkdirSync(join(root, 'tmp'));
  const text = scriptOf([], steps).join('\n').replaceAll('/var/lib/rancher', root);
  const script = `export TMPDIR=${root}/tmp\n${text}`;
  const k3s = `for word; do :; done; cat "\${word#*=}" >>${root}/log; ls ${root}/tmp >>${root}/log`;
  expect(run(script, root, { k3s, drill: 'echo "prepared from $2" >"$4"' })).toEqual({
    status: 0,
    stderr: '',
    calls: [
      'ssh cp-1',
      'systemctl stop k3s',
      'ssh cp-1',
      'ssh cp-1',
      'prepared from backup.db',
      'systemctl start k3s',
    ],
  });
  expect(run(script, root, { k3s, drill: 'exit 3' })).toMatchObject({ status: 3, calls: [''] });
  expect(readdirSync(join(root, 'tmp'))).toEqual([]);
});

test('a server of RKE2 without pgrep does not count as stopped', async () => {
  using temporary = temporaryFolder();
  const { steps } = await rancherSteps('rke2', backupOf('rke2'), undefined);
  const stop = scriptOf([], steps.slice(0, 1)).join('\n');
  expect(run(stop, temporary.path)).toMatchObject({ status: 0, stderr: '' });
  expect(run(stop.replaceAll('pgrep ', 'no-pgrep '), temporary.path).stderr).toContain(
    'install procps',
  );
});

test('k3s needs a complete snapshot, unless the script prepares one', async () => {
  await expect(rancherSteps('k3s', backupOf('k3s', { isRaw: true }), undefined)).rejects.toThrow(
    'k3s restores no raw copy',
  );
});

test('the commands for k3s use the configuration file that its unit names', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  mkdirSync(join(root, 'server/db'), { recursive: true });
  const config = written(root, `data-dir: ${root}\nserver: https://cp-1:6443\n`, 'my k3s.yaml');
  const path = written(root, `ExecStart=k3s server --config '${config}'\n`, 'unit');
  const [, restore = '', rejoin = ''] = await scriptsFor('k3s', root, path);
  const systemctl = `[ "$1" != cat ] || cat ${path}`;
  expect(run(rejoin, root, { systemctl })).toMatchObject({ status: 0, stderr: '' });
  expect(run(restore, root, { systemctl }).calls.at(-1)).toContain(` --config ${config} `);
});

test('reads the name of a server of k3s, and whether it joins another', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  mkdirSync(join(root, 'server/db/etcd'), { recursive: true });
  written(join(root, 'server/db/etcd'), 'node-1-0a1b2c3d', 'name');
  const read = (rest: string) =>
    readRancher('k3s', async (script) => {
      const systemctl = `systemctl() { printf 'ExecStart=k3s server -d ${root} ${rest}\\n'; }`;
      return spawnSync('sh', ['-c', `${systemctl}; ${script}`], { encoding: 'utf8' }).stdout;
    });
  const found = { name: 'node-1-0a1b2c3d', folder: root };
  expect(await read('--server https://a:6443')).toEqual({ ...found, joins: true });
  expect(await read('\\nserver: "https://a:6443"')).toEqual({ ...found, joins: true });
  expect(await read('\\nserver: ""')).toEqual({ ...found, joins: false });
  expect(await read('\\nK3S_URL=""')).toEqual({ ...found, joins: false });
  expect(await read('\\n# --server https://a:6443')).toEqual({ ...found, joins: false });
  for (const [rest, joins] of [
    ['\\nserver: https://a:6443\\nserver: ""', false],
    ['\\nserver:\\nregistry: https://a', false],
    ['\\ntoken: a # --server https://a:6443', false],
    ['--server=${JOIN}', false],
    ['-s https://a:6443', true],
    ['\\nExecStartPost=curl -s https://a:6443', false],
    ['\\nserver: https://a:6443\\nnode-taint: ["role=server:NoSchedule"]', true],
    [`--server https://a:6443\\nExecStart=\\nExecStart=k3s server -d ${root}`, false],
    ['--server=${JOIN}\\nJOIN=https://a:6443', true],
    ['\\134\\n\\t"--server" \\134\\n\\t"https://a:6443"', true],
    ['\\nEnvironment="K3S_URL=https://a:6443"', true],
    ['\\nserver: >-\\r\\n  https://a:6443\\r', true],
    ['\\n{"server":"https://a:6443"}', true],
  ] as const)
    expect(await read(rest), rest).toEqual({ ...found, joins });
});

test('hosts are called like their nodes, and are no options of ssh', async () => {
  const named = [member('-oProxyCommand=x', '10.0.0.1'), member('node-1-0a1b2c3d', '10.0.0.2')];
  const { servers } = await findServers(backupOf('rke2', { members: named }), undefined);
  expect(servers.map(({ host }) => host)).toEqual(['10.0.0.1', 'node-1']);
});

test('a cluster file must have exactly the members of the backup', async () => {
  using temporary = temporaryFolder();
  const hosts =
    'members: [{endpoint: 10.0.0.2:2379, host: root@b}, {endpoint: 127.0.0.1:2379, host: a}]';
  const file = written(temporary.path, hosts, 'staging.yaml');
  const found = (listed: typeof members) =>
    findServers(backupOf('k3s', { members: listed }), file, async (host) =>
      host === 'a' ? { name: 'cp-1' } : undefined,
    );
  expect((await found(members)).servers).toMatchObject([
    { name: 'cp-2', host: 'root@b' },
    { name: 'cp-1', host: 'a' },
  ]);
  await expect(found([...members, member('cp-3', '10.0.0.3')])).rejects.toThrow('lacks cp-3');
  await expect(found(members.slice(0, 1))).rejects.toThrow(
    /^root@b in .*If it joined after the backup/,
  );
});

test.each([
  ['in the network of the host', 'S', '1', '7\n'],
  ['whose network cannot be seen', 'S', undefined, '7\n'],
  ['in another network', 'S', '8', ''],
  ['that is a zombie', 'Z', undefined, ''],
])('whether an etcd %s holds up a restore', (_, state, sharesWith, printed) => {
  using proc = temporaryFolder();
  for (const pid of ['1', '7', '8']) mkdirSync(join(proc.path, pid, 'ns'), { recursive: true });
  for (const pid of ['1', '8']) written(proc.path, '', `${pid}/ns/net`);
  written(proc.path, `State:\t${state}\n`, '7/status');
  if (sharesWith) symlinkSync(`../../${sharesWith}/ns/net`, join(proc.path, '7/ns/net'));
  const script = `pgrep() { echo 7; }; ${hostEtcd.replaceAll('/proc/', './')}`;
  expect(spawnSync('sh', ['-c', script], { cwd: proc.path, encoding: 'utf8' }).stdout).toBe(
    printed,
  );
});
