import type { VerifiedBackup } from '../../../src/backup/take/verify-backup.ts';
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
import { gunzipSync } from 'node:zlib';
import { beforeEach, expect, test, vi } from 'vitest';
import type { Distribution } from '../../../src/backup/snapshot/kubernetes.ts';
import {
  kubernetesProcedure,
  procedureLines,
} from '../../../src/cli/restore/kubernetes-procedure.ts';
import { readRancher } from '../../../src/cluster/external/rancher.ts';
import { readKubeadm } from '../../../src/backup/restore/kubernetes/read-folders.ts';
import { findServers, serversIn } from '../../../src/backup/restore/kubernetes/read-servers.ts';
import { hostEtcd } from '../../../src/backup/restore/kubernetes/steps.ts';
import type { RestoreFlags } from '../../../src/cli/restore/restore-flags.ts';
import { DrillError } from '../../../src/lib/errors.ts';
import { manifest, summary } from '../../fixtures/rehearsal.ts';
import { changed, goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

beforeEach(() => {
  vi.stubEnv('DRILL_COMMAND', undefined);
  vi.setSystemTime('2026-01-02T00:00:00Z');
  return () => vi.unstubAllEnvs().useRealTimers();
});

const flags = {
  file: 'x',
  member: [],
  'wal-dir': [],
  yes: false,
  'mark-compacted': false,
  'skip-hash-check': false,
  'old-cluster-stopped': false,
  'new-addresses': false,
} satisfies RestoreFlags;

const member = (name: string, ip: string) => ({
  id: ip,
  name,
  peerUrls: [`https://${ip}:2380`],
  clientUrls: [`https://${ip}:2379`],
  isLearner: false,
});
const members = [member('cp-1', '10.0.0.1'), member('cp-2', '10.0.0.2')];

function procedure(
  distribution: Distribution,
  {
    servers = serversIn(members, distribution),
    path = '/backups/x.db',
    folder = '/home/me',
    backup = { summary, manifest },
    on,
  }: {
    readonly servers?: ReturnType<typeof serversIn>;
    readonly path?: string;
    readonly folder?: string;
    readonly backup?: VerifiedBackup;
    readonly on?: string;
  } = {},
): string[] {
  return procedureLines(
    { path, backup, distribution, servers, warnings: [], id: '1a2b', folder },
    { ...flags, ...(on && { on }) },
  );
}

/** The commands of each step. */
function blocksOf(lines: readonly string[]): string[] {
  const [, ...steps] = lines.join('\n').split(/\n\n\d+\. /);
  return steps.map((step) => step.slice(step.indexOf('\n\n') + 2));
}

/** Runs a block as pasted, with programs that stand in for the hosts' and write down how they were called. */
function paste(block: string, root: string, programs: Readonly<Record<string, string>> = {}) {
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
    drill: note,
    k3s: `${note}; cat >/dev/null`,
    kubectl: 'echo node/worker-1; echo node/worker-2',
    ...programs,
  };
  for (const [name, script] of Object.entries(all))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  // The folders of the hosts are below `root`.
  const text = block.replaceAll(/\/etc\/(kubernetes|rancher)/g, `${root}/etc/$1`);
  const env = { PATH: `${bin}:${process.env['PATH']}` };
  const { status, stderr } = spawnSync('bash', ['--norc', '-c', text], { env, encoding: 'utf8' });
  const calls = existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : [];
  writeFileSync(log, '');
  return { status, stderr, calls };
}

function kubeadmHost(root: string, dataDir: string, hostPath = dataDir) {
  mkdirSync(join(root, 'etc/kubernetes/manifests'), { recursive: true });
  const manifests = {
    etcd: `spec:
  containers:
  - command:
    - etcd
    - --data-dir=${dataDir}
    - --name=cp-1
    volumeMounts:
    - mountPath: ${dataDir}
      name: etcd-data
  volumes:
  - hostPath:
      path: ${hostPath}
      type: DirectoryOrCreate
    name: etcd-data
`,
    'kube-apiserver': 'api',
    'kube-scheduler': 'scheduler',
    other: 'not of the control plane',
  };
  for (const [name, text] of Object.entries(manifests))
    writeFileSync(join(root, `etc/kubernetes/manifests/${name}.yaml`), text);
  mkdirSync(join(dataDir, 'member'), { recursive: true });
  writeFileSync(join(dataDir, 'member/db'), 'old');
}

test('the commands for kubeadm run as printed, and keep the old data', () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const dataDir = join(root, "my etcd's disk");
  const folder = join(root, 'at home');
  kubeadmHost(root, dataDir);
  mkdirSync(folder);
  const [server] = serversIn(members, 'kubeadm');
  if (!server) throw new Error('no server');
  const lines = procedure('kubeadm', { servers: [{ ...server, folder: dataDir }], folder });
  const [stop = '', restore = '', start = '', kubelets = '', remove = ''] = blocksOf(lines);
  const manifests = () => readdirSync(join(root, 'etc/kubernetes/manifests')).toSorted();

  expect(paste(stop, root)).toMatchObject({ status: 0, stderr: '', calls: ['ssh cp-1'] });
  expect(manifests()).toEqual(['other.yaml']);

  const { calls } = paste(restore, root);
  expect(calls).toEqual([
    `drill restore /backups/x.db --member cp-1=https://10.0.0.1:2380=${folder}/restored-1a2b/cp-1 --bump-revision 8639999500 --token drill-1a2b --yes`,
  ]);
  mkdirSync(join(folder, 'restored-1a2b/cp-1'), { recursive: true });
  expect(paste(start, root).stderr).toContain('No restored data has arrived');
  mkdirSync(join(folder, 'restored-1a2b/cp-1/member'));
  writeFileSync(join(folder, 'restored-1a2b/cp-1/member/db'), 'new');

  const running = paste(start, root, { pgrep: 'echo 1' });
  expect(running).toMatchObject({ status: 1, stderr: expect.stringContaining('still running') });
  expect(readFileSync(join(dataDir, 'member/db'), 'utf8')).toBe('old');

  for (const step of [stop, start])
    expect(paste(step.replaceAll('pgrep ', 'no-pgrep '), root).stderr).toContain('install procps');
  expect(readFileSync(join(dataDir, 'member/db'), 'utf8')).toBe('old');

  const podFile = join(root, 'etc/kubernetes/stopped-for-restore/etcd.yaml');
  const pod = readFileSync(podFile, 'utf8');
  writeFileSync(podFile, `${pod}\n    - --force-new-cluster\n`);
  expect(paste(start, root).stderr).toContain('Remove --force-new-cluster');
  expect(readFileSync(join(dataDir, 'member/db'), 'utf8')).toBe('old');
  writeFileSync(podFile, `${pod}\n    - --force-new-cluster=false\n  # - --force-new-cluster\n`);

  const mounts = written(
    root,
    `/dev/b ${dataDir.replaceAll(' ', '\\040')}/member/wal ext4`,
    'mounts',
  );
  expect(paste(start.replace('/proc/mounts', mounts), root).stderr).toContain('A disk is mounted');
  expect(readFileSync(join(dataDir, 'member/db'), 'utf8')).toBe('old');

  written(root, `/dev/b ${dataDir.replaceAll(' ', '\\040')} ext4`, 'mounts');
  // The etcd of an application has another network.
  const inPod = start
    .replace('/proc/mounts', mounts)
    .replaceAll('/proc/1/ns/net', '/proc/self/ns/uts');
  expect(paste(inPod, root, { pgrep: 'echo self' })).toMatchObject({
    status: 0,
    stderr: '',
    calls: ['ssh cp-1', 'ssh cp-1', 'ssh cp-1', 'systemctl restart kubelet'],
  });
  expect(readFileSync(join(dataDir, 'member/db'), 'utf8')).toBe('new');
  expect(readFileSync(join(dataDir, 'member.before-1a2b/db'), 'utf8')).toBe('old');
  expect(readdirSync(dataDir)).toHaveLength(2);
  expect(manifests()).toHaveLength(4);

  expect(paste(kubelets, root).calls).toEqual([
    'ssh worker-1',
    'systemctl restart kubelet',
    'ssh worker-2',
    'systemctl restart kubelet',
  ]);
  expect(paste(remove, root).status).toBe(0);
  expect(readdirSync(folder)).toEqual([]);
});

test('the commands for kubeadm change nothing if etcd uses another folder', () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  kubeadmHost(root, join(root, 'other'));
  const folder = join(root, 'etcd');
  mkdirSync(join(root, 'restored-1a2b/cp-1/member'), { recursive: true });
  const servers = serversIn(members.slice(0, 1), 'kubeadm').map((each) => ({ ...each, folder }));
  const [stop = '', , start = ''] = blocksOf(procedure('kubeadm', { servers, folder: root }));
  paste(stop, root);
  expect(paste(start, root)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('names another --data-dir'),
    calls: ['ssh cp-1', 'ssh cp-1', 'ssh cp-1'],
  });
  expect(readdirSync(join(root, 'etc/kubernetes/manifests'))).toEqual(['other.yaml']);
});

test('the commands for k3s run as printed, and a server that joins no other keeps its data', () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const path = written(root, 'snapshot', "monday's backup.db");
  const data = join(root, 'k3s data');
  mkdirSync(join(data, 'server/db'), { recursive: true });
  mkdirSync(join(root, 'etc/rancher/k3s'), { recursive: true });
  const servers = serversIn(members, 'k3s').map((each) => ({ ...each, folder: data }));
  const [stop = '', restore = '', join2 = '', agents = ''] = blocksOf(
    procedure('k3s', { servers, path }),
  );
  expect(paste(stop, root).calls).toEqual([
    'ssh cp-1',
    'systemctl stop k3s',
    'ssh cp-2',
    'systemctl stop k3s',
  ]);
  expect(paste(restore, root)).toMatchObject({
    status: 0,
    stderr: '',
    calls: [
      'ssh cp-1',
      'ssh cp-1',
      `k3s server --server= --cluster-reset --etcd-s3=false --cluster-reset-restore-path=${data}/drill-1a2b.db`,
      'systemctl start k3s',
    ],
  });
  // The copy has every secret of the cluster.
  expect(readdirSync(data)).toEqual(['server']);

  expect(paste(join2, root)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('This server joins no other'),
  });
  expect(readdirSync(join(data, 'server'))).toEqual(['db']);
  written(join(root, 'etc/rancher/k3s'), '"server": "https://cp-1:6443"\n', 'config.yaml');
  const mounts = written(root, `/dev/b ${root}/k3s\\040data/server/db/etcd ext4`, 'mounts');
  expect(paste(join2.replace('/proc/mounts', mounts), root).stderr).toContain('A disk is mounted');
  written(root, `/dev/b ${root}/k3s\\040data/server/db-backups ext4`, 'mounts');
  expect(paste(join2.replace('/proc/mounts', mounts), root)).toMatchObject({
    status: 0,
    stderr: '',
  });
  expect(readdirSync(join(data, 'server'))).toEqual(['db.before-1a2b']);
  // A replaced host.
  rmSync(data, { recursive: true });
  expect(paste(join2, root)).toMatchObject({
    status: 0,
    calls: ['ssh cp-2', 'systemctl start k3s'],
  });
  expect(paste(restore, root)).toMatchObject({ status: 0, stderr: '' });
  expect(paste(agents, root).calls).toContain('systemctl restart k3s-agent');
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
  const { servers } = await asked(root, 'k3s');
  const [, restore = ''] = blocksOf(procedure('k3s', { servers: [...servers], path }));
  expect(restore).not.toMatch(/top secret|agent-token/);
  const programs = {
    systemctl: `[ "$1" != cat ] || cat ${path}`,
    k3s: `printf '%s\\n' "$K3S_TOKEN" "$K3S_NODE_NAME" "$@" >${root}/log`,
  };
  expect(paste(restore, root, programs)).toEqual({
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
      `--cluster-reset-restore-path=${root}/drill-1a2b.db`,
    ],
  });

  written(root, `ExecStart=/bin/sh -c 'exec k3s server'`, 'unit');
  expect(paste(restore, root, programs)).toEqual({
    status: 1,
    stderr:
      'The unit does not start k3s itself: restore as the k3s manual says, with the usual flags of this server\n',
    calls: ['ssh cp-1', 'ssh cp-1'],
  });
});

test('a server of RKE2 without pgrep does not count as stopped', () => {
  using temporary = temporaryFolder();
  const [stop = ''] = blocksOf(procedure('rke2'));
  expect(paste(stop, temporary.path).stderr).toBe('');
  const { stderr } = paste(stop.replaceAll('pgrep ', 'no-pgrep '), temporary.path);
  expect(stderr).toContain('install procps');
});

// github.com/k3s-io/k3s/issues/13085
test('a server that replaces a lost one needs the token of the old cluster', () => {
  expect(procedure('k3s').join('\n')).toMatch(
    /2\. Restore .*If this host was replaced, .*`token: …`/s,
  );
});

/** Asks a host whose files are below `root`, through the real `ssh` session. */
async function asked(root: string, distribution: Distribution) {
  mkdirSync(join(root, 'asked'), { recursive: true });
  const programs = {
    ssh: `sed -u 's,/etc/\\(kubernetes\\|rancher\\),${root}&,g' | sh`,
    systemctl: `cat ${root}/unit`,
  };
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(root, 'asked', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${root}/asked:${process.env['PATH']}`);
  const file = written(root, 'members: [{endpoint: 10.0.0.1:2379, host: cp-1}]', 'on.yaml');
  return await findServers(file, members.slice(0, 1), distribution);
}

test('the commands for kubeadm restore into the hostPath, or stop', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const [inPod, onHost] = [join(root, 'etcd'), join(root, 'etcd-from-backup')];
  kubeadmHost(root, inPod, onHost);
  mkdirSync(onHost);
  mkdirSync(join(root, 'restored-1a2b/cp-1/member'), { recursive: true });
  const { servers } = await asked(root, 'kubeadm');
  const steps = (each: typeof servers) =>
    blocksOf(procedure('kubeadm', { servers: [...each], folder: root }));
  const [stop = '', , start = ''] = steps(servers);
  const assumed = serversIn(members, 'kubeadm').map((each) => ({ ...each, folder: inPod }));
  paste(stop, root);
  expect(paste(steps(assumed)[2] ?? '', root).stderr).toContain('may keep the data elsewhere');
  expect(paste(start, root)).toMatchObject({ status: 0, stderr: '' });
  expect(readdirSync(onHost)).toEqual(['member']);
  expect(readdirSync(inPod)).toEqual(['member']);

  kubeadmHost(root, inPod);
  paste(stop, root);
  expect(paste(start, root).stderr).toContain('The paths in etcd.yaml have changed');
});

test.each([
  ['--data-dir=/d/etcd', '{name: a, mountPath: /d, subPath: s}', '/a/s/etcd'],
  [`--data-dir, '/d/e'`, '{name: a, mountPath: /d}, {name: b, mountPath: /d/e/}', '/b'],
  ['--data-dir=/data', '{name: a, mountPath: /d}', undefined],
  ['--data-dir=/d', '{name: empty, mountPath: /d}', undefined],
  ['--data-dir=/d', '{name: a, mountPath: /d}, {name: b, mountPath: /d/member/wal}', undefined],
  ['--data-dir=/d, --config-file=/c', '{name: a, mountPath: /d}', undefined],
])('finds the folder of a pod with %s and %s, or warns', async (args, mounts, folder) => {
  using temporary = temporaryFolder();
  const manifests = join(temporary.path, 'etc/kubernetes/manifests');
  mkdirSync(manifests, { recursive: true });
  const pod = `spec:
  containers: [{command: [etcd], args: [${args}], volumeMounts: [${mounts}]}]
  volumes: [{name: a, hostPath: {path: /a}}, {name: b, hostPath: {path: /b}}, {name: empty}]`;
  written(manifests, pod, 'etcd.yaml');
  expect(await asked(temporary.path, 'kubeadm')).toMatchObject({
    servers: [{ folder: folder ?? '/var/lib/etcd' }],
    warnings: folder ? [] : [expect.stringContaining('is unknown')],
  });
});

const usual = '/var/lib/rancher/k3s';
test.each<[string, Record<string, string>, string | undefined]>([
  [`\\\n\t'--data-dir' \\\n\t'/opt/my k3s' \\\n`, {}, '/opt/my k3s'],
  ['-d /flag', { 'config.yaml': 'data-dir: /file' }, '/flag'],
  ['-d /old\nExecStart=\nExecStart=k3s server -d /new', {}, '/new'],
  ['\\\n\n# -d /old\nExecStop=sh -c x', { 'config.yaml': '# data-dir: /old' }, usual],
  ['', { 'config.yaml': `data-dir: ${usual}` }, usual],
  ['', { 'config.yaml.d/50-rancher.yaml': `{\n  "data-dir": "${usual}",\n  "a": 1\n}` }, usual],
  ['', { 'config.yaml': 'data-dir: /a # disk' }, '/a'],
  ['', { 'config.yaml': 'data-dir: /a', 'config.yaml.d/b.yml': '"data-dir": "/b c"' }, '/b c'],
  ['', { 'k3s.env': `K3S_DATA_DIR='/env'` }, '/env'],
  ['$MORE', { 'k3s.env': 'MORE="--data-dir /env"' }, '/env'],
  ['\nEnvironment="K3S_DATA_DIR=/unit"', {}, '/unit'],
  ['--config ROOT/other.yaml', { 'other.yaml': 'data-dir: /other' }, '/other'],
  ['-d /flag', { 'k3s.env': 'K3S_DATA_DIR=/env' }, undefined],
  ['-d relative', {}, undefined],
  ['', { 'config.yaml': '{"data-dir":"/json"}' }, undefined],
  ['--etcd-arg=wal-dir=/wal', {}, undefined],
  ['--etcd-arg=--wal-dir=/wal', {}, undefined],
  ['--etcd-arg data-dir=/etcd', {}, undefined],
  ['', { 'config.yaml': 'etcd-arg:\n  - --data-dir=/etcd' }, undefined],
  ['--config https://config.example/k3s.yaml', {}, undefined],
  ['-c /none\nEnvironment=K3S_CONFIG_FILE=ROOT/env.yaml', { 'env.yaml': 'data-dir: /e' }, '/e'],
])('finds the folder of `k3s server %j` with %j, or warns', async (rest, files, folder) => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const etc = join(root, 'etc/rancher/k3s');
  mkdirSync(join(etc, 'config.yaml.d'), { recursive: true });
  for (const [name, text] of Object.entries(files))
    written(name.startsWith('config') ? etc : root, text, name);
  const unit = `[Service]\nEnvironmentFile=-ROOT/%N.env\nExecStart=k3s \\\n server ${rest}\n`;
  written(root, unit.replaceAll('ROOT', root), 'unit');
  expect(await asked(root, 'k3s')).toMatchObject({
    servers: [{ folder: folder ?? usual }],
    warnings: folder ? [] : [expect.stringContaining('is unknown')],
  });
  // Without an answer of the host, the step resets only a server with the usual folder.
  const servers = serversIn(members, 'k3s').map((each) => ({ ...each, folder: root }));
  const [, restore = ''] = blocksOf(procedure('k3s', { servers, path: join(root, 'unit') }));
  const { calls } = paste(restore, root, { systemctl: `cat ${root}/unit` });
  expect(calls.some((call) => call.includes('--cluster-reset'))).toBe(folder === usual);
});

test('the commands for k3s use the configuration file that its unit names', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  mkdirSync(join(root, 'server/db'), { recursive: true });
  const config = written(root, `data-dir: ${root}\nserver: https://cp-1:6443\n`, 'my k3s.yaml');
  const path = written(root, `ExecStart=k3s server --config '${config}'\n`, 'unit');
  const { servers } = await asked(root, 'k3s');
  const [, restore = '', rejoin = ''] = blocksOf(
    procedure('k3s', { servers: [...servers, ...servers], path }),
  );
  const systemctl = `[ "$1" != cat ] || cat ${path}`;
  expect(paste(rejoin, root, { systemctl })).toMatchObject({ status: 0, stderr: '' });
  expect(paste(restore, root, { systemctl }).calls.at(-1)).toContain(` --config ${config} `);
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

test('only a backup of Kubernetes, without members, has these steps', async () => {
  using temporary = temporaryFolder();
  // A backup by drill of three hosts that run etcd 3.4 as a static pod.
  const snapshot = gunzipSync(readFileSync('test/golden-snapshots/kubeadm.db.gz'));
  const file = written(temporary.path, snapshot);
  const lines = await kubernetesProcedure({ ...flags, file });
  expect(blocksOf(lines ?? [])[0]).toContain('for host in kubehelper1 kubehelper2 kubehelper3;');
  // That would need Docker, even if PATH has the tool.
  expect(blocksOf(lines ?? [])[1]).not.toContain(' --etcd ');
  expect(lines).toContainEqual(
    expect.stringMatching(/^Step 2 needs a running Docker, or `etcdctl` 3\.4 in PATH/),
  );
  expect(await kubernetesProcedure({ ...flags, file, yes: true })).toBeUndefined();
  await expect(
    kubernetesProcedure({ ...flags, file, on: 'x.yaml', member: ['m1=http://a:2380=/x'] }),
  ).rejects.toThrow('`--on` is for a plan that finds the members itself');
  const objects = changed((database) => {
    for (let at = 0; (at = database.indexOf('pod ', at)) >= 0;) database.write('k8s\0', at);
  });
  const unknown = written(temporary.path, objects, 'unknown.db');
  await expect(kubernetesProcedure({ ...flags, file: unknown })).rejects.toThrow(
    'not of kubeadm, k3s or RKE2',
  );
  // Its keys are below `/registry/pods/`, but no value is an object.
  const other = written(temporary.path, goldenSnapshot(), 'other.db');
  expect(await kubernetesProcedure({ ...flags, file: other })).toBeUndefined();
});

test('leaves clusters whose etcd is run by something else to their owner', async () => {
  using temporary = temporaryFolder();
  // As Kubespray configures kubeadm: the steps would wait for a static pod that does not exist.
  const kubespray = gunzipSync(readFileSync('test/golden-snapshots/external-etcd.db.gz'));
  const file = written(temporary.path, kubespray);
  await expect(kubernetesProcedure({ ...flags, file })).rejects.toThrow(
    `follow the plan: \`drill restore ${file} --member default=http://localhost:2380=/var/lib/etcd\``,
  );
  const openShift = changed(
    (database) => {
      for (let at = 0; (at = database.indexOf('/registry/', at)) >= 0;)
        database.write('/kubernetes.io/', at);
    },
    gunzipSync(readFileSync('test/golden-snapshots/kubeadm.db.gz')),
  );
  const other = written(temporary.path, openShift, 'openshift.db');
  await expect(kubernetesProcedure({ ...flags, file: other })).rejects.toThrow('of OpenShift');
});

// github.com/siderolabs/talos/issues/9075
test('a raw copy of a database of Talos needs another flag there', async () => {
  using temporary = temporaryFolder();
  const [kubeadm, talos] = [
    '/registry/configmaps/kube-system/kubeadm-config',
    '/registry/clusterroles/system:talos-nodes',
  ];
  const snapshot = changed(
    (database) => {
      for (let at = 0; (at = database.indexOf(kubeadm, at)) >= 0;) {
        database[at - 1] = talos.length;
        const rest = kubeadm.length - talos.length - 2;
        // The rest of the old key becomes an unknown field.
        database.write(`${talos}\x7a${String.fromCodePoint(rest)}`, at, 'latin1');
      }
    },
    gunzipSync(readFileSync('test/golden-snapshots/kubeadm.db.gz')),
  );
  const file = written(temporary.path, snapshot);
  const bootstrap = /`talosctl bootstrap --recover-from`.* documentation\.$/;
  await expect(kubernetesProcedure({ ...flags, file })).rejects.toThrow(bootstrap);
  const raw = written(temporary.path, snapshot.subarray(0, -32), 'db');
  await expect(
    kubernetesProcedure({ ...flags, file: raw, 'skip-hash-check': true }),
  ).rejects.toThrow('A raw copy also needs `--recover-skip-hash-check`');
});

test('the steps ask the named program only for what it can do', async () => {
  using temporary = temporaryFolder();
  const snapshot = gunzipSync(readFileSync('test/golden-snapshots/kubeadm.db.gz'));
  const etcdutl = join(temporary.path, 'etcdctl');
  writeFileSync(etcdutl, '#!/bin/sh\necho etcdctl version: 3.4.23', { mode: 0o755 });
  const named = { ...flags, file: written(temporary.path, snapshot), etcdutl };
  const text = (await kubernetesProcedure(named))?.join('\n');
  expect(text).toContain('WARNING: etcd 3.4.23 cannot raise the revision');
  expect(text).toContain('--bump-revision 0 ');
  await expect(
    kubernetesProcedure({ ...named, 'bump-revision': 1000, 'mark-compacted': true }),
  ).rejects.toThrow('etcd 3.4.23 cannot bump revisions');
});

test('k3s needs a complete snapshot, and old versions of etcd cannot raise the revision', () => {
  const raw = { summary: { ...summary, isRaw: true as const } };
  expect(() => procedure('k3s', { backup: raw })).toThrow('k3s restores no raw copy');
  expect(procedure('kubeadm', { backup: raw }).join()).toContain('--bump-revision 8639999500');
  const old = { summary, manifest: { ...manifest, etcdVersion: '3.5.9' } };
  const text = procedure('kubeadm', { backup: old }).join('\n');
  expect(text).toContain('WARNING: etcd 3.5.9 cannot raise the revision');
  expect(text).toContain('--bump-revision 0 ');
});

test('verifies a restore with the flags that it needs', () => {
  const backup = { summary: { ...summary, isRaw: true as const } };
  expect(procedure('kubeadm', { backup, on: '/c.yaml' })).toContain(
    'drill restore verify /backups/x.db --on /c.yaml --skip-hash-check',
  );
});

// github.com/rancher/rke2/issues/4771
test('a large database needs a larger quota on every server', () => {
  const backup = { manifest, summary: { ...summary, databaseBytes: 3 * 2 ** 30 } };
  expect(procedure('rke2', { backup })).toContain(
    '  the database (3.00 GiB) exceeds the default quota of 2 GiB: see that config.yaml on every server has `etcd-arg: quota-backend-bytes=6442450944` or more, or the first write fails',
  );
  expect(procedure('kubeadm', { backup }).join('\n')).toContain(
    'see that etcd.yaml on every host has `--quota-backend-bytes=6442450944` or more',
  );
  expect(procedure('rke2').join('\n')).not.toContain('quota');
});

test('a host that cannot be stopped is named', () => {
  const [stop = ''] = blocksOf(procedure('rke2'));
  expect(stop).toContain('systemctl stop rke2-server');
  const { stdout } = spawnSync('bash', ['--norc', '-c', `ssh() { [ "$1" = cp-2 ]; }; ${stop}`], {
    encoding: 'utf8',
  });
  expect(stdout).toBe('cp-1 is not stopped: go on only if it is switched off\n');
});

test('names of a backup are no options of ssh', () => {
  const [server] = serversIn([member('-oProxyCommand=x', '10.0.0.1')], 'kubeadm');
  expect(server?.host).toBe('10.0.0.1');
  expect(serversIn([member('node-1-0a1b2c3d', '10.0.0.1')], 'rke2')[0]?.host).toBe('node-1');
});

test('a cluster file fills in hosts and folders, also of a host that is lost', async () => {
  using temporary = temporaryFolder();
  const file = written(
    temporary.path,
    'members:\n  - {endpoint: 10.0.0.2:2379, host: root@b}\n  - {endpoint: 127.0.0.1:2379, host: a}\n',
    'staging.yaml',
  );
  const ask = async (host: string) => {
    if (host !== 'a') throw new DrillError('No route to host.');
    return { name: 'cp-1', folder: '/data/my etcd' };
  };
  const found = await findServers(file, members, 'kubeadm', ask);
  expect(found.servers).toMatchObject([
    { name: 'cp-1', host: 'a', folder: '/data/my etcd' },
    { name: 'cp-2', host: 'root@b', folder: '/var/lib/etcd' },
  ]);
  expect(found.warnings).toEqual(['root@b was not asked for its folder: No route to host.']);
  const three = [...members, member('cp-3', '10.0.0.3')];
  await expect(findServers(file, three, 'kubeadm', ask)).rejects.toThrow('lacks cp-3');
  await expect(findServers(file, members.slice(0, 1), 'kubeadm', ask)).rejects.toThrow(
    /^root@b in .*If it joined after the backup, stop its control plane/,
  );
  const apart = async () => ({ name: 'cp-1', wal: '/wal' });
  await expect(findServers(file, members, 'kubeadm', apart)).rejects.toThrow(
    'keeps its log apart, in /wal',
  );
});

test.each([
  ['3.5', /WARNING: the backup does not name[^]*for host in kubehelper1 kubehelper3 [\d.]+;/],
  ['3.6', /for host in kubehelper1 kubehelper3;/],
])('a member without a name may run only under etcd 3.5: %s', async (version, steps) => {
  using temporary = temporaryFolder();
  const snapshot = changed(
    (database) => {
      const text = database
        .toString('latin1')
        .replaceAll('"name":"kubehelper2"', (name) => '"name":""'.padEnd(name.length))
        .replaceAll('clusterVersion3.4', `clusterVersion${version}`);
      database.write(text, 'latin1');
    },
    gunzipSync(readFileSync('test/golden-snapshots/kubeadm.db.gz')),
  );
  const lines = await kubernetesProcedure({ ...flags, file: written(temporary.path, snapshot) });
  expect(lines?.join('\n')).toMatch(steps);
});

test('a cluster file tells which members without a name have joined', async () => {
  using temporary = temporaryFolder();
  const file = written(temporary.path, 'members: [{endpoint: 10.0.0.2:2379, host: b}]', 'a.yaml');
  const unnamed = members.map((each) => ({ ...each, name: '', clientUrls: [] }));
  expect(await findServers(file, unnamed, 'kubeadm', async () => ({ name: 'cp-2' }))).toMatchObject(
    {
      servers: [{ name: '10.0.0.2', host: 'b' }],
      warnings: [expect.stringContaining('leave out the member at https://10.0.0.1:2380')],
    },
  );
});

test('a host that was rebuilt at another address is restored there, once that is confirmed', async () => {
  using temporary = temporaryFolder();
  const file = written(temporary.path, 'members: [{endpoint: 10.9.0.1:2379, host: a}]', 'a.yaml');
  const found = (url: string, newAddresses: boolean) => {
    const command = ['etcd', '--name=cp-1', `--initial-advertise-peer-urls=${url}`];
    const said = `1\n${JSON.stringify({ spec: { containers: [{ command }] } })}`;
    const ask = () => readKubeadm(async () => said);
    return findServers(file, members.slice(0, 1), 'kubeadm', ask, newAddresses);
  };
  const [before, now] = ['https://10.0.0.1:2380', 'https://10.9.0.1:2380'];
  await expect(found(now, false)).rejects.toThrow(`is at ${now}, but was at ${before}`);
  expect((await found(now, true)).servers).toMatchObject([{ peerUrls: [now] }]);
  for (const same of [before, 'https://$(POD_IP):2380'])
    expect((await found(same, false)).servers).toMatchObject([{ peerUrls: [before] }]);
});

test('warns of API servers that the steps leave running', () => {
  const kubernetes = { resources: [], encryptedWith: [], needsToken: true, withoutEtcd: ['api'] };
  const backup = { summary: { ...summary, kubernetes }, manifest };
  const warning = 'WARNING: the steps leave out api of the control plane';
  expect(procedure('rke2', { backup }).join('\n')).toContain(warning);
  expect(procedure('rke2').join('\n')).not.toContain('the steps leave out');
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
