import { posix } from 'node:path';
import { expect, test } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { tlsFlags } from '../../src/cluster/tls-flags.ts';
import { objectsRange } from '../../src/load/kubernetes/api.ts';
import type { Scene } from '../../src/training/exercise.ts';
import { exerciseOf } from '../../src/training/exercises.ts';
import { missingWrites } from '../../src/training/missing-writes.ts';
import { certificateByIntermediate } from '../fixtures/intermediate-authority.ts';

const nothing = (): string => '';

const root = await createAuthority('root');

/** With an intermediate authority that ends after these days. */
async function chainFor(days: number): Promise<string> {
  const endsAt = new Date(Date.now() + days * 86_400_000);
  const { cert, intermediate } = await certificateByIntermediate(root, endsAt);
  return Buffer.concat([cert, intermediate]).toString();
}

const [lasting, expired] = [await chainFor(365), await chainFor(-1)];

/** Answers `cat` with the root, or with the chain of a member. */
const showing = (chain: string) => (command: string) =>
  command.includes('/ca.pem') ? root.ca.toString() : command.includes('/new.pem') ? lasting : chain;

/** Every member has these flags, and `answerTo` answers all other commands. */
function sceneWith(
  flags: readonly string[],
  answerTo: (command: string) => string = nothing,
  etcdctlError = '',
  links = 2,
  resolved = (path: string) => path,
) {
  const members = ['m1', 'm2', 'm3'].map((name) => ({
    name,
    renewCertificates: nothing,
    kill: nothing,
    start: nothing,
  }));
  const must = async (command: string) => {
    if (command.startsWith('curl'))
      return 'etcd_network_active_peers{Local="a",Remote="b"} 1\n'.repeat(links);
    if (command.startsWith('realpath')) return resolved(/\/members[^']*/.exec(command)?.[0] ?? '');
    return command.endsWith('/flags') ? flags.join('\n') : answerTo(command);
  };
  const run = async (command: string) => {
    const stderr = command.startsWith('etcdctl') ? etcdctlError : '';
    const stdout = command.startsWith('cat ') ? answerTo(command) : '';
    return { code: stderr === '' ? 0 : 1, stdout, stderr };
  };
  const cluster = {
    members,
    authority: { signingKey: nothing, expireAt: nothing, acceptAnyName: nothing },
  };
  return { cluster, shell: { must, run }, meanwhile: nothing } as unknown as Scene;
}

test.for<[string[], boolean]>([
  [['--wal-dir=/wal/etcd'], true],
  [['--data-dir=/wal/etcd'], true],
  [[], false],
  [['--wal-dir=/data/wal'], false],
  [['--wal-dir=/wal/etcd', '--election-timeout=10000'], false],
  [['--wal-dir=/wal/etcd', '--election-timeout=4000'], false],
  [['--wal-dir=/wal/etcd', '--election-timeout=2500'], true],
])('with %j, the cause of leader-changes remains: %j', async ([flags, remains]) => {
  const scene = sceneWith(['--data-dir=/data/etcd', '--election-timeout=1000', ...flags]);
  const { causeRemains } = await exerciseOf('leader-changes').break(scene);
  expect(await causeRemains?.()).toBe(remains);
});

test.for<[string, boolean]>([
  ['../data/wal', false],
  ['/data/wal', false],
  ['/wal/other', true],
])('with a link to %j, the cause of leader-changes remains: %j', async ([target, remains]) => {
  const resolved = (path: string) =>
    path.endsWith('/wal/etcd') ? posix.resolve(path, '..', target) : path;
  const scene = sceneWith(['--wal-dir=/wal/etcd'], nothing, '', 2, resolved);
  const { causeRemains } = await exerciseOf('leader-changes').break(scene);
  expect(await causeRemains?.()).toBe(remains);
});

test.for<[string[], boolean]>([
  [['--cert-file=/access/new.pem'], true],
  [['--cert-file=/access/new.pem', '--peer-cert-file=/access/new.pem'], false],
])('with %j, the cause of failed-handshakes remains: %j', async ([flags, remains]) => {
  const scene = sceneWith([...tlsFlags, ...flags], showing(expired));
  const { causeRemains } = await exerciseOf('failed-handshakes').break(scene);
  expect(await causeRemains?.()).toBe(remains);
});

test.for<[number, boolean]>([
  [1, true],
  [30, false], // the default of openssl
])('with certificates for %j days, the cause remains: %j', async ([days, remains]) => {
  const validity = { notBefore: new Date(0), notAfter: new Date(Date.now() + days * 86_400_000) };
  const { cert } = await root.issue({ commonName: 'm1', validity });
  const scene = sceneWith(tlsFlags, showing(cert.toString()));
  const { causeRemains } = await exerciseOf('failed-handshakes').break(scene);
  expect(await causeRemains?.()).toBe(remains);
});

test.for<[number, boolean]>([
  [365, false],
  [7, true],
])('with an intermediate authority for %j days, the cause remains: %j', async ([days, remains]) => {
  const scene = sceneWith(tlsFlags, showing(await chainFor(days)));
  const { causeRemains } = await exerciseOf('failed-handshakes').break(scene);
  expect(await causeRemains?.()).toBe(remains);
});

test.for<[string, boolean | 'unknown']>([
  [
    'transport: authentication handshake failed: x509: certificate relies on legacy Common Name',
    true,
  ],
  ['connect: connection refused', 'unknown'],
])('if a new client gets %j, the cause remains: %j', async ([error, remains]) => {
  const scene = sceneWith(tlsFlags, showing(lasting), error);
  const { causeRemains } = await exerciseOf('failed-handshakes').break(scene);
  expect(await causeRemains?.().catch(() => 'unknown')).toBe(remains);
});

test('the cause of failed-handshakes remains while a member cannot connect to another', async () => {
  const scene = sceneWith(tlsFlags, showing(lasting), '', 1);
  const { causeRemains } = await exerciseOf('failed-handshakes').break(scene);
  expect(await causeRemains?.()).toBe(true);
});

test('deleted-objects keeps the objects of its backup, and does not judge a silent API server', async () => {
  const key = `${objectsRange.key}tea`;
  const result = { kind: 'range', revision: 9, count: 1, kvs: [{ key, value: '{"uid":"a1"}' }] };
  const client = { perform: async () => ({ status: 'ok', result }) };
  const scene = sceneWith([]);
  let t = 0;
  const {
    written = new Map(),
    lossAllowedSinceMs = 0,
    causeRemains,
  } = await exerciseOf('deleted-objects').break({
    ...scene,
    cluster: {
      members: scene.cluster.members.map((each) => ({ ...each, client })),
      leader: () => ({ client }),
      elects: nothing,
    },
    apiServers: [{ api: { send: nothing } }],
    nowMs: () => ++t,
  } as unknown as Scene);
  const empty = [{ name: 'm1', values: new Map() }];
  expect(missingWrites(written, empty, [lossAllowedSinceMs, ++t])?.lost).toEqual([key]);
  await expect(causeRemains?.()).rejects.toThrow('does not answer');
});

test.for<[string[], boolean]>([
  [['--quota-backend-bytes=20971520'], true],
  [['--quota-backend-bytes=8589934592'], false],
  [['--quota-backend-bytes=-1'], false],
  [[], false],
])('with %j on etcd 3.5, the cause of writes-refused remains: %j', async ([flags, remains]) => {
  expect(await remainsFull(flags, { compactedTo: 300 })).toBe(remains);
});

test.for<[string[], boolean]>([
  [[], true],
  [['--auto-compaction-retention=0'], true],
  [['--auto-compaction-retention=1h'], false],
  [['--auto-compaction-mode=revision', '--auto-compaction-retention=1h'], true],
  [['--auto-compaction-mode=revision', '--auto-compaction-retention=100'], false],
  [['--auto-compaction-retention=1h', '--quota-backend-bytes=20971520'], true],
  [['--auto-compaction-retention=24h', '--quota-backend-bytes=28000000'], true],
  [['--auto-compaction-retention=10m', '--quota-backend-bytes=28000000'], false],
])(
  'with %j and old revisions, the cause of writes-refused remains: %j',
  async ([flags, remains]) => {
    expect(await remainsFull(flags, { compactedTo: 0 })).toBe(remains);
  },
);

test.for([
  [200, false],
  [20, true],
] as const)(
  'compacted to revision %d of 300, the cause of writes-refused remains: %j',
  async ([compactedTo, remains]) => {
    expect(await remainsFull([], { compactedTo })).toBe(remains);
  },
);

test.for([
  [25_000_000, false],
  [21_000_000, true],
] as const)(
  'with a quota of %d for a file of 20 MiB that is mostly free, the cause remains: %j',
  async ([quota, remains]) => {
    const flags = [`--quota-backend-bytes=${quota}`];
    expect(await remainsFull(flags, { compactedTo: 300, inUse: 1 << 20 })).toBe(remains);
  },
);

test('keys that were loaded into a new cluster have left the cause of writes-refused behind', async () => {
  expect(await remainsFull([], { version: 1, inUse: 1 << 20 })).toBe(false);
});

async function remainsFull(flags: string[], { compactedTo = 0, inUse = 20 << 20, version = 8 }) {
  let revision = 0;
  const perform = async ({ kind, revision: read = 300 }: { kind: string; revision?: number }) =>
    (kind === 'put' ? ++revision <= 300 : read >= compactedTo)
      ? { status: 'ok', result: { kind, revision, kvs: [{ version }] } }
      : { status: 'failed', error: { message: kind === 'put' ? 'space exceeded' : 'compacted' } };
  const status = async () => ({ dbSizeBytes: 20 << 20, dbSizeInUseBytes: inUse });
  const members = [{ name: 'm1', admin: { status } }];
  const { causeRemains } = await exerciseOf('writes-refused').break({
    ...sceneWith(flags),
    cluster: { members, leader: () => ({ client: { perform } }) },
    nowMs: () => 0,
  } as unknown as Scene);
  return causeRemains?.();
}

test('the cause of failed-handshakes remains if members trust another authority', async () => {
  const other = await createAuthority('root');
  const scene = sceneWith(tlsFlags, (command) =>
    command.includes('/ca.pem') ? other.ca.toString() : showing(lasting)(command),
  );
  const { causeRemains } = await exerciseOf('failed-handshakes').break(scene);
  expect(await causeRemains?.()).toBe(true);
});
