/** @module-tag long */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { specOf } from '../../../src/cluster/external/spec-of.ts';
import { findContainers } from '../../../src/cluster/external/find-containers.ts';
import type { IdentifiedMember } from '../../../src/cluster/external/identify-members.ts';
import { findData } from '../../../src/cluster/external/container-data.ts';
import { machineOf } from '../../../src/cluster/external/machines.ts';
import { survey } from '../../../src/cluster/external/survey.ts';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { resolveEtcdImage } from '../../../src/docker/images/resolve-etcd-image.ts';
import { docker } from '../../fixtures/docker/docker.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const status = { version: '3.7.5' };

const announce = <T>(_: string, task: () => Promise<T>) => task();

test('reads the settings of a container from its configuration file', async () => {
  using folder = temporaryFolder();
  const engine = await connectEngine({ env: process.env });
  const { reference } = await resolveEtcdImage({ engine, announce });
  const command = ['etcd', '--config-file=etcd.yml'];
  const container = await docker([
    'create',
    '--workdir=/tmp',
    '--entrypoint=',
    reference,
    ...command,
  ]);
  try {
    const file = written(folder.path, 'name: m1\nelection-timeout: 5000\n');
    await docker(['cp', file, `${container}:/tmp/etcd.yml`]);
    const info = { id: '1', isLearner: false, peerUrls: ['http://10.0.0.1:2380'] };
    const member = {
      name: 'm1',
      container,
      info,
      status,
      listed: [],
    } as unknown as IdentifiedMember;
    expect(specOf(await survey([member], announce))).toMatchObject({ electionMs: 5000 });
    await using machine = await machineOf(
      { target: { member: 'm1', address: '' }, container },
      member.info,
    );
    expect(machine?.settings).toEqual({ 'election-timeout': '5000' });
  } finally {
    await docker(['rm', '--force', container]);
  }
});

/** Starts a container whose script ends with this line. A shell called etcd stands in for it. */
async function startedBy(line: string, before = '', mounts: readonly string[] = []) {
  const image = await ensureToolbox({
    engine: await connectEngine({ env: process.env }),
    announce,
  });
  const script = `cp /bin/sh /tmp/etcd; cd /tmp; wait='touch /tmp/ready; sleep 600; :'; ${line}`;
  // drill would expand `$SCRIPT`, and find the flags without the process.
  const run = `${before}eval "$(printenv SCRIPT)"`;
  const start = ['--entrypoint=sh', `--env=SCRIPT=${script}`, image, '-c', run];
  const container = await docker([
    'run',
    '--detach',
    '--network=none',
    '--tmpfs=/tmp:exec',
    ...mounts,
    ...start,
  ]);
  await using stack = new AsyncDisposableStack();
  stack.defer(async () => void (await docker(['rm', '--force', '--volumes', container])));
  await docker(['exec', container, 'sh', '-c', 'until [ -e /tmp/ready ]; do sleep 0.1; done']);
  const info = { id: '1', isLearner: false, peerUrls: ['http://10.0.0.1:2380'] };
  const listed = [info, info, info];
  const member = { name: 'm1', container, info, status, listed } as unknown as IdentifiedMember;
  const place = { target: { member: 'm1', address: '' }, container };
  return Object.assign(stack.move(), {
    survey: () => survey([member], announce),
    machine: (own = {}) => machineOf(place, { ...member.info, ...own }),
  });
}

const nobody = 'setpriv --reuid=65534 --regid=65534 --clear-groups';

test.for([
  'exec ./etcd -c "$wait" --election-timeout 5000 --force-new-cluster',
  `ETCD_ELECTION_TIMEOUT=5000 ETCD_FORCE_NEW_CLUSTER=true ${nobody} ./etcd -c "$wait"; :`,
  'echo "{ election-timeout: 5000, force-new-cluster: true }" >c.yml; exec ./etcd -c "$wait" --config-file c.yml',
])('reads the settings that a script gives to etcd: %s', async (line) => {
  await using started = await startedBy(line);
  const members = await started.survey();
  await using machine = await started.machine();
  expect(specOf(members)).toMatchObject({ electionMs: 5000 });
  expect(members[0]?.lacks.stop).toContain('--force-new-cluster');
  expect(machine?.settings).toEqual({ 'election-timeout': '5000', 'force-new-cluster': 'true' });
});

// In Debian, /sbin is a link to /usr/sbin.
test.concurrent.for([
  ['/sbin/e', ['--tmpfs=/usr/sbin'], '/usr/sbin/e is on a tmpfs'],
  ['/usr/sbin/e', ['--tmpfs=/sbin'], '/usr/sbin/e is on a tmpfs'],
  ['/d', ['--volume=/d', '--tmpfs=/d/member/snap'], '/d/member/snap is on a tmpfs'],
  ['default.etcd', [], '/tmp/default.etcd is on a tmpfs'],
  ['/sbin/e', ['--tmpfs=/usr/sbin', '--volume=/sbin/e'], undefined],
] as const)(
  'follows links and `cd` to the data in %s, with %j',
  { tags: ['long'] },
  async ([folder, mounts, why]) => {
    const db = `${folder}/member/snap/db`;
    const line = `install -D /dev/null ${db}; exec ./etcd -c "$wait" --data-dir=${folder} 9<${db}`;
    // As in BusyBox.
    const oneLink = `echo '[ $# = 1 ] || [ $1 = -f ] && /bin/readlink "$@"' | install -D /dev/stdin /usr/local/bin/readlink && `;
    await using started = await startedBy(line, oneLink, mounts);
    const members = await started.survey();
    await using machine = await started.machine();
    expect(members[0]?.lacks.stop).toEqual(why && expect.stringContaining(why));
    expect(machine?.lost).toEqual(members[0]?.lacks.stop);
  },
);

const inData = `install -D /dev/null /data/member/snap/db; exec ./etcd -c "$wait" --data-dir=/data 9</data/member/snap/db`;

test.concurrent.for([
  [[], true, undefined],
  [['--volume=/data'], true, undefined],
  [['--rm'], undefined, 'docker run --rm'],
  [['--rm', '--volume=/data'], undefined, 'docker run --rm'],
] as const)('data that only a container with %j has', async ([flags, hasNoVolume, lost]) => {
  await using started = await startedBy(inData, '', flags);
  await using machine = await started.machine();
  expect(machine?.hasNoVolume).toBe(hasNoVolume);
  expect(machine?.lost).toEqual(lost && expect.stringContaining(lost));
});

test.concurrent.for([
  ['/data', 'by name', undefined],
  ['/data', 'from it', undefined],
  ['/certs', 'from it', 'docker run --rm'],
] as const)('data beside a container that holds %s, mounted %s', async ([held, how, lost]) => {
  const engine = await connectEngine({ env: process.env });
  const image = await ensureToolbox({ engine, announce });
  const holder = await docker(['create', `--volume=${held}`, image, 'true']);
  try {
    const name = await docker(['inspect', '--format={{(index .Mounts 0).Name}}', holder]);
    const mount = how === 'by name' ? `--volume=${name}:/data` : `--volumes-from=${holder}:rw`;
    const own = held === '/data' ? [] : ['--volume=/data'];
    await using started = await startedBy(inData, '', ['--rm', mount, ...own]);
    await using machine = await started.machine();
    expect(machine?.lost).toEqual(lost && expect.stringContaining(lost));
  } finally {
    await docker(['rm', '--volumes', holder]);
  }
});

test.concurrent.for([
  'rm -r /data/member',
  'exec 8>/data/0-0.wal; rm /data/0-0.wal',
  'exec 8>/data/0-0.wal',
  'mv /data /old; cp -r /old /data',
  'mkdir /data/member/wal; exec 8>/data/member/wal/0-0.wal; mv /data/member/snap/db /data/db.bak',
])('refuses to restart a member whose data went by `%s`', async (change) => {
  const db = '/data/member/snap/db';
  const line = `install -D /dev/null ${db}; exec 9<${db}; ${change}; exec ./etcd -c "$wait" --data-dir=/data`;
  await using started = await startedBy(line);
  const members = await started.survey();
  expect(members[0]?.lacks.stop).toContain('was deleted, moved or replaced');
});

test.concurrent.for([
  ['true', undefined],
  ['rm /data/member/snap/db', 'was deleted, moved or replaced'],
  ['mv /data/member/wal /data/ssd; ln -s /data/ssd /data/member/wal', undefined],
  ['rm -r /data/member; exit', undefined],
  ['rm /data/member/wal/*.wal', 'was deleted, moved or replaced'],
  ['mv /data/member/wal /data/old', 'was deleted, moved or replaced'],
] as const)(
  'sees through the engine what `%s` leaves, unless a shell stays',
  async ([change, lost]) => {
    const engine = await connectEngine({ env: process.env });
    const image = await ensureToolbox({ engine, announce });
    const start = ['--volume=/data', '--env=ETCD_DATA_DIR=/data', '--entrypoint=sh', image];
    const container = await docker(['run', '--detach', ...start, '-c', 'sleep 600; :']);
    try {
      const files =
        'for f in snap/db wal/0.tmp wal/0-0.wal; do install -D /bin/ls /data/member/$f; done';
      await docker(['exec', container, 'sh', '-c', `${files}; ${change}; rm /bin/sh`]);
      const info = {
        ...(await engine.docker.getContainer(container).inspect()),
        Path: '/bin/etcd',
      };
      const invocation = { command: ['etcd'], environment: info.Config.Env };
      const data = await findData(engine, info, invocation, [], { member: 'm1', address: '' });
      expect(data.lost).toEqual(lost && expect.stringContaining(lost));
      expect(data.hidesFiles).toBe(lost ? undefined : true);
    } finally {
      await docker(['rm', '--force', '--volumes', container]);
    }
  },
);

test('sees a tmpfs below the data folder without a look at the process', async () => {
  const engine = await connectEngine({ env: process.env });
  const image = await ensureToolbox({ engine, announce });
  const container = await docker(['create', '--tmpfs=/data/member/snap', image, 'true']);
  try {
    const info = await engine.docker.getContainer(container).inspect();
    const invocation = { command: ['etcd', '--data-dir=/data'], environment: [] };
    const { lost } = await findData(engine, info, invocation, [], { member: 'm1', address: '' });
    expect(lost).toContain('/data/member/snap is on a tmpfs');
  } finally {
    await docker(['rm', '--volumes', container]);
  }
});

test.concurrent('does not call data deleted after an edit of `data-dir`', async () => {
  const files = `d=/var/tmp/d/member; mkdir -p $d/snap $d/wal; exec 8>$d/wal/0-0.wal 9>$d/snap/db`;
  const line = `${files}; sleep 7; echo 'data-dir: /new' >yml; exec ./etcd -c "$wait" --config-file=yml`;
  await using started = await startedBy(line);
  await using machine = await started.machine();
  expect(machine?.lost).toContain('undo the edit');
});

test.concurrent('stops no member whose certificate is gone', async () => {
  await using started = await startedBy(`${inData} --peer-cert-file=/gone.pem`);
  await using machine = await started.machine();
  expect(machine?.lost).toContain('/gone.pem');
  expect((await started.survey())[0]?.lacks.stop).toContain('/gone.pem');
});

test.concurrent('names a mount whose source is gone, and not the file that it wanted', async () => {
  using folder = temporaryFolder();
  const source = join(folder.path, 'backups');
  mkdirSync(source);
  const mounts = ['--volume=/conf', `--mount=type=bind,src=${source},dst=/backups`];
  await using started = await startedBy(
    'exec ./etcd -c "$wait" --config-file=/conf/c.yml',
    '',
    mounts,
  );
  rmSync(source, { recursive: true });
  await expect(started.machine()).rejects.toThrow('is gone on the host');
});

test.concurrent.for([
  [0, false],
  [7, true],
] as const)(
  'a file with another name, written after %i s, is that of the member: %s',
  async ([seconds, isRead]) => {
    const line = `sleep ${seconds}; echo 'name: m2' >yml; exec ./etcd -c "$wait" --config-file=yml`;
    await using started = await startedBy(line);
    await using machine = await started.machine({ name: 'm1', clientUrls: [] });
    expect(machine !== undefined).toBe(isRead);
  },
);

test.concurrent('finds that the mounted file behind a script is gone', async () => {
  const line = 'exec ./etcd -c "$wait" --config-file=/conf/gone.yml';
  await using started = await startedBy(line, '', ['--volume=/conf']);
  await expect(started.machine()).rejects.toThrow(/gone.yml of .* it is gone/);
});

test.concurrent.for(['/dev/fd/63', '/removed.yml'])(
  'a script may pass its settings in %s',
  async (path) => {
    await using started = await startedBy(`exec ./etcd -c "$wait" --config-file=${path}`);
    expect(await started.machine()).toBeUndefined();
    expect((await started.survey())[0]?.warnings?.join()).toContain('cannot read the settings');
  },
);

test.concurrent('finds that a mounted file was deleted on the host', async () => {
  using folder = temporaryFolder();
  const file = written(folder.path, 'name: m1');
  const line = 'exec ./etcd -c "$wait" --config-file=/c.yml';
  await using started = await startedBy(line, '', [`--volume=${file}:/c.yml`]);
  rmSync(file);
  await expect(started.machine()).rejects.toThrow('is gone on the host');
});

test('says that the settings are unknown if it finds no etcd process', async () => {
  await using started = await startedBy('eval "$wait"');
  const members = await started.survey();
  await using machine = await started.machine();
  expect(machine).toBeUndefined();
  expect(members[0]?.warnings?.join()).toContain('cannot read the settings of etcd');
});

test.concurrent.for([
  ['. /tmp/start.sh', '--force-new-cluster', true],
  ['. /tmp/start.sh', '--force-new-cluster=false', false],
  ['exec start.sh', '--force-new-cluster', true],
] as const)('the script of `%s` gets %s after the start', async ([start, flag, isRefused]) => {
  const edit = `sleep 7; echo 'exec etcd ${flag}' >start.sh; install start.sh /usr/bin`;
  await using started = await startedBy(
    `${edit}; exec ./etcd -c "$wait"`,
    `true || { ${start}; }; `,
  );
  const members = await started.survey();
  expect(members[0]?.warnings?.join()).toContain('The start script of');
  expect(members[0]?.lacks.stop).toEqual(
    isRefused ? expect.stringContaining('its next start has') : undefined,
  );
});

test.concurrent.for([
  ['etcd', true],
  ['shop', false],
] as const)('a container whose script starts %s is a member: %s', async ([program, isMember]) => {
  const engine = await connectEngine({ env: process.env });
  const image = await ensureToolbox({ engine, announce });
  const label = `test=${program}-${process.pid}`;
  const script = `cp /bin/sh /usr/bin/${program}; ${program} -c 'touch /ready; sleep 600; :'`;
  const start = [`--env=SCRIPT=${script}`, '--entrypoint=sh', image, '-c', 'printenv SCRIPT | sh'];
  const container = await docker(['run', '--detach', `--label=${label}`, ...start]);
  try {
    await docker(['exec', container, 'sh', '-c', 'until [ -e /ready ]; do sleep 0.1; done']);
    expect(await findContainers(engine, label).catch(String)).toEqual(
      isMember ? [expect.anything()] : expect.stringContaining('none runs a program called etcd'),
    );
  } finally {
    await docker(['rm', '--force', container]);
  }
});

test('a member that is gone does not cut short the probes of the others, which would be left behind', async () => {
  const image = await ensureToolbox({
    engine: await connectEngine({ env: process.env }),
    announce,
  });
  const since = `--since=${Math.floor(Date.now() / 1000)}`;
  const container = await docker(['run', '--detach', '--entrypoint=sleep', image, '600']);
  try {
    const info = { id: '1', isLearner: false, peerUrls: ['http://10.0.0.1:2380'] };
    const members = [container, `gone-${process.pid}`].map(
      (each) =>
        ({ name: each, container: each, info, status, listed: [] }) as unknown as IdentifiedMember,
    );
    await expect(survey(members, announce)).rejects.toThrow('Could not find the container gone-');
    const until = `--until=${Date.now() / 1000}`;
    // Scripts are read after the last probe.
    expect(await docker(['events', since, until, `--filter=container=${container}`])).toContain(
      'echo "script',
    );
  } finally {
    await docker(['rm', '--force', container]);
  }
});

test.concurrent('warns of a changed script and of unknown settings at once', async () => {
  const edit = "sleep 7; echo 'exec etcd' >start.sh";
  await using started = await startedBy(`${edit}; eval "$wait"`, 'true || . /tmp/start.sh; ');
  expect((await started.survey())[0]?.warnings).toEqual([
    expect.stringContaining('The start script of'),
    expect.stringContaining('cannot read the settings'),
  ]);
});
