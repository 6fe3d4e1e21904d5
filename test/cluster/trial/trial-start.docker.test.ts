import { expect, test } from 'vitest';
import { trialStart } from '../../../src/cluster/trial/trial-start.ts';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../../src/docker/images/resolve-etcd-image.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { type EtcdInvocation, withFlags } from '../../../src/etcd/settings.ts';
import { docker } from '../../fixtures/docker/docker.ts';

const engine = await connectEngine({ env: process.env });
const imageOf = (request: string) =>
  resolveEtcdImage({ engine, announce: (_title, task) => task(), request });
const tryOn = async (version: string, settings: EtcdInvocation) =>
  trialStart(engine, settings, await imageOf(version));

const withVariables = (environment: string[], ...flags: string[]): EtcdInvocation => ({
  ...withFlags(flags),
  environment,
});
const withFile = (file: Record<string, unknown>): EtcdInvocation => ({
  ...withFlags(['--config-file', '/etc/etcd/etcd.yml']),
  file,
});

const ofKubeadm = [
  '--name=cp-1',
  '--data-dir=/var/lib/etcd',
  '--advertise-client-urls=https://cp-1.internal:2379',
  '--initial-advertise-peer-urls=https://192.0.2.1:2380',
  '--initial-cluster=cp-1=https://192.0.2.1:2380,cp-2=https://192.0.2.2:2380',
  '--initial-cluster-state=existing',
  '--listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379,https://[2001:db8::1]:2379',
  '--listen-metrics-urls=http://127.0.0.1:2381',
  '--listen-peer-urls=https://192.0.2.1:2380',
  '--snapshot-count',
  '10000',
  ...['', 'peer-'].flatMap((side) => [
    `--${side}cert-file=/pki/${side}server.crt`,
    `--${side}key-file=/pki/${side}server.key`,
    `--${side}trusted-ca-file=/pki/ca.crt`,
    `--${side}client-cert-auth=true`,
  ]),
];
const tokens = (method: string): string =>
  `--auth-token=jwt,pub-key=/jwt/a.pub,priv-key=/jwt/a,sign-method=${method}`;

test.for<[string, string, EtcdInvocation]>([
  ['3.4.23', 'TLS, peers and signed tokens', withFlags([...ofKubeadm, tokens('ES256')])],
  ['3.7.5', 'TLS, peers and signed tokens', withFlags([...ofKubeadm, tokens('RS256')])],
  [
    '3.5.16',
    'variables, discovery and a rotated log',
    withVariables([
      'ETCD_NAME=m1',
      'ETCD_INITIAL_CLUSTER=',
      'ETCD_EXPERIMENTAL_MEMORY_MLOCK=true',
      'ETCD_DISCOVERY_SRV=example.test',
      'ETCD_ENABLE_LOG_ROTATION=true',
      'ETCD_LOG_OUTPUTS=/var/log/etcd/etcd.log',
      'ETCD_ROOT_PASSWORD=correct horse',
    ]),
  ],
  [
    '3.5.16',
    'a configuration file',
    withFile({
      name: 'm1',
      proxy: 'off',
      'initial-cluster': null,
      'wal-dir': '/mnt/wal',
      'listen-client-urls': 'https://192.0.2.1:2379\n',
      'log-outputs': ['systemd/journal'],
      'strict-reconfig-check': 'yes',
      'client-transport-security': { 'cert-file': '/a.crt', 'key-file': '/a.key' },
    }),
  ],
])('%s starts with %s', async ([version, , settings]) => {
  expect(await tryOn(version, settings)).toMatchObject({ state: 'started', revision: 1 });
});

test.for<[string, string, EtcdInvocation]>([
  [
    '3.7.5',
    'experimental-initial-corrupt-check',
    withFlags(['--experimental-initial-corrupt-check']),
  ],
  ['3.7.5', 'ETCD_MAX_LEARNERS', withVariables(['ETCD_MAX_LEARNERS=two'])],
  ['3.7.5', 'corrupt-check-time', withFile({ 'corrupt-check-time': '5m' })],
  ['3.7.5', '[127.0.1.1]', withFlags(['--listen-peer-urls=http://[192.0.2.1]:2380'])],
  ['3.5.16', '--log-outputs', withFlags(['--enable-log-rotation'])],
  ['3.5.16', 'signing method', withFlags([tokens('EdDSA')])],
  ['3.4.23', 'ETCD_NAME', withVariables(['ETCD_NAME=m1'], '--name=m1')],
])('%s refuses settings, and names %s', async ([version, named, settings]) => {
  expect(await tryOn(version, settings)).toEqual({
    state: 'refused',
    reason: expect.stringContaining(named),
  });
});

test('a refusal does not repeat a value that may be secret', async () => {
  const trial = await tryOn('3.7.5', withVariables(['ETCD_MAX_LEARNERS=correct horse']));
  expect(trial.state).toBe('refused');
  expect(JSON.stringify(trial)).not.toContain('horse');
});

test.for<[string, EtcdInvocation]>([
  ['a command of a shell', { command: ['sh', '-c', 'etcd --name $NAME'], environment: [] }],
  ['a file that was not read', withFlags(['--config-file=/etc/etcd.yml'])],
])('cannot tell for %s', async ([, settings]) => {
  expect(await tryOn('3.7.5', settings)).toMatchObject({ state: 'unknown' });
});

test('cannot tell without the image', async () => {
  const image = { reference: `sha256:${'0'.repeat(64)}`, version: '3.7.5', source: 'go:3.7.5' };
  expect(await trialStart(engine, withFlags([]), image)).toMatchObject({ state: 'unknown' });
});

test('starts from a copy of the files of a running member', { tags: ['long'] }, async () => {
  const image = await imageOf('3.5.16');
  const toolbox = await ensureToolbox({ engine, announce: (_title, task) => task() });
  const flags = ['--data-dir=/data/etcd'];
  const run = ['run', '--detach', '--network=none', '--volume=/data', '--entrypoint=etcd'];
  const member = await docker([...run, image.reference, ...flags]);
  try {
    await docker(['exec', member, 'etcdctl', '--command-timeout=60s', 'put', 'a', 'b']);
    await docker(['exec', member, 'etcdctl', 'put', 'a', 'c']);
    const volume = await docker(['inspect', '--format={{(index .Mounts 0).Name}}', member]);
    const data = { volumes: { '/data': volume }, toolbox };
    const tryWith = (...words: string[]) => trialStart(engine, withFlags(words), image, data);
    expect(await tryWith(...flags)).toMatchObject({ state: 'started', revision: 3 });
    expect(await tryWith('--data-dir=/data/new')).toMatchObject({ state: 'started', revision: 1 });
    const damage =
      'for log in /data/etcd/member/wal/*.wal; do seq 999 | dd of=$log conv=notrunc; done';
    await docker([
      'run',
      '--rm',
      '--network=none',
      `--volumes-from=${member}`,
      toolbox,
      'sh',
      '-c',
      damage,
    ]);
    expect(await tryWith(...flags)).toMatchObject({ state: 'refused' });
  } finally {
    await docker(['rm', '--force', '--volumes', member]);
  }
});
