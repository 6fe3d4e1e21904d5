import { beforeAll, describe, expect, test } from 'vitest';
import {
  askedFlags,
  etcdCommand,
  flagsInHelp,
  flagWarnings,
} from '../../../src/cluster/started/flags.ts';
import { supportedFlags } from '../../../src/cluster/started/supported-flags.ts';
import { type ClusterSpecInput, parseClusterSpec } from '../../../src/cluster/spec.ts';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import type { EtcdImage } from '../../../src/docker/engine.ts';
import { etcdOf } from '../../fixtures/docker/members.ts';

const engine = await connectEngine({ env: process.env });
const sources = {
  '3.3.25': 'deb:bullseye',
  '3.4.23': 'deb:bookworm',
  '3.5.16': 'deb:trixie',
  '3.7.5': 'go:3.7.5',
} as const;
type Version = keyof typeof sources;

let images: Record<Version, EtcdImage>;
beforeAll(async () => {
  const found = Object.entries(sources).map(
    async ([version, source]) => [version, await etcdOf(engine, source)] as const,
  );
  images = Object.fromEntries(await Promise.all(found)) as Record<Version, EtcdImage>;
});

const place = {
  name: 'm1',
  address: '10.0.0.1',
  token: 'run',
  initialCluster: ['m1=http://10.0.0.1:2380', 'm2=http://10.0.0.2:2380'],
  state: 'new',
} as const;

const commandOn = async (version: Version, input: ClusterSpecInput): Promise<string[]> => {
  const spec = parseClusterSpec(input);
  return etcdCommand(spec, place, await supportedFlags(engine, images[version], spec), version);
};

/** The flags that a version gets for `portableFlags`, without those that every command has. */
const flagsFor = async (version: Version, ...portableFlags: string[]): Promise<string[]> => {
  const always = await commandOn(version, {});
  return (await commandOn(version, { portableFlags })).filter((flag) => !always.includes(flag));
};

test('every member gets its addresses, peers and timeouts', async () => {
  expect(await commandOn('3.7.5', {})).toEqual([
    'etcd',
    '--name=m1',
    '--data-dir=/data/etcd',
    '--listen-peer-urls=http://0.0.0.0:2380',
    '--listen-client-urls=http://0.0.0.0:2379',
    '--initial-advertise-peer-urls=http://10.0.0.1:2380',
    '--advertise-client-urls=http://10.0.0.1:2379',
    '--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380',
    '--initial-cluster-token=run',
    '--initial-cluster-state=new',
    '--heartbeat-interval=100',
    '--election-timeout=1000',
    '--logger=zap',
  ]);
  expect(await commandOn('3.3.25', {})).not.toContain('--logger=zap');
  expect(await commandOn('3.7.5', { disks: { wal: 4e8 } })).toContain('--wal-dir=/wal/etcd');
});

test.for([
  ['/data/etcd.log', '/data/etcd.log,stderr'],
  ['/data/stderr.log', '/data/stderr.log,stderr'],
  ['stdout,/data/etcd.log', 'stdout,/data/etcd.log'],
  ['default', 'default'],
])('gets the log with --log-outputs=%s', ([given, passed]) => {
  const spec = parseClusterSpec({ extraFlags: [`--log-outputs=${given}`] });
  expect(askedFlags(spec)).toEqual([`--log-outputs=${passed}`]);
});

test('warns of a field that it leaves out', () => {
  const spec = parseClusterSpec({ catchUpEntries: 9 });
  expect(flagWarnings(spec, new Set(['experimental-snapshot-catchup-entries']), '3.5.35')).toEqual(
    [],
  );
  expect(flagWarnings(spec, new Set(), '3.4.23')).toEqual([
    'etcd 3.4.23 runs without `--snapshot-catchup-entries=9`, because it has no such flag.',
  ]);
});

test('sets a flag for each field of the spec, and none for omitted fields', () => {
  expect(askedFlags(parseClusterSpec({}))).toEqual([]);
  const spec = parseClusterSpec({
    snapshotCount: 1000,
    maxWals: 0,
    maxSnapshots: 3,
    quotaBytes: 16_777_216,
    autoCompaction: { mode: 'revision', retention: '1000' },
    backendBatchLimit: 500,
    backendBatchIntervalMs: 50,
    maxRequestBytes: 1_000_000,
    maxTxnOps: 64,
    maxConcurrentStreams: 100,
    grpcGateway: false,
    preVote: true,
  });
  expect(askedFlags(spec)).toEqual([
    '--snapshot-count=1000',
    '--max-wals=0',
    '--max-snapshots=3',
    '--quota-backend-bytes=16777216',
    '--auto-compaction-mode=revision',
    '--auto-compaction-retention=1000',
    '--backend-batch-limit=500',
    '--backend-batch-interval=50ms',
    '--max-request-bytes=1000000',
    '--max-txn-ops=64',
    '--max-concurrent-streams=100',
    '--enable-grpc-gateway=false',
    '--pre-vote=true',
  ]);
});

test('leaves out the lag that needs a snapshot where it cannot be set', async () => {
  const spec = { catchUpEntries: 200 };
  expect(await commandOn('3.7.5', spec)).toContain('--snapshot-catchup-entries=200');
  expect(await commandOn('3.5.16', spec)).toContain('--experimental-snapshot-catchup-entries=200');
  expect((await commandOn('3.4.23', spec)).join(' ')).not.toContain('catchup');
});

describe('uses the spelling of the version for a portable flag', () => {
  test.each<[Version, string, string]>([
    ['3.4.23', '--experimental-initial-corrupt-check', '--experimental-initial-corrupt-check'],
    ['3.5.16', '--initial-corrupt-check=true', '--experimental-initial-corrupt-check=true'],
    ['3.7.5', '--experimental-initial-corrupt-check', '--feature-gates=InitialCorruptCheck=true'],
    [
      '3.7.5',
      '--experimental-initial-corrupt-check=false',
      '--feature-gates=InitialCorruptCheck=false',
    ],
    ['3.7.5', '--experimental-enable-lease-checkpoint', '--feature-gates=LeaseCheckpoint=true'],
    ['3.7.5', '--experimental-corrupt-check-time=5s', '--corrupt-check-time=5s'],
    ['3.5.16', '--corrupt-check-time=5s', '--experimental-corrupt-check-time=5s'],
    ['3.4.23', '--unsafe-no-fsync', '--unsafe-no-fsync'], // not in its help
    ['3.5.16', '--enable-v2=true', '--enable-v2=true'],
    ['3.7.5', '-metrics=extensive', '-metrics=extensive'],
  ])('%s: %s → %s', async (version, flag, spelled) => {
    expect(await flagsFor(version, flag)).toEqual([spelled]);
  });

  test('passes common flags to every version', async () => {
    for (const version of ['3.4.23', '3.5.16', '3.7.5'] as const) {
      const command = await commandOn(version, { backendBatchLimit: 500, preVote: false });
      expect(command.slice(-2)).toEqual(['--backend-batch-limit=500', '--pre-vote=false']);
    }
  });
});

describe('extra flags', () => {
  test('reach etcd as typed', async () => {
    const extraFlags = [
      '--feature-gates=SetMemberLocalAddr=true',
      '--unsafe-no-fsync',
      '--feature-gates=CompactHashCheck=true',
    ];
    expect((await commandOn('3.7.5', { extraFlags })).slice(-3)).toEqual(extraFlags);
  });

  test.each<[Version, string, string]>([
    ['3.7.5', '--experimental-corrupt-check-time=5s', '--corrupt-check-time=5s'],
    ['3.7.5', '--experimental-initial-corrupt-check', '--feature-gates=InitialCorruptCheck=true'],
    ['3.5.16', '--corrupt-check-time=5s', '--experimental-corrupt-check-time=5s'],
  ])('are refused if %s spells %s as %s', async (version, flag, spelled) => {
    await expect(commandOn(version, { extraFlags: [flag] })).rejects.toMatchObject({
      code: 3,
      message: `etcd ${version} has no flag \`${flag.split('=')[0]}\`: write \`${spelled}\`, also in your own configuration. To test several versions with one flag, move it to \`portableFlags\`.`,
    });
  });
});

describe('rejects a flag that the version lacks', () => {
  test.each<[Version, ClusterSpecInput, string]>([
    ['3.7.5', { extraFlags: ['--enable-v2'] }, 'enable-v2'],
    ['3.7.5', { extraFlags: ['--proxy=on'] }, 'proxy'],
    ['3.7.5', { extraFlags: ['--user=me'] }, 'user'],
    ['3.7.5', { extraFlags: ['--peer-election-timeout=9000'] }, 'peer-election-timeout'],
    ['3.5.16', { extraFlags: ['--feature-gates=InitialCorruptCheck=true'] }, 'feature-gates'],
    ['3.4.23', { extraFlags: ['--socket-reuse-port'] }, 'socket-reuse-port'],
    ['3.3.25', { preVote: true }, 'pre-vote'],
    ['3.3.25', { backendBatchLimit: 500 }, 'backend-batch-limit'],
    ['3.3.25', { maxConcurrentStreams: 100 }, 'max-concurrent-streams'],
  ])('%s, %j', async (version, input, flag) => {
    await expect(commandOn(version, input)).rejects.toMatchObject({
      name: 'DrillError',
      message: refusal(version, flag),
      code: 3,
    });
  });
});

test('reads flags from the list in the help, not from its descriptions', () => {
  const help = `Usage:
  etcd --version
    Show the version of etcd.

Member:
  --name 'default'
    Human-readable name; see also --initial-cluster and etcdctl --user.
\t--max-wals '5'
  --enable-pprof
`;
  expect([...flagsInHelp(help)]).toEqual(['name', 'max-wals', 'enable-pprof']);
});

const refusal = (version: string, flag: string): string =>
  `etcd ${version} has no flag \`--${flag}\`: ` +
  'leave it out, or choose another version with `--etcd`.';
