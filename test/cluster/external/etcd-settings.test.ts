import { execFileSync } from 'node:child_process';
import { statSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { specOf } from '../../../src/cluster/external/spec-of.ts';
import { timeoutsOf } from '../../../src/cluster/external/member-timeouts.ts';
import type { SurveyedMember } from '../../../src/cluster/external/survey.ts';
import type { FaultTarget } from '../../../src/cluster/fault.ts';
import { namesIn, settingOf } from '../../../src/etcd/settings.ts';
import { parseFile, printFile } from '../../../src/cluster/external/etcd-settings.ts';
import { clientListenersOf } from '../../../src/cluster/external/client-listeners.ts';
import {
  chooseEtcd,
  clientFilesOf,
  clientUrlsOf,
  etcdOf,
} from '../../../src/cluster/external/host-etcd.ts';
import type { HostEtcd } from '../../../src/cluster/external/host-process.ts';
import { startsEtcd } from '../../../src/cluster/external/find-containers.ts';
import { differencesFrom, settingsOf } from '../../../src/cluster/external/machines.ts';
import { clientRules } from '../../../src/faults/network/iptables-rules.ts';
import { clientConnections } from '../../../src/faults/network/connections.ts';
import { faultKinds } from '../../../src/faults/registry.ts';
import { diskFull, flapping, kill, partition } from '../../../src/index.ts';
import {
  lacksOfAddress,
  lacksOfHost,
  lacksOfSettings,
  limitsOf,
} from '../../../src/cluster/external/limits.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const environment = ['ETCD_NAME=from-environment', 'ETCD_DATA_DIR=/data'];

test.for([
  [['etcd', '--name', 'm1'], 'm1'],
  [['etcd', '-name=m1'], 'm1'],
  [['sh', '-c', 'exec etcd --name="m1" --data-dir /x'], 'm1'],
  [['etcd', '--name=etcd one', '--data-dir', '/x'], 'etcd one'],
  [['etcd', '--name', 'etcd one'], 'etcd one'],
  [['sh', '-c', 'exec etcd --name "etcd one" --data-dir /x'], 'etcd one'],
  [['sh', '-c', "# don't\nsu -c 'etcd --name m1 --data-dir /x'"], 'm1'],
  [['etcd', '--names', 'm1'], 'from-environment'],
] as const)('reads the name from %j', ([command, name]) => {
  expect(settingOf({ command, environment }, 'name')).toBe(name);
});

test.for([
  [['etcd', '--pre-vote', '--name', 'm1'], 'pre-vote', 'true'],
  [['etcd', '--name', 'm1', '--pre-vote'], 'pre-vote', 'true'],
  [['etcd', '--quota-backend-bytes', '-1'], 'quota-backend-bytes', '-1'],
] as const)('a flag without a value is a switch: %j', ([command, name, value]) => {
  expect(settingOf({ command, environment }, name)).toBe(value);
});

test('ignores the case of keys in a file, and a revocation list there', () => {
  const file = parseFile(
    '\nForce-New-Cluster: true\npeer-crl-file: /a.crl\nclient-transport-security: { Auto-TLS: true }',
  );
  const invocation = { command: ['etcd'], environment, ...file };
  expect(settingOf(invocation, 'force-new-cluster')).toBe('true');
  expect(settingOf(invocation, 'auto-tls')).toBe('true');
  expect(settingOf(invocation, 'peer-crl-file')).toBeUndefined();
});

test('reads numbers of a file as etcd does', () => {
  const file = { 'election-timeout': '5_000', name: 'etcd_1' };
  expect(settingOf({ command: ['etcd'], environment, file }, 'election-timeout')).toBe('5000');
  expect(settingOf({ command: ['etcd'], environment, file }, 'name')).toBe('etcd_1');
});

test('names flags and variables without their values, which may be secret', () => {
  const command = ['sh', '-c', 'exec etcd --auth-token=jwt,sign=x -name m1 --logger=zap -1'];
  expect(namesIn({ command, environment: [...environment, 'PASSWORD=x', 'ETCD_EMPTY='] })).toEqual([
    '--c',
    '--auth-token',
    '--name',
    '--logger',
    'ETCD_NAME',
    'ETCD_DATA_DIR',
  ]);
  const file = { 'enable-v2': true };
  expect(namesIn({ command: ['etcd'], environment: [], file })).toEqual(['enable-v2']);
});

test.for([
  [['--pre-vote'], [], true],
  [['--pre-vote=false'], [], false],
  [[], ['ETCD_PRE_VOTE=1'], true],
  [[], ['ETCD_PRE_VOTE=0'], false],
] as const)('%j with %j: pre-vote is %j', ([flags, variables, preVote]) => {
  const invocation = { command: ['etcd', ...flags, '--name=m1'], environment: variables };
  const member = { info: { isLearner: false }, invocation } as unknown as SurveyedMember;
  expect(specOf([member]).preVote).toBe(preVote);
});

/** As k3s writes it. */
const file = {
  name: 'k3s-1',
  'advertise-client-urls': 'https://127.0.0.1:2379,https://10.0.0.1:2379',
  'client-transport-security': {
    'cert-file': '/tls/server.crt',
    'key-file': '/tls/server.key',
    'trusted-ca-file': '/tls/server-ca.crt',
  },
  'peer-transport-security': {
    'cert-file': '/tls/peer.crt',
    'key-file': '/tls/peer.key',
    'trusted-ca-file': '/tls/peer-ca.crt',
  },
};
const k3s: HostEtcd = {
  processName: 'k3s-server',
  folder: '/var/lib/rancher/k3s/server/db/etcd',
  hasNamesake: false,
  unit: 'k3s.service',
  manifests: [],
  invocation: { command: ['k3s', 'server'], environment, file },
  missing: [],
};

test('a configuration file replaces flags and environment', () => {
  expect(settingOf(k3s.invocation, 'name')).toBe('k3s-1');
  expect(settingOf(k3s.invocation, 'data-dir')).toBeUndefined();
});

test('finds the address and certificates of k3s', () => {
  expect(clientUrlsOf(k3s, '10.0.0.1')).toEqual(['https://10.0.0.1:2379']);
  expect(clientFilesOf(k3s)).toEqual({
    ca: '/tls/server-ca.crt',
    cert: '/tls/server.crt',
    key: '/tls/server.key',
  });
});

test('uses the certificate for peers where the same authority signed it', () => {
  const security = file['peer-transport-security'];
  const same = { ...security, 'trusted-ca-file': '/tls/server-ca.crt' };
  const invocation = { ...k3s.invocation, file: { ...file, 'peer-transport-security': same } };
  expect(clientFilesOf({ ...k3s, invocation }).cert).toBe('/tls/peer.crt');
});

const hostEtcd = (unit: string, ...settings: string[]): HostEtcd => ({
  processName: 'etcd',
  folder: `/var/lib/${unit}`,
  unit: `${unit}.service`,
  manifests: [],
  invocation: { command: ['etcd'], environment: settings },
  hasNamesake: true,
  missing: [],
});

test('uses the address of the host if etcd announces only loopback', () => {
  const announced = 'ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379';
  const urlsOf = (listening: string) =>
    clientUrlsOf(hostEtcd('etcd', announced, `ETCD_LISTEN_CLIENT_URLS=${listening}`), '10.0.0.9');
  expect(urlsOf('http://0.0.0.0:2379')).toEqual(['http://10.0.0.9:2379']);
  expect(urlsOf('http://localhost:2379')).toEqual([]);
  const onIpv6 = hostEtcd('etcd', 'ETCD_LISTEN_CLIENT_URLS=http://[::]:2379');
  expect(clientUrlsOf(onIpv6, 'fd00::9')).toEqual(['http://[fd00::9]:2379']);
});

test('finds no client URL after a trailing comma', () => {
  const etcd = hostEtcd('etcd', 'ETCD_LISTEN_CLIENT_URLS=http://[::1]:2479,');
  expect(clientUrlsOf(etcd, '::1')).toEqual(['http://[::1]:2479']);
});

test('tells several etcds of a host apart', () => {
  const [first, second] = ['a', 'b'].map((name, index) =>
    hostEtcd(
      `etcd-${name}`,
      `ETCD_NAME=${name}`,
      `ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:${index}2379`,
      `ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.1:${index}2380`,
    ),
  ) as [HostEtcd, HostEtcd];
  const both = [first, second];
  expect(chooseEtcd(both, 'h', '12379')).toBe(second);
  expect(chooseEtcd(both, 'h', 'etcd-a')).toBe(first);
  expect(() => chooseEtcd(both, 'h', undefined)).toThrow(
    'h runs 2 etcds: choose one by adding its client port or unit to the host: h/02379 (etcd-a.service), h/12379 (etcd-b.service).',
  );
  expect(() => chooseEtcd(both, 'h', '2379')).toThrow('h runs no etcd `2379`, only h/02379');
  const info = { id: '1', clientUrls: [], isLearner: false };
  const peerUrls = ['http://10.0.0.1:12380'];
  expect(etcdOf({ ...info, name: 'b', peerUrls }, both, 'h')).toBe(second);
  expect(() => etcdOf({ ...info, name: 'a', peerUrls }, both, 'h')).toThrow('does not run on h');
  const edited = {
    ...first,
    invocation: { ...first.invocation, fileChangedAtMs: 60_000 },
    startedAtMs: 0,
  };
  expect(() => etcdOf({ ...info, name: 'c', peerUrls }, [edited], 'h')).toThrow('has changed');
});

test('names what the address of a member rules out', () => {
  const member = (id: string, peerUrl: string) => ({
    id,
    name: id,
    peerUrls: ['http://127.0.0.1:2380', peerUrl],
    clientUrls: [],
    isLearner: false,
  });
  const plain = member('1', 'http://10.0.0.1:2380');
  expect(lacksOfAddress(plain, [plain, member('2', 'http://10.0.0.2:2380')])).toEqual({});
  const others = [
    member('3', 'http://[fd00::1]:2380'),
    member('4', 'http://10.0.0.1:12380'),
    member('5', 'http://10.0.0.1:2380'),
  ];
  const ruledOut = others.map((other) =>
    limitsOf([{ name: 'a', lacks: lacksOfAddress(other, [plain, other]) }], faultKinds),
  );
  const why = ['need IPv4', 'need IPv4', 'another member'];
  expect(ruledOut).toEqual(
    why.map((reason) => [
      expect.stringMatching(`^partition, delay, loss, reset and flapping are not .*${reason}`),
    ]),
  );
});

test.each([
  [['10.0.0.1', '10.0.1.1'], true],
  [['a.front', 'a.back'], true],
  [['10.0.0.1', 'a.front'], false],
  [['10.0.0.1', '10.0.0.1', '127.0.0.1'], false],
])('peer URLs at %j rule out network faults: %s', (hosts, isRuledOut) => {
  const peerUrls = hosts.map((host) => `http://${host}:2380`);
  const info = { id: '1', name: 'a', peerUrls, clientUrls: [], isLearner: false };
  expect(lacksOfAddress(info, [info])).toEqual(
    isRuledOut ? { address: expect.stringContaining(hosts.join(' and ')) } : {},
  );
});

test('a second peer URL on another port rules out network faults', () => {
  const peerUrls = ['http://10.0.0.1:2380', 'https://10.0.0.1:2381'];
  const info = { id: '1', name: 'a', peerUrls, clientUrls: [], isLearner: false };
  expect(lacksOfAddress(info, [info])).toEqual({ address: expect.stringContaining(':2381') });
});

test('names the faults that a host cannot have, once per reason', () => {
  const plain = { name: 'a', lacks: lacksOfHost(k3s) };
  const { unit: _, ...pod } = k3s;
  const bare = {
    name: 'b',
    lacks: lacksOfHost({ ...pod, missing: ['iptables'] }, 'it is on /'),
  };
  expect(limitsOf([plain], faultKinds)).toEqual([]);
  const faults = [partition.kind, flapping.kind, kill.kind, diskFull.kind];
  expect(limitsOf([plain, bare], faults)).toEqual([
    'partition and flapping are not possible on b: the host has no `iptables`',
    'kill is not possible on b: no permanent systemd unit and no static pod has its command, so drill could not start it again',
    'disk-full is not possible on b: it is on /',
  ]);
});

test('a second etcd on the host may lose its disk, too', () => {
  const lacks = lacksOfHost({ ...k3s, processName: 'etcd', hasNamesake: true });
  expect(limitsOf([{ name: 'a', lacks }], faultKinds)).toEqual([
    'disk-full and pause are not possible on a: the host runs another process called etcd',
  ]);
});

test.for([
  [['etcd', '--name', 'm1'], true],
  [['/usr/local/bin/etcd'], true],
  [['sh', '-c', 'exec etcd --name m1'], true],
  [['tini', '--', '/usr/bin/etcd'], true],
  [['/opt/bitnami/scripts/etcd/entrypoint.sh', '/opt/bitnami/scripts/etcd/run.sh'], true],
  [['shop', '--host', 'etcd'], false],
  [['etcdctl', 'watch', 'x'], false],
  [['sleep', 'infinity'], false],
] as const)('%j starts etcd: %s', ([command, starts]) => {
  expect(startsEtcd(command)).toBe(starts);
});

test.for([
  [['--initial-cluster-token'], undefined],
  [['--initial-cluster-token', ''], '1h'],
  [['--name', '--data-dir'], '1h'],
  [['--pre-vote'], '1h'],
] as const)('after %j, the retention is %s', ([before, retention]) => {
  const command = ['etcd', ...before, '--auto-compaction-retention=1h'];
  const read = (given: { isLiteral?: true }) =>
    settingOf({ command, environment: [], ...given }, 'auto-compaction-retention');
  // The command of a unit has lost its empty arguments.
  expect([read({ isLiteral: true }), read({})]).toEqual([retention, '1h']);
});

test('an argument of a process is never a script', () => {
  const command = ['etcd', '--data-dir', '/srv/etcd -old'];
  expect(settingOf({ command, environment: [], isLiteral: true }, 'data-dir')).toBe(
    '/srv/etcd -old',
  );
});

test('the last value of a repeated flag counts', () => {
  const command = ['etcd', '--election-timeout=1000', '--election-timeout', '5000'];
  expect(settingOf({ command, environment: [] }, 'election-timeout')).toBe('5000');
});

test.each([
  [true, 3, { command: ['etcd', '--force-new-cluster', '--name=m1'] }],
  [true, 3, { environment: ['ETCD_FORCE_NEW_CLUSTER=1'] }],
  [true, 3, { file: { 'force-new-cluster': true } }],
  [false, 3, { file: { 'force-new-cluster': false } }],
  [false, 3, { file: { 'force-new-cluster': 'no' } }],
  [false, 3, {}],
  [false, 1, { command: ['etcd', '--force-new-cluster'] }],
])('restarts are refused (%s) among %i members with %j', (isRefused, size, settings) => {
  const lacks = lacksOfSettings({ command: ['etcd'], environment: [], ...settings }, size);
  expect(Object.keys(lacks)).toEqual(isRefused ? ['stop', 'start'] : []);
});

const startedWith = (...flags: string[]) =>
  flags.map((each) => ({
    info: { isLearner: false },
    invocation: { command: ['etcd', each], environment: [] },
  })) as unknown as Parameters<typeof specOf>[0];

test('the settings of every member count, not only those of the first', () => {
  const timeouts = startedWith('--name=m1', '--election-timeout=5000', '--heartbeat-interval=200');
  expect(specOf(timeouts)).toMatchObject({ electionMs: 5000, heartbeatMs: 200 });
  expect(timeoutsOf(timeouts.toReversed(), Math.min)).toMatchObject({
    electionMs: 1000,
    heartbeatMs: 100,
  });
  expect(specOf(startedWith('--pre-vote', '--pre-vote=false')).preVote).toBe(false);
  expect(specOf(startedWith('--pre-vote', '--name=m2')).preVote).toBeUndefined();
});

test.each([
  ['--election-timeout=$ELECTION', '5000'],
  ['--election-timeout "${ELECTION}"', '5000'],
  ['--election-timeout=${UNSET:-3000}', '3000'],
  ['$MORE', '2000'],
  ['--election-timeout=$UNSET', '$UNSET'],
])('a shell replaces variables in %s', (flags, value) => {
  const variables = ['ELECTION=5000', 'MORE=--name m1 --election-timeout 2000'];
  const command = ['sh', '-c', `exec etcd ${flags}`];
  expect(settingOf({ command, environment: variables }, 'election-timeout')).toBe(value);
});

test('keeps the mode of a retention, which tells hours from revisions', () => {
  const both = { 'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '8' };
  expect(settingsOf({ command: [], environment: [], file: both })).toEqual(both);
});

test.for([
  ['http://0.0.0.0:4001', '( sport = 4001 )'],
  [
    'http://127.0.0.1:2379,https://10.0.0.1:4001/,unix://etcd:1',
    '( src 127.0.0.1:2379 or src 10.0.0.1:4001 )',
  ],
  ['http://[::]:2379,http://0.0.0.0:2379,http://0.0.0.0:4001', '( sport = 2379 or sport = 4001 )'],
  ['http://localhost:4001,http://[::1]:4002', '( src 127.0.0.1:4001 or src [::1]:4002 )'],
  ['http://0.0.0.0:$PORT', '( sport = 2379 )'],
] as const)('the clients of an etcd that listens on %s are %s', ([urls, filter]) => {
  const clientListeners = clientListenersOf({
    command: ['etcd', '--listen-client-urls', urls],
    environment: [],
  });
  expect(clientConnections({ clientListeners } as unknown as FaultTarget)).toBe(filter);
});

test('a cut from clients spares another etcd with the same port on another address', () => {
  const urls = 'http://10.0.0.1:2379,http://[fd00::1]:2379,http://0.0.0.0:4001';
  const command = ['etcd', '--listen-client-urls', urls];
  expect(clientRules([], clientListenersOf({ command, environment: [] }))).toEqual([
    '-i lo -j RETURN',
    '-d 10.0.0.1/32 -p tcp --dport 2379 -j DROP',
    '-p tcp --dport 4001 -j DROP',
  ]);
});

test('a key without a value in a section of the file sets nothing', () => {
  const empty = { 'client-transport-security': { 'trusted-ca-file': null } };
  const invocation = { command: ['etcd'], environment: [], file: empty };
  expect(settingOf(invocation, 'trusted-ca-file')).toBeUndefined();
});

test('reads a configuration file with the time at which it was put in place, or without if there is no `stat`', () => {
  using folder = temporaryFolder();
  const path = written(folder.path, 'name: m1\n', 'my etcd.yml');
  utimesSync(path, 60, 60);
  const read = (before: string) =>
    parseFile(execFileSync('sh', ['-c', before + printFile(path)], { encoding: 'utf8' }));
  const fileChangedAtMs = 1000 * Math.floor(statSync(path).ctimeMs / 1000);
  expect(read('')).toEqual({ file: { name: 'm1' }, fileChangedAtMs });
  expect(read('stat() { return 127; }; ')).toEqual({ file: { name: 'm1' } });
});

test.runIf(process.platform === 'linux')(
  'dates a configuration file by a link that is newer',
  () => {
    using folder = temporaryFolder();
    written(folder.path, 'name: m1\n', 'real.yml');
    symlinkSync('real.yml', join(folder.path, 'link.yml'));
    // Dates cannot be set, so `stat` gives each link a later one.
    const stat = 'stat() { if [ "$1" = -c ]; then echo changed 200; else echo changed 90; fi; }; ';
    const dateOf = (path: string) =>
      parseFile(execFileSync('sh', ['-c', stat + printFile(path)], { encoding: 'utf8' }))
        .fileChangedAtMs;
    expect(dateOf(join(folder.path, 'link.yml'))).toBe(200_000);
  },
);

test('ignores keys in the wrong section of a file, as etcd does', () => {
  const misplaced = {
    'client-cert-auth': true,
    'client-transport-security': { 'election-timeout': 5000 },
  };
  const invocation = { command: ['etcd'], environment: [], file: misplaced };
  expect(settingOf(invocation, 'client-cert-auth')).toBeUndefined();
  expect(settingOf(invocation, 'election-timeout')).toBeUndefined();
  expect(namesIn(invocation)).toEqual(['client-transport-security']);
});

test('reads the settings of TLS in their sections of a file', () => {
  const sections = {
    'peer-transport-security': {
      'client-cert-file': 'a.pem',
      'client-key-file': '',
      'allowed-cn': ['a', 'b'],
    },
    'client-transport-security': null,
  };
  const invocation = { command: ['etcd'], environment: [], file: sections };
  expect(namesIn(invocation)).toContain('peer-client-cert-file');
  expect(namesIn(invocation)).not.toContain('peer-client-key-file');
  expect(settingOf(invocation, 'peer-cert-allowed-cn')).toBe('a,b');
});

test.for([
  ['--name m1 --advertise-client-urls http://b:2379,http://a:2379', 0],
  ['--name $NAME --advertise-client-urls http://$HOST:2379', 0],
  ['--advertise-client-urls http://localhost:2379', 0],
  ['--name m1 --advertise-client-urls http://staging:2379', 1],
  ['--name s1 --advertise-client-urls http://staging:2379', 2],
] as const)('a container with %s differs from the member in %d ways', ([flags, count]) => {
  const invocation = { command: ['sh', '-c', `etcd ${flags}`], environment: [] };
  expect(differencesFrom({ name: 'm1', clientUrls: ['http://a:2379'] }, invocation)).toHaveLength(
    count,
  );
  expect(differencesFrom({ name: '', clientUrls: [] }, invocation)).toEqual([]);
});

test.for(['http://a:1,http://b:2\n', ' http://a:1, http://b:2 '])(
  'ignores white space around the URLs in %j, as etcd does',
  (urls) => {
    const invocation = { command: ['etcd', `--listen-client-urls=${urls}`], environment: [] };
    expect(clientListenersOf(invocation)).toEqual([{ port: 1 }, { port: 2 }]);
  },
);
