import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { drillVersion } from '../../src/lib/version.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { debianImage } from '../fixtures/docker/hosts.ts';
import { onHost, reinstall, withMember } from '../fixtures/docker/restore-hosts.ts';
import { type StagingHosts, startStagingHosts } from '../fixtures/docker/staging-hosts.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

vi.setConfig({ testTimeout: 600_000 });

/** The files of a release, on a new Debian that reaches only the hosts of a cluster. */
const machine = 'archive-operator';
const folder = temporaryFolder();
const release = join(folder.path, 'new release');
const nameFor = (architecture: string) => `etcd-drill-${drillVersion}-linux-${architecture}`;
const otherArchitecture = process.arch === 'x64' ? 'arm64' : 'x64';
const unpacked = `/opt/my tools/${nameFor(process.arch)}`;
const started = new AsyncDisposableStack();
let hosts: StagingHosts;

beforeAll(async () => {
  started.use(folder);
  await execa('npm', ['run', 'release', '--', release]);
  const image = await debianImage('trixie', ['apt', 'iproute2', 'openssh-client', 'zsh']);
  hosts = started.use(await startStagingHosts('archive'));
  await reinstall(
    hosts,
    hosts.names.map(() => ({ dataFolder: '/srv/etcd' })),
  );
  const [sshFolder = ''] = hosts.env['PATH']?.split(':') ?? [];
  started.defer(async () => void (await docker(['rm', '-fv', machine])));
  await docker([
    ...`run -d --init --name ${machine} --network archive-hosts --cap-add NET_ADMIN -w /root`.split(
      ' ',
    ),
    `--volume=${release}:/release:ro`,
    `--volume=${dirname(sshFolder)}:${dirname(sshFolder)}:ro`,
    `--env=PATH=${sshFolder}:/usr/local/bin:/usr/sbin:/usr/bin`,
    image,
    'sleep',
    'infinity',
  ]);
  await succeed(`ip route del default
    mkdir '/opt/my tools'
    for archive in /release/*.tar.gz; do tar -xzf "$archive" -C '/opt/my tools'; done
    ln -s '${unpacked}/drill' /usr/local/bin/drill`);
}, 900_000);
afterAll(() => started.disposeAsync());

const run = (script: string, input = '') =>
  execa('docker', ['exec', '-i', machine, 'sh', '-ec', script], {
    input,
    all: true,
    reject: false,
  });

async function succeed(script: string, input = ''): Promise<string> {
  const { exitCode, stdout, all } = await run(script, input);
  expect(exitCode, all).toBe(0);
  return stdout;
}

const put = (key: string) =>
  withMember(hosts, 0, async (client) => {
    const written = await client.perform({ kind: 'put', key, value: 'v' }, { deadlineMs: 10_000 });
    expect(written.status).toBe('ok');
  });

async function expectKeys(keys: readonly string[]): Promise<void> {
  for (const index of hosts.names.keys())
    expect(await withMember(hosts, index, keysIn)).toEqual(keys);
}

test('a release has the package and two archives, each with its checksum', async () => {
  const files = [
    `etcd-drill-${drillVersion}.tgz`,
    `${nameFor('x64')}.tar.gz`,
    `${nameFor('arm64')}.tar.gz`,
  ];
  expect(readdirSync(release).toSorted()).toEqual([...files, 'SHA256SUMS'].toSorted());
  expect(await succeed('cd /release; sha256sum --check SHA256SUMS')).toBe(
    files.map((file) => `${file}: OK`).join('\n'),
  );
});

test.each([
  ['x64', 62],
  ['arm64', 183],
])('in the archive for %s, only Node.js is machine code', async (architecture, elfMachine) => {
  const inside = (script: string) =>
    succeed(`cd '/opt/my tools/${nameFor(architecture)}'; ${script}`);
  expect(await inside(String.raw`grep -rlaP '^\x7fELF' .`)).toBe('./node/bin/node');
  expect(Number(await inside('od -An -j18 -N2 -tu2 node/bin/node'))).toBe(elfMachine);
  const glibc = await inside(
    String.raw`grep -aoP 'GLIBC_\K[\d.]+' node/bin/node | sort -V | tail -1`,
  );
  expect(readFileSync('docs/install.md', 'utf8')).toContain(`**glibc ${glibc}**`);
  await inside('test -s LICENSE; test -s node/LICENSE; test -s dist/LICENSES.txt');
});

test('any user can start it through a link, without Node.js', async () => {
  expect((await run('command -v node || command -v npm || command -v docker')).stdout).toBe('');
  expect(await succeed('setpriv --reuid=23456 drill --version')).toBe(drillVersion);
  expect(await succeed('drill help backup')).toContain('Usage: drill backup');
});

test('a copied launcher and the wrong architecture are explained', async () => {
  expect(await run(`cp '${unpacked}/drill' /tmp; /tmp/drill`)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('link its `drill` instead of copying it'),
  });
  expect(await run(`'/opt/my tools/${nameFor(otherArchitecture)}/drill'`)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('The Node.js of this archive does not run here'),
  });
});

test.each([
  ['bash', 'bash --norc', ''],
  ['zsh', 'zsh -f', 'autoload -U compinit; compinit -D'],
])('Tab completes in %s', async (shell, start, prepare) => {
  await succeed(`drill completion ${shell} >completion; touch 'very old.db'`);
  const typed = [
    prepare,
    `source ./completion; drill() { printf '<%s>' "$@"; echo; }`,
    'drill fault inj\tdisk-st\t--tar\tfo\t',
    'drill gameday schedule --as=c\t',
    'drill restore very\t',
    'exit\n',
  ];
  const screen = await succeed(`script -qec '${start} -i' /dev/null`, typed.join('\n'));
  expect(screen).toContain('<fault><inject><disk-stall><--target><follower>');
  expect(screen).toContain('<gameday><schedule><--as=cron>');
  expect(screen).toContain('<restore><very old.db>');
});

test('it diagnoses, backs up and restores a cluster, with the command that it prints', async () => {
  await put('saved');
  await succeed(`drill attach --hosts ${hosts.names.join(',')} --save prod.yaml`);
  expect(await succeed('drill diagnose --on prod.yaml')).toContain('with 3 members');
  await succeed('drill backup --on prod.yaml --to backups');
  await put('later');
  const plan = await succeed(`'${unpacked}/drill' restore backups --on prod.yaml`);
  const [advised = ''] = /\/opt\/my\\ tools\/.*--yes/.exec(plan) ?? [];
  expect(advised, plan).not.toBe('');
  expect(await succeed(advised)).toContain('1 of 1 key match on every member');
  await expectKeys(['saved']);
});

test('it explains why that cluster is down, and rescues its data with a given etcd', async () => {
  await put('last');
  for (const host of hosts.names)
    await onHost(host, 'systemctl kill -s KILL etcd; systemctl stop etcd');
  const explained = await run('drill explain --on prod.yaml');
  expect(explained.exitCode, explained.all).toBe(1);
  await succeed('test -s reports/explain-*/explain.html');

  const rescue = 'drill rescue --on prod.yaml --to rescued';
  expect(await run(rescue)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('--etcd-program'),
  });
  await succeed(`ssh ${hosts.names[0]} cat /usr/bin/etcd >etcd; chmod +x etcd`);
  await succeed(`${rescue} --etcd-program ./etcd`);
  await succeed('drill restore rescued/*.db --on prod.yaml --yes');
  await expectKeys(['last', 'saved']);
});
