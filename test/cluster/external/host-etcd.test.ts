import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync, writeFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readClusterFile } from '../../../src/cluster/external/cluster-file.ts';
import { describeHost, controls, pidOf } from '../../../src/cluster/external/describe-host.ts';
import { printFile } from '../../../src/cluster/external/etcd-settings.ts';
import {
  clientFilesOf,
  etcdOf,
  findHostEtcds,
  readHostEtcd,
} from '../../../src/cluster/external/host-etcd.ts';
import { machinesIn } from '../../../src/cluster/external/machines.ts';
import { replacedProgram } from '../../../src/cluster/external/replaced-program.ts';
import { findKubelet } from '../../../src/cluster/external/control/static-pod.ts';
import { boundUnitsOf } from '../../../src/cluster/external/control/unit.ts';
import { serviceOf } from '../../../src/cluster/external/host-service.ts';
import { lacksOfFirewall, lacksOfHost } from '../../../src/cluster/external/limits.ts';
import { findHostDisk, findOwnDisk } from '../../../src/cluster/external/own-disk.ts';
import type { Session } from '../../../src/cluster/session.ts';
import { quoted } from '../../../src/lib/advice.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

// github.com/etcd-io/etcd/issues/13526
test.each([
  ['itself', 'sleep 60', 1, true],
  ['through a shell', 'sh -c "sleep 60; true"', 1, true],
  ['through a shell that runs something else, too', 'sh -c "sleep 60 & sleep 60; true"', 2, false],
  ['through another program', 'timeout 60 sleep 60', 1, false],
])('a unit runs etcd %s', (_, command, programs, isControlled) => {
  const script = `${controls}
systemctl() { echo "MainPID=$started"; }
${command} >/dev/null 2>&1 &
started=$!
until [ "$(ps -o comm= -p $started --ppid $started | grep -cx sleep)" = ${programs} ]; do sleep 0.05; done
etcd=$(pgrep -P $started | tail -n 1)
controls etcd.service "\${etcd:-$started}" && echo yes || echo no
kill $started $(pgrep -P $started)`;
  const { stdout } = spawnSync('sh', ['-c', script], { encoding: 'utf8' });
  expect(stdout).toBe(isControlled ? 'yes\n' : 'no\n');
});

test.each([
  ['Transient=no CanStart=yes', 0],
  ['Transient=yes CanStart=yes', 1],
  ['Transient=no CanStart=no', 1],
])('a unit with %s can start etcd again: exit code %i', (properties, status) => {
  const script = `${controls}
systemctl() { if [ "$3" = MainPID ]; then echo MainPID=7; else printf '%s\\n' ${properties}; fi; }
controls etcd.service 7`;
  expect(spawnSync('sh', ['-c', script])).toMatchObject({ status });
});

/** A host that describes its processes with these lines, and has these files. */
const hostWith = (lines: readonly string[], files: Record<string, string> = {}) =>
  ({
    must: async (script: string) =>
      files[/^cat (\S+)$/.exec(script)?.[1] ?? ''] ?? lines.join('\n'),
    run: async (script: string) => {
      const [, path = ''] = /cat (\S+); \}$/.exec(script) ?? [];
      return path in files
        ? { code: 0, stdout: `60\n${files[path]}`, stderr: '' }
        : { code: 1, stdout: '\n', stderr: `cat: ${path}: No such file or directory\n` };
    },
  }) as Session;

test('a gateway beside etcd is no member', async () => {
  const lines = ['process etcd', 'word gateway', 'process etcd', 'folder /var/lib/etcd'];
  expect(await findHostEtcds(hostWith(lines), 'h')).toMatchObject([{ folder: '/var/lib/etcd' }]);
});

test('names a configuration file that is no YAML', async () => {
  const lines = ['process etcd', 'pid 7', 'folder /d', 'word etcd', 'word --config-file=/e.yml'];
  await expect(
    findHostEtcds(hostWith(lines, { '/proc/7/root/e.yml': 'a: [' }), 'h'),
  ).rejects.toThrow(/^Cannot read \/e\.yml on h, .* etcd may not start again/s);
});

test.for([
  ['/e.yml', 'Cannot read /e.yml on h, the configuration file of etcd: No such file or directory.'],
  ['/dev/fd/63', 'read its settings from /dev/fd/63, which drill cannot read again'],
  ['/dev/stdin', 'read its settings from /dev/stdin, which drill cannot read again'],
] as const)('says why it cannot read the configuration file %s', async ([path, said]) => {
  const lines = ['process etcd', 'pid 7', 'folder /d', `word --config-file=${path}`];
  await expect(findHostEtcds(hostWith(lines), 'h')).rejects.toThrow(said);
});

test('reads the settings of k3s from the folder that it really uses', async () => {
  const folder = '/srv/k3s/server/db/etcd';
  const host = hostWith(['process k3s-server', 'pid 7', `folder ${folder}`], {
    [`/proc/7/root${folder}/config`]: 'name: node-1',
  });
  expect(await findHostEtcds(host, 'h')).toMatchObject([
    { folder, invocation: { file: { name: 'node-1' } } },
  ]);
});

/** A host whose unit has this text. */
function withUnit(host: Session, text: string): Session {
  const must = async (script: string) =>
    script.startsWith('systemctl cat') ? text : host.must(script);
  return { ...host, must };
}

test.for([
  ['the flag and no file', 'ExecStart=etcd --force-new-cluster', 'unit'],
  ['another file with the key', 'ExecStart=etcd --config-file /etc/forced.yml', 'unit'],
  [
    'such a file in its folder',
    'WorkingDirectory=/etc\nExecStart=etcd --config-file forced.yml',
    'unit',
  ],
  [
    'a flag that the file overrides',
    'ExecStart=etcd --config-file /e.yml --force-new-cluster',
    undefined,
  ],
] as const)('etcd runs with a file, and its unit now has %s', async ([, unit, forcedBy]) => {
  const running = ['process etcd', 'pid 7', 'folder /d', 'word --config-file=/e.yml'];
  const host = hostWith([...running, 'unit etcd.service'], {
    '/proc/7/root/e.yml': 'name: m1',
    '/proc/7/root/etc/forced.yml': 'force-new-cluster: true',
  });
  const [etcd] = await findHostEtcds(withUnit(host, unit), 'h');
  expect(etcd?.changes?.forcedBy).toBe(forcedBy);
});

test.for([
  ['/usr/bin/etcd', undefined],
  ['/usr/bin/ionice /opt/etcd-v4', 'the program in etcd.service'],
] as const)('an edit that systemd has not loaded starts %s', async ([command, replaced]) => {
  const lines = ['process etcd', 'folder /d', 'word /usr/bin/etcd', 'unit etcd.service'];
  const host = withUnit(hostWith([...lines, 'unloaded edit']), `ExecStart=${command}`);
  const [etcd] = await findHostEtcds(host, 'h');
  expect([etcd?.replaced, etcd?.changes?.isEdited]).toEqual([replaced, true]);
});

test('reads a configuration file from the working directory of etcd', async () => {
  const lines = ['process etcd', 'pid 7', 'folder /data', 'word --config-file=etcd.yml'];
  const host = hostWith(lines, { '/proc/7/cwd/etcd.yml': 'name: m1' });
  expect(await findHostEtcds(host, 'h')).toMatchObject([{ invocation: { file: { name: 'm1' } } }]);
});

test('finds certificates from the working directory of etcd', async () => {
  const words = ['--trusted-ca-file=tls/ca.pem', '--cert-file=/c.pem'].map(
    (each) => `word ${each}`,
  );
  const found = await findHostEtcds(
    hostWith(['process etcd', 'cwd /srv', 'folder /d', ...words]),
    'h',
  );
  expect(found.map(clientFilesOf)).toEqual([{ ca: '/srv/tls/ca.pem', cert: '/c.pem' }]);
});

test('takes the last value of a repeated key in a file, as etcd does', async () => {
  const lines = ['process etcd', 'pid 7', 'folder /data', 'word --config-file=/etcd.yml'];
  const host = hostWith(lines, { '/proc/7/root/etcd.yml': 'name: default\nname: m1' });
  expect(await findHostEtcds(host, 'h')).toMatchObject([{ invocation: { file: { name: 'm1' } } }]);
});

test('finds the running units that systemd stops with etcd, also through others', () => {
  const script = String.raw`systemctl() {
  case $* in
    *is-active*off) return 3 ;;
    *BoundBy*etcd) echo BoundBy=api off ;;
    *RequiredBy*api) echo RequiredBy=ctl etcd ;;
    *ConsistsOf*ctl) printf '%s\n' RequiredBy=api 'ConsistsOf="a\\x2db"' ;;
    *RequiredBy*off) echo RequiredBy=other ;;
  esac
}
${boundUnitsOf}
bound_units etcd`;
  expect(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout).toBe('api\nctl\na\\x2db\n');
});

test('starts the units that systemd has stopped with etcd, and no others', async () => {
  const bound = ['down', 'stopping', 'starting', 'up', 'all.target'].map((unit) => `bound ${unit}`);
  const lines = ['process etcd', 'folder /data', 'unit etcd.service', ...bound];
  const serviceWith = async (pid: number) =>
    (await findHostEtcds(hostWith([...lines, `pid ${pid}`]), 'h')).map(serviceOf)[0];
  const service = await serviceWith(0);
  const systemd = `sleep() { :; }
systemctl() {
  case $* in
    start*) state=active; echo "$*" ;;
    show*) echo ActiveState=$state ;;
    list-jobs*stopping) echo 7 stopping stop waiting ;;
    list-jobs*starting) echo 8 starting start waiting ;;
    is-active*up | is-active*stopping) echo active ;;
    is-active*) echo inactive ;;
  esac
}`;
  for (const script of [service?.start, service?.revive])
    expect((await run(`${systemd}\n${script}`)).stdout.trim().split('\n')).toEqual([
      'start --no-block etcd.service',
      'start --no-block --job-mode=replace down',
      'start --no-block --job-mode=replace stopping',
      'start --no-block --job-mode=ignore-requirements all.target',
    ]);
  const whileUp = async (pid: number) =>
    (await run(`${systemd}\nstate=active; ${(await serviceWith(pid))?.revive}`)).stdout;
  expect(await whileUp(0)).toContain('down');
  if (process.platform === 'linux') expect(await whileUp(process.pid)).toBe('');
});

describe.runIf(process.platform === 'linux').each([
  ['its path', '"$PWD/bin/etcd"'],
  ['a relative path', 'bin/etcd'],
  ['its name', 'PATH=/nowhere:$PWD/bin etcd'],
])('a restart of an etcd that was started by %s', (_, start) => {
  const next = (path: string, words = '') =>
    `next() { echo "ExecStart={ path=$PWD/${path} ; argv[]=x ${words} }"; }`;
  const newer = 'echo etcd Version >etcd-v4; chmod +x etcd-v4; mkdir etcd';
  test.each([
    ['stays', 'true', undefined],
    ['is installed again', 'rm bin/etcd; cp /bin/sleep bin/etcd', undefined],
    ['is started by a script', `echo '#!/bin/sh' >etcd; ${next('etcd')}`, undefined],
    [
      'is started by a script that reads its version',
      `printf '#!/bin/sh\\ngrep "etcd Version"' >etcd; ${next('etcd')}`,
      undefined,
    ],
    ['is started by a shell', `cp /bin/sh sh; ${next('sh')}`, undefined],
    ['is replaced', 'rm bin/etcd; cp /bin/sh bin/etcd', '/bin/etcd was replaced'],
    ['is removed', 'rm bin/etcd', '/bin/etcd was replaced'],
    ['is renamed', 'mv bin/etcd old; cp /bin/sh bin/etcd', '/bin/etcd was replaced'],
    ['is started by a launcher', `cp /bin/sh etcd; ${next('etcd')}`, undefined],
    [
      'is not that of its unit',
      `echo etcd Version >etcd-v4; ${next('etcd-v4')}`,
      'in etcd.service',
    ],
    ['changes behind ionice', `${newer}; ${next('ionice', '-c2 $PWD/etcd-v4')}`, 'in etcd.service'],
    [
      'stays behind ionice',
      `${newer}; ${next('ionice', '$PWD/etcd $PWD/bin/etcd $PWD/etcd-v4')}`,
      undefined,
    ],
    ['is missing in its unit', next('etcd-v4'), 'in etcd.service was'],
  ])('whose program %s', async (_what, change, reason) => {
    using folder = temporaryFolder();
    const script = `mkdir bin; cp /bin/sleep bin/etcd; ${start} 60 >/dev/null 2>&1 & pid=$!
until grep -qx etcd /proc/$pid/comm && grep -qa etcd /proc/$pid/cmdline; do sleep 0.01; done
unit=etcd.service; systemctl() { next; }; ${next('bin/etcd')}
${change}; ${replacedProgram}; kill $pid`;
    const { stdout } = spawnSync('sh', ['-c', script], { cwd: folder.path, encoding: 'utf8' });
    const lines = ['process etcd', 'folder /data', 'unit etcd.service', stdout];
    const [lacks] = (await findHostEtcds(hostWith(lines), 'h')).map((etcd) => lacksOfHost(etcd));
    expect(lacks?.stop).toEqual(reason && expect.stringContaining(reason));
  });
});

/** This machine as a host, after a script has prepared it. */
const hostAfter = (before: string) =>
  ({ must: async (script: string) => (await run(`${before}\n${script}`)).stdout }) as Session;

test.runIf(process.platform === 'linux')('finds an etcd with a version in its name', async () => {
  using temporary = temporaryFolder();
  const folder = realpathSync(temporary.path);
  const host = hostAfter(`cd ${folder}; mkdir -p member/snap; cp /bin/sleep etcd-v3.4.23
./etcd-v3.4.23 60 >member/snap/db 2>&1 & own=$!; trap 'kill $own' EXIT
until grep -q etcd /proc/$own/comm; do sleep 0.01; done
pgrep() { command pgrep -P $$ "$@"; }`);
  expect(await findHostEtcds(host, 'h')).toMatchObject([{ processName: 'etcd-v3.4.23', folder }]);
});

test('says that a host lacks procps, not that it runs no etcd', async () => {
  await expect(findHostEtcds(hostAfter('PATH=/nowhere'), 'h')).rejects.toThrow('Install procps');
});

const run = async (script: string) => {
  const { status, stdout, stderr } = spawnSync('sh', ['-c', script], { encoding: 'utf8' });
  return { code: status ?? 1, stdout: `${stdout}${stderr}`, stderr };
};

describe.runIf(process.platform === 'linux')('a disk is not filled', () => {
  /** The folder stands in for a file system. */
  const find = (mount: string, before: string, mounted = 'ext4 /') => {
    const fakes = `stat() { case $2 in %m) echo ${mount} ;; -c) command stat "$@" ;; *) echo "$3" ;; esac; }
findmnt() { echo '${mounted}'; }
timeout() { find /proc/[0-9]*/fd -lname '${mount}*' -printf "$device %p\\n"; true; }
for each in etcd other; do mkdir -p ${mount}/$each/member/snap; : >${mount}/$each/member/snap/db; done`;
    return findOwnDisk({ run: (script) => run(`${fakes}; ${before}; ${script}`) }, `${mount}/etcd`);
  };

  test('if another program has a file open on it', async () => {
    using folder = temporaryFolder();
    const mount = realpathSync(folder.path);
    const own = `exec 7>${mount}/etcd/member/snap/db; flock 7`;
    expect(await find(mount, own)).toEqual({ path: mount });
    expect(await find(mount, `exec 7>${mount}/app.db`)).toEqual({
      unfit: `its data in ${mount}/etcd is on the same file system as ${mount}/app.db`,
    });
  });

  test.for([
    ['below the data folder', 'etcd/app.log'],
    ['under another path, as in a container', '../disk-elsewhere'],
  ])('if another program has a file open %s', async ([, file]) => {
    using folder = temporaryFolder();
    const mount = `${realpathSync(folder.path)}/disk`;
    expect(await find(mount, `exec 7>${mount}/${file}`)).toHaveProperty('unfit');
  });

  test('unless etcd has the file open, too, as the log of the shell that started it', async () => {
    using folder = temporaryFolder();
    const mount = realpathSync(folder.path);
    const started = `exec 7>${mount}/etcd.log; mkfifo ${mount}/ready ${mount}/end
sh -c 'printf etcd >/proc/$$/comm; echo >${mount}/ready; read -r _ <${mount}/end' >/dev/null 2>&1 &
read -r _ <${mount}/ready; trap 'echo >${mount}/end' EXIT`;
    expect(await find(mount, started)).toEqual({ path: mount });
    const other = `rm ${mount}/ready ${mount}/end; ${started}; exec 8>${mount}/app.log`;
    expect(await find(mount, other)).toHaveProperty('unfit', expect.stringContaining('app.log'));
  });

  test('if its open files cannot be listed', async () => {
    using folder = temporaryFolder();
    expect(await find(folder.path, 'timeout() { return 124; }')).toHaveProperty('unfit');
  });

  test('if an etcd in another container has its database on it', async () => {
    using folder = temporaryFolder();
    const mount = realpathSync(folder.path);
    const db = `${mount}/other/member/snap/db`;
    const unseen = 'timeout() { :; }';
    expect(await find(mount, `${unseen}; exec 7>${db}; flock 7`)).toEqual({
      unfit: `its data in ${mount}/etcd is on the same file system as ${db}`,
    });
  });

  test.for([
    ['btrfs /', 0],
    ['ext4 /etcd', 20],
  ] as const)('unless it is mounted as `%s`, and holds nothing else', async ([mounted, inodes]) => {
    using folder = temporaryFolder();
    const mount = realpathSync(folder.path);
    expect(await find(mount, `df() { echo ${inodes}; }`, mounted)).toEqual({ path: mount });
  });

  test.for([
    ['is', 'findmnt() { [ $# -gt 1 ] && echo btrfs /; }'],
    ['has', 'find() { case $* in *-inum*) echo postgres ;; esac; }'],
  ] as const)('if its folder %s a subvolume without a mount', async ([, fake]) => {
    using folder = temporaryFolder();
    expect(await find(realpathSync(folder.path), fake, 'btrfs /')).toEqual({
      unfit: expect.stringContaining('btrfs with subvolumes'),
    });
  });

  test.for([
    ['btrfs /etcd', 'btrfs, whose free space may be shared'],
    ['zfs /', 'zfs, whose free space may be shared'],
    ['nfs4 /', 'nfs4, whose free space may be shared'],
    ['', 'an unknown file system, whose free space may be shared'],
    ['xfs /etcd1', 'a file system that has other files besides /etcd1'],
  ])('if it is mounted as `%s`', async ([mounted, what]) => {
    using folder = temporaryFolder();
    const mount = realpathSync(folder.path);
    expect(await find(mount, 'df() { echo 20; }', mounted)).toEqual({
      unfit: `its data in ${mount}/etcd is on ${what}`,
    });
  });
});

test.for([
  ['/proc/7/root/*) echo 2 ;; *) echo 1', 'on another file system than that path of its host'],
  ['*) echo 1', 'on the same file system as /'],
])('a unit may mount another disk at the path of its data: %s', async ([devices, where]) => {
  const stat = `stat() { case $3 in ${devices} ;; esac; }`;
  const session = { run: (script: string) => run(`${stat}; ${script}`) };
  expect(await findHostDisk(session, { pid: 7, folder: '/a b', processName: 'etcd' })).toEqual({
    unfit: `its data in /a b is ${where}`,
  });
});

test('data that no volume holds is named as such', async () => {
  expect(await findOwnDisk({ run }, '/nowhere/etcd')).toEqual({
    unfit: 'its data in /nowhere/etcd is not in a volume',
  });
});

test.for(['0.0.0.0', '127.0.0.1', 'localhost'])(
  'a member of another cluster is not the same because both advertise %s',
  async (own) => {
    const clientUrls = [`http://${own}:2379`];
    const found = async (...words: string[]) => {
      const all = ['--name=etcd-1', `--advertise-client-urls=${clientUrls.join()}`, ...words];
      const lines = ['process etcd', 'folder /var/lib/etcd', ...all.map((word) => `word ${word}`)];
      const peerUrls = ['http://10.0.0.1:2380'];
      const info = { id: '1', name: 'etcd-1', peerUrls, clientUrls, isLearner: false };
      return etcdOf(info, await findHostEtcds(hostWith(lines), 'h'), 'h');
    };
    const peer = (address: string) => `--initial-advertise-peer-urls=http://${address}:2380`;
    await expect(found(peer('10.9.0.1'))).rejects.toThrow('does not run on h');
    await expect(found(peer('10.0.0.1'))).resolves.toBeDefined();
    await expect(found()).resolves.toBeDefined();
  },
);

test('an empty variable names no configuration file', async () => {
  const lines = ['process etcd', 'folder /d', 'variable ETCD_CONFIG_FILE=', 'variable ETCD_NAME='];
  const found = await findHostEtcds(hostWith(lines, { "''": 'name: other' }), 'h');
  const info = { id: '1', name: 'default', peerUrls: [], clientUrls: [], isLearner: false };
  expect(etcdOf(info, found, 'h').invocation.file).toBeUndefined();
});

test('an etcd in a container is not the member, although its data has the same path', () => {
  const script = `pgrep() { echo 11 12; }
readlink() {
  case $1 in
    /proc/12/ns/net) echo container;;
    */ns/net) echo host;;
    *) echo /var/lib/etcd/member/snap/db;;
  esac
}
${pidOf({ processName: 'etcd', folder: '/var/lib/etcd' })}`;
  expect(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout).toBe('11\n');
});

test.each([
  ['/var/lib/etcd/wal', ['PrivateTmp=yes', 'RuntimeDirectory=etcd'], false],
  ['/tmp/wal', ['PrivateTmp=no', 'RuntimeDirectory='], false],
  ['/run/private/etcd/wal', ['RuntimeDirectory=etcd'], true],
  ['/dev/shm/wal', ['RemoveIPC=yes'], true],
  ['/dev/shm/wal', ['RemoveIPC=no'], false],
  ['/tmp/wal', ['PrivateTmp=yes'], true],
  ['/srv/wal', ['RuntimeDirectory=etcd', 'BindPaths=/run/etcd:/srv/wal:rbind'], true],
  ['/srv/wal', ['RuntimeDirectory=etcd', 'BindPaths=-/var/run/etcd/a:/srv:rbind'], true],
  ['/srv/wal', ['RuntimeDirectory=etcd/wal', 'BindPaths=/run/etcd:/srv:rbind'], true],
  ['/srv/wal', ['RuntimeDirectory=etcd/pid', 'BindPaths=/run/etcd:/srv:rbind'], false],
  ['/srv/wal', ['RuntimeDirectory=etcd', 'BindPaths=/run/etcd2:/srv/wal:rbind'], false],
  ['/tmp/wal', ['PrivateTmp=yes', 'BindPaths=/run/media/disk:/tmp/wal:rbind'], false],
  ['/tmp/wal', ['PrivateTmp=yes', 'BindPaths=/a:/b:rbind /srv/wal:/tmp/wal:rbind'], false],
  ['/tmp/wal', ['PrivateTmp=yes', 'BindPaths=/tmp/wal:/b:rbind'], true],
  ['/ram/wal', ['TemporaryFileSystem=/opt', 'TemporaryFileSystem=/ram:mode=1777'], true],
  ['/run/etcd/wal', ['RuntimeDirectory=other etcd', 'RuntimeDirectoryPreserve=restart'], true],
  ['/run/etcd/wal', ['RuntimeDirectory=etcd', 'RuntimeDirectoryPreserve=yes'], false],
])('a unit with its log in %s and %j must not stop: %s', async (wal, properties, isRefused) => {
  const lines = ['process etcd', 'folder /var/lib/etcd', `wal ${wal}`, 'unit etcd.service'];
  const host = hostWith([...lines, ...properties.map((each) => `property ${each}`)]);
  const [lacks] = (await findHostEtcds(host, 'h')).map((etcd) => lacksOfHost(etcd));
  expect(lacks?.stop).toEqual(isRefused ? expect.stringContaining(wal) : undefined);
});

test.for(['run/snap', 'run/other'])('tells that the database is in %s, behind a link', (real) => {
  using folder = temporaryFolder();
  const script = `mkdir -p ${real} d/member/wal; ln -s "$PWD/${real}" d/member/snap
exec 8>d/member/wal/0-0.wal 9>d/member/snap/db; pgrep() { echo $$; }; systemctl() { :; }; ${describeHost}`;
  const { stdout } = spawnSync('sh', ['-c', script], { cwd: folder.path, encoding: 'utf8' });
  expect(stdout).toContain(`\ndatabase ${realpathSync(folder.path)}/${real}\n`);
});

test.for([
  ['tmpfs', true],
  ['ext2/ext3', false],
] as const)(
  'asks for the `TemporaryFileSystem=` if only `snap` is on %s: %s',
  ([type, isAsked]) => {
    using folder = temporaryFolder();
    const script = `mkdir -p d/member/snap; exec 9>d/member/snap/db; pgrep() { echo $$; }
systemctl() { case $3 in MainPID) echo MainPID=$$ ;; TemporaryFileSystem) echo $3=/ram ;; esac; }
stat() { case "$1 $*" in -fc*/member/snap*) echo ${type} ;; esac; }; ${describeHost}`;
    const { stdout } = spawnSync('sh', ['-c', script], { cwd: folder.path, encoding: 'utf8' });
    expect(stdout.includes('property TemporaryFileSystem=/ram')).toBe(isAsked);
  },
);

test('a unit must not stop if its database is behind a link into a folder that goes', async () => {
  const lines = ['process etcd', 'folder /var/lib/etcd', 'database /run/x/s', 'unit etcd.service'];
  const [etcd] = await findHostEtcds(hostWith([...lines, 'property RuntimeDirectory=x']), 'h');
  expect(etcd?.lost).toContain('/run/x/s');
});

test.each([
  ['/data/wal', 'hostPath: { path: /mnt/etcd }', false],
  ['/data/wal', 'emptyDir: {}', true],
  ['/wal', 'hostPath: { path: /mnt/etcd }', true],
])('a static pod with its log in %s and %s must not stop: %s', async (wal, volume, isRefused) => {
  const manifest = `spec:
  containers:
    - { args: [backup], volumeMounts: [{ name: scratch, mountPath: /data/wal }] }
    - { command: [etcd], volumeMounts: [{ name: data, mountPath: /data }] }
    - { args: [export], volumeMounts: [{ name: host, mountPath: /wal }] }
  volumes: [{ name: data, ${volume} }, { name: scratch }, { name: host, hostPath: { path: /x } }]`;
  const lines = ['process etcd', 'folder /data', `wal ${wal}`, 'word etcd', 'manifest /etcd.yaml'];
  const host = hostWith(lines, { '/etcd.yaml': manifest });
  const [lacks] = (await findHostEtcds(host, 'h')).map((etcd) => lacksOfHost(etcd));
  expect(lacks?.stop).toEqual(isRefused ? expect.stringContaining('hostPath') : undefined);
});

test.each([
  ['*filter', false],
  ["# Table `filter' is incompatible, use 'nft' tool.", true],
])('a firewall that iptables lists as %j rules out partitions: %s', async (saved, isRuledOut) => {
  using folder = temporaryFolder();
  const programs = { iptables: 'iptables v1.8.9 (nf_tables)', 'iptables-save': saved };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(`${folder.path}/${name}`, `#!/bin/sh\necho ${quoted(text)}`, { mode: 0o755 });
  const lacks = await lacksOfFirewall({
    run: (script) => run(`PATH=${folder.path}:$PATH; ${script}`),
  });
  expect('iptables' in lacks).toBe(isRuledOut);
});

test.for([
  ['name: etcd', [], 'describe the same static pod'],
  ['name: etcd-events', [], undefined],
  ['name: etcd, namespace: other', [], undefined],
  ['name: etcd-events', ['no kubelet'], 'no kubelet runs'],
] as const)('a static pod beside one with %s, and %j', async ([metadata, more, reason]) => {
  const manifestOf = (fields: string, command: string) => `metadata: { ${fields} }
spec:
  containers: [{ command: [${command}], volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, hostPath: { path: /data } }]`;
  const lines = ['process etcd', 'folder /data', 'word etcd', 'manifest /a', 'manifest /b'];
  const host = hostWith([...lines, ...more], {
    '/a': manifestOf('name: etcd', 'etcd'),
    '/b': manifestOf(metadata, 'etcd, --force-new-cluster'),
  });
  const [lacks] = (await findHostEtcds(host, 'h')).map((etcd) => lacksOfHost(etcd));
  expect(lacks?.stop).toEqual(reason && expect.stringContaining(reason));
});

test.for([
  ['/data', '/srv/etcd', true],
  ['/data/', '/srv/etcd/', true],
  ['/data/etcd', '/srv', true],
  ['/data', '/srv/events', false],
  ['/data/events', '/srv/etcd', false],
  ['/elsewhere', '/srv/etcd', false],
] as const)(
  'another pod with %s on %s rules out a stop: %s',
  async ([folder, onHost, isRuledOut]) => {
    const manifestOf = (name: string, flags: string, path: string) => `metadata: { name: ${name} }
spec:
  containers: [{ command: [etcd, ${flags}], volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, hostPath: { path: ${path} } }]`;
    const words = ['word etcd', 'word --data-dir=/data'];
    const host = hostWith(
      ['process etcd', 'folder /data', ...words, 'manifest /a', 'manifest /b'],
      {
        '/a': manifestOf('etcd', '--data-dir=/data', '/srv/etcd'),
        '/b': manifestOf('other', `--force-new-cluster, --data-dir=${folder}`, onHost),
      },
    );
    const [lacks] = (await findHostEtcds(host, 'h')).map((etcd) => lacksOfHost(etcd));
    expect(lacks?.stop?.includes('same data folder') ?? false).toBe(isRuledOut);
  },
);

test.runIf(process.platform === 'linux').for([
  ['/usr/bin/kubelet', 0],
  ['k3s server', 0],
  ['bash /usr/bin/kubelet', 0],
  ['journalctl -u kubelet', 1],
  ['tail kubelet.log', 1],
  ['/kubelet-csr-approver', 1],
  ['k3s kubectl get -w', 1],
  ['/opt/kubelet-v1.34.1', 0],
  ['/var/lib/kubelet/plugins/driver', 1],
  ['registrar --kubelet-registration-path=/var/lib/kubelet', 1],
] as const)('looks for a kubelet beside %s', ([command, status]) => {
  const script = `(exec -a ${quoted(command)} sleep 60) >/dev/null 2>&1 & own=$!; trap 'kill $own' EXIT
until grep -qx sleep /proc/$own/comm; do sleep 0.01; done
pgrep() { command pgrep -P $$ "$@"; }; ${findKubelet}`;
  expect(spawnSync('bash', ['-c', script])).toMatchObject({ status });
});

test('finds etcd with a `readlink` that takes one link, like that of BusyBox', () => {
  const script = `folder=$(mktemp -d); trap 'rm -r $folder' EXIT
mkdir -p $folder/member/snap; exec 9>$folder/member/snap/db; echo $$
pgrep() { echo $$; }
readlink() { [ $# = 1 ] && command readlink "$1" | sed "s,^$folder,/data,"; }
${pidOf({ processName: 'etcd', folder: '/data' })}`;
  expect(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout).toMatch(/^(\d+\n)\1$/);
});

test.for([
  ['true', undefined],
  ['mv "a b" real; ln -s "$PWD/real" "a b"', undefined],
  ['mkdir m1.wal; exec 7<m1.wal', undefined],
  ['mv "a b/member/snap" ssd; ln -s "$PWD/ssd" "a b/member/snap"', undefined],
  ['cp "$db" new; mv new "$db"', 'was deleted, moved or replaced'],
  ['mv "a b" old; cp -r old "a b"', 'was deleted, moved or replaced'],
  ['mv "a b/member" ssd; ln -s "$PWD/ssd" "a b/member"', undefined],
  ['mv "a b/member/wal" ssd; ln -s "$PWD/ssd" "a b/member/wal"', undefined],
  ['mv "$db" "$db.bak"', 'was deleted, moved or replaced'],
  ['mv "$wal" "$wal.bak"', 'was deleted, moved or replaced'],
  ['mv "$wal" "${wal%wal}bak"', 'was deleted, moved or replaced'],
  ['mv "$db" "$db.bak"; mv "a b/member/wal" log', 'was deleted, moved or replaced'],
  ['touch "a b/member/wal/0-9.wal"; mv "$wal" broken.wal', 'was deleted, moved or replaced'],
  ['rm "$wal"', 'was deleted, moved or replaced'],
  ['mv "$wal" .', 'was deleted, moved or replaced'],
  ['mv "a b/member/wal" .', 'was deleted, moved or replaced'],
  ['mv "a b/member" "a b/member.bak"', 'was deleted, moved or replaced'],
] as const)('finds an etcd that has its database open, after `%s`', async ([change, lost]) => {
  using folder = temporaryFolder();
  const start = `db="a b/member/snap/db" wal="a b/member/wal/0-0.wal"
install -D /dev/null "$db"; install -D /dev/null "$wal"; exec 8<"$wal" 9<"$db"; ${change}; echo; read -r _`;
  const standIn = spawn('sh', ['-c', start, '--data-dir=a b'], { cwd: folder.path });
  const etcd = await etcdFoundIn(standIn);
  expect(etcd?.folder).toContain(realpathSync(folder.path));
  expect(etcd?.lost).toEqual(lost && expect.stringContaining(lost));
});

test.for([
  ['', 'no kubelet'],
  ['disk 0 0 4096 51200 0', 'is full'],
] as const)('a static pod without a kubelet and with the faults %j: %s', async ([faults, why]) => {
  const lines = ['process etcd', 'folder /d', 'word etcd', 'manifest /a', 'no kubelet', faults];
  const host = hostWith(lines, {
    '/a': `spec:
  containers: [{ command: [etcd], volumeMounts: [{ name: data, mountPath: /d }] }]
  volumes: [{ name: data, hostPath: { path: /d } }]`,
  });
  const info = { id: '1', name: 'default', peerUrls: [], clientUrls: [], isLearner: false };
  const target = { member: 'm1', address: '127.0.0.1:1' };
  expect((await readHostEtcd(host, 'h', info, target)).lost).toContain(why);
});

test('ignores an empty `--config-file`', async () => {
  const lines = ['process etcd', 'pid 7', 'folder /d', 'word --config-file='];
  const [etcd] = await findHostEtcds(hostWith(lines), 'h');
  expect(etcd?.invocation).not.toHaveProperty('file');
});

test('takes the flags of a running etcd literally, and follows `--wal-dir`', async () => {
  using folder = temporaryFolder();
  const start = `install -D /dev/null '$ETCD_NAME'/member/snap/db; exec 8>0-0.wal 9<'$ETCD_NAME'/member/snap/db; echo; read -r _`;
  const standIn = spawn('sh', ['-c', 'eval "$START"', '--data-dir=$ETCD_NAME', '--wal-dir=.'], {
    cwd: folder.path,
    env: { ...process.env, START: start, ETCD_NAME: 'm1' },
  });
  expect(await etcdFoundIn(standIn)).not.toHaveProperty('lost');
});

test.runIf(spawnSync('unshare', ['-rm', 'true']).status === 0)(
  'an old copy that a mount of the unit hides is not the data of etcd',
  async () => {
    using folder = temporaryFolder();
    const start = `for file in snap/db wal/0-0.wal; do install -D /dev/null old/member/$file; done; cp -r old new
mount --bind new old || exit; exec 8<old/member/wal/0-0.wal 9<old/member/snap/db; echo; read -r _`;
    const standIn = spawn('unshare', ['-rm', 'sh', '-c', 'eval "$START"', '--data-dir=old'], {
      cwd: folder.path,
      env: { ...process.env, START: start },
    });
    expect(await etcdFoundIn(standIn)).not.toHaveProperty('lost');
  },
);

async function etcdFoundIn(standIn: ChildProcessWithoutNullStreams, more = ':') {
  onTestFinished(() => void standIn.kill());
  await once(standIn.stdout, 'data');
  const mocks = `pgrep() { echo ${standIn.pid}; }; systemctl() { :; }; ${more}`;
  const mocked = (script: string) => run(`${mocks}; ${script}`);
  const must = async (script: string) => (await mocked(script)).stdout;
  const [etcd] = await findHostEtcds({ must, run: mocked } as Session, 'h');
  return etcd;
}

test('does not report lost files after `data-dir` was edited', async () => {
  using folder = temporaryFolder();
  const start = `mkdir -p old/member/snap old/member/wal; exec 8>old/member/wal/0-0.wal 9>old/member/snap/db
echo 'data-dir: new' >etcd.yaml; echo; read -r _`;
  const standIn = spawn('sh', ['-c', start, '--config-file=etcd.yaml'], { cwd: folder.path });
  expect((await etcdFoundIn(standIn, 'ps() { echo 3600; }'))?.lost).toContain('undo the edit');
});

test.for([
  [3600, true],
  [0, false],
  [4_123_168_608, false],
] as const)('trusts a process age of %i s: %s', async ([age, isTrusted]) => {
  using folder = temporaryFolder();
  const start = 'mkdir -p d/member/snap; exec 9>d/member/snap/db; echo; read -r _';
  const standIn = spawn('sh', ['-c', start, '--data-dir=d'], { cwd: folder.path });
  const etcd = await etcdFoundIn(standIn, `ps() { echo ${age}; }`);
  expect(etcd).toBeDefined();
  expect(etcd?.startedAtMs !== undefined).toBe(isTrusted);
});

test.runIf(process.platform === 'linux')('the `flock` of BusyBox counts as missing', async () => {
  const described = async (help: string) =>
    (await run(`pgrep() { :; }; flock() { echo ${help} >&2; }; ${describeHost}`)).stdout;
  expect(await described('BusyBox v1.37.0')).toContain('missing flock');
  expect(await described('Usage:')).not.toContain('missing flock');
});

test.for([
  ['container: other', 'unread'],
  ['', undefined],
] as const)(
  'a member that is not in a cluster file with %j has the machine %s',
  async ([place, found]) => {
    using folder = temporaryFolder();
    const file = `${folder.path}/cluster.yaml`;
    writeFileSync(file, `members: [{ endpoint: 'http://127.0.0.1:1', ${place} }]`);
    const info = { id: '1', name: 'm1', peerUrls: [], clientUrls: [], isLearner: false };
    expect(await machinesIn(await readClusterFile(file, {}))('127.0.0.1:2', info)).toBe(found);
  },
);

test('does not wait for settings in a named pipe', async () => {
  using folder = temporaryFolder();
  const start = 'mkdir -p d/member/snap; exec 9>d/member/snap/db; mkfifo e.yml; echo; read -r _';
  const standIn = spawn('sh', ['-c', start, '--config-file=e.yml'], { cwd: folder.path });
  await expect(etcdFoundIn(standIn)).rejects.toThrow('e.yml, which drill cannot read again');
  // Containers have only this guard.
  const printed = spawnSync('sh', ['-c', printFile('e.yml')], { cwd: folder.path, timeout: 5000 });
  expect(printed.status).toBe(1);
});
