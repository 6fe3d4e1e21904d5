import { create, fromBinary, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { keysIn } from '../../../src/backup/recover/earlier-keys.ts';
import { readChanges } from '../../../src/backup/recover/read-changes.ts';
import { openClient } from '../../../src/etcd/client.ts';
import {
  Event_EventType,
  MemberListResponseSchema,
  RangeResponseSchema,
  StatusResponseSchema,
  WatchRequestSchema,
  WatchResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { drill, drillHere } from '../../fixtures/drill.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const newest = 9n;

const deletion = (key: string, modRevision: bigint) => ({
  type: Event_EventType.DELETE,
  kv: { key: Buffer.from(key), modRevision },
  prevKv: { key: Buffer.from(key), modRevision: 2n },
});

/** What a member reports if it announces progress before the events, as etcd did before 3.4.25 and 3.5.8. */
async function changesOf(version: string | undefined) {
  const header = { revision: newest };
  const response = (content: MessageInitShape<typeof WatchResponseSchema>) =>
    toBinary(WatchResponseSchema, create(WatchResponseSchema, Object.assign(content, { header })));
  const watched: string[] = [];
  await using etcd = await startFakeEtcd(
    (method) =>
      method === 'Status'
        ? version === undefined
          ? { code: 7, details: 'etcdserver: permission denied' }
          : answer(StatusResponseSchema, { header, version })
        : answer(RangeResponseSchema, { header }),
    (message) => {
      const { requestUnion } = fromBinary(WatchRequestSchema, message);
      if (requestUnion.case !== 'createRequest') return [response({})];
      const { key } = requestUnion.value;
      watched.push(Buffer.from(key).toString());
      const events = [deletion('/app/a', 5n), deletion('/app/b', 5n), deletion('/other', newest)];
      return [
        response({ created: true }),
        response({}),
        response({ events: events.filter((each) => Buffer.from(each.kv.key).compare(key) >= 0) }),
      ];
    },
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const { log } = await readChanges(client, '/app/');
  return { watched, deleted: log.newest('deleted') };
}

test('waits for the last revision where progress comes too early, and lists only the prefix', async () => {
  for (const version of ['3.3.25', '3.4.24', '3.5.7'])
    expect(await changesOf(version), version).toEqual({
      watched: ['\0'],
      deleted: [{ revision: 5, kind: 'deleted', keys: 2, first: '/app/a', last: '/app/b' }],
    });
});

test('watches only the prefix where progress tells the end', async () => {
  for (const version of ['3.4.25', '3.5.8', '3.6.0'])
    expect((await changesOf(version)).watched).toEqual(['/app/']);
});

// github.com/etcd-io/etcd/issues/21466
test('needs no permission for the status, which only releases with right progress refuse', async () => {
  expect((await changesOf(undefined)).watched).toEqual(['/app/']);
});

test('an answer with very many events needs little memory', async () => {
  const encode = (content: MessageInitShape<typeof WatchResponseSchema>) =>
    toBinary(WatchResponseSchema, create(WatchResponseSchema, content));
  const header = { revision: newest };
  const thousand = encode({ events: Array.from({ length: 1000 }, () => deletion('/a', newest)) });
  // Messages of protobuf merge when they are joined.
  const many = Buffer.concat([encode({ header }), ...Array.from({ length: 300 }, () => thousand)]);
  await using etcd = await startFakeEtcd(
    (method) =>
      method === 'Status'
        ? answer(StatusResponseSchema, { header, version: '3.5.7' })
        : answer(RangeResponseSchema, { header }),
    () => [many],
  );
  const env = { NODE_OPTIONS: '--max-old-space-size=80' };
  const { stdout } = await drill(['recover', '--prefix', '/', '--endpoints', etcd.address], {
    env,
  });
  expect(stdout).toContain('300,000 keys deleted');
});

test('the command that shows what can be written back writes nothing, even after `--yes`', async () => {
  const header = { revision: newest };
  const deleted = create(WatchResponseSchema, { header, events: [deletion('/a', newest)] });
  await using etcd = await startFakeEtcd(
    (method) =>
      method === 'Status'
        ? answer(StatusResponseSchema, { header, version: '3.5.7' })
        : answer(RangeResponseSchema, { header }),
    () => [toBinary(WatchResponseSchema, deleted)],
  );
  const { stdout } = await drillHere([
    'recover',
    '--prefix',
    '/',
    '--yes',
    '--endpoints',
    etcd.address,
  ]);
  expect(stdout).toContain(`--revision ${newest - 1n}`);
  expect(stdout).not.toContain('--yes');
});

// github.com/etcd-io/etcd/issues/9927
test('refuses a proxy before it watches, because old ones panic at a request for progress', async () => {
  let watches = 0;
  await using proxy = await startFakeEtcd(
    (method) =>
      method === 'MemberList'
        ? answer(MemberListResponseSchema, { members: [{ name: 'host' }] })
        : answer(StatusResponseSchema, { header: { revision: newest }, version: '3.5.36' }),
    () => [new Uint8Array(++watches)],
  );
  await using client = openClient({ member: 'm1', address: proxy.address });
  await expect(readChanges(client, '/app/')).rejects.toThrow(
    /is an `etcd grpc-proxy`, .* Name a member in `--endpoints` instead\.$/,
  );
  expect(watches).toBe(0);
});

test.for([
  [4n, { from: 5, isCompacted: false }, [9, 5]],
  [5n, { from: 6, isCompacted: true }, [9]],
] as const)(
  'lists changes since 5 only above a compaction at %s',
  async ([compacted, span, listed]) => {
    const header = { revision: newest };
    await using etcd = await startFakeEtcd(
      (method) =>
        method === 'Status'
          ? answer(StatusResponseSchema, { header, version: '3.4.23' })
          : answer(RangeResponseSchema, { header }),
      (message) => {
        const { requestUnion } = fromBinary(WatchRequestSchema, message);
        const start = requestUnion.case === 'createRequest' ? requestUnion.value.startRevision : 0n;
        const events = [4n, 5n, newest].filter((at) => at >= start).map((at) => deletion('/a', at));
        const content = start < compacted ? { compactRevision: compacted } : { events };
        return [toBinary(WatchResponseSchema, create(WatchResponseSchema, content))];
      },
    );
    await using client = openClient({ member: 'm1', address: etcd.address });
    const changes = await readChanges(client, '/', 5);
    expect(changes).toMatchObject(span);
    expect(changes.log.newest('deleted').map(({ revision }) => revision)).toEqual(listed);
  },
);

test('a compaction during the watch does not turn an expiry into a deletion', async () => {
  const header = { revision: newest };
  const response = (content: MessageInitShape<typeof WatchResponseSchema>) =>
    toBinary(WatchResponseSchema, create(WatchResponseSchema, Object.assign(content, { header })));
  const expiry = { ...deletion('/lease', 4n), prevKv: undefined };
  const watches = [
    { events: [expiry, deletion('/a', newest)] },
    { compactRevision: 6n },
    { events: [deletion('/a', newest)] },
  ];
  await using etcd = await startFakeEtcd(
    (method) =>
      method === 'Status'
        ? answer(StatusResponseSchema, { header, version: '3.5.7' })
        : answer(RangeResponseSchema, { header }),
    () => [response({ created: true }), response(watches.shift() ?? {})],
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const { log, isCompacted } = await readChanges(client, '/');
  expect([isCompacted, log.newest('deleted').map(({ first }) => first)]).toEqual([true, ['/a']]);
});

test.for([
  [0n, true],
  [1n, false],
] as const)('`--from` and a member with the id %s warns of a proxy: %s', async ([ID, warns]) => {
  using folder = temporaryFolder();
  await using etcd = await startFakeEtcd((method) =>
    method === 'MemberList'
      ? answer(MemberListResponseSchema, { members: [{ ID, name: 'host' }] })
      : answer(RangeResponseSchema, { header: { revision: newest } }),
  );
  const from = written(folder.path, goldenSnapshot());
  const words = ['recover', '--prefix', '/', '--from', from, '--endpoints', etcd.address];
  const { exitCode, stderr } = await drillHere(words);
  expect([exitCode, stderr.includes('If it has a namespace')]).toEqual([0, warns]);
});

test.for([
  ['an older key that the backup lacks', 3, 'renamed', 2n],
  ['an older key of the backup', 0, undefined, 2n],
  ['a newer key', 0, 'added', 1_000_000n],
] as const)('`--from` through a proxy that shows %s exits with %i', async (row) => {
  const [, code, name, createRevision] = row;
  using folder = temporaryFolder();
  const from = written(folder.path, goldenSnapshot());
  const stored: Buffer[] = [];
  for await (const { key } of keysIn({ path: from }, Buffer.alloc(0)))
    stored.push(Buffer.from(key));
  const kvs = [{ key: name ? Buffer.from(name) : stored[0]!, createRevision }];
  await using etcd = await startFakeEtcd((method) =>
    method === 'MemberList'
      ? answer(MemberListResponseSchema, { members: [{ ID: 0n, name: 'host' }] })
      : answer(RangeResponseSchema, { header: { revision: 1_000_000n }, kvs, count: 1n }),
  );
  const words = ['recover', '--prefix', '', '--from', from, '--endpoints', etcd.address];
  const { exitCode, stderr } = await drillHere(words);
  expect([exitCode, stderr.includes('seems to have a namespace')]).toEqual([code, code === 3]);
});

test('asks for no fragments, however large an answer is', async () => {
  const header = { revision: newest };
  const prevKv = { key: Buffer.from('/a'), value: Buffer.alloc(1 << 20) };
  const events = Array.from({ length: 70 }, () => ({ ...deletion('/a', newest), prevKv }));
  const fragments: boolean[] = [];
  await using etcd = await startFakeEtcd(
    (method) =>
      method === 'Status'
        ? answer(StatusResponseSchema, { header, version: '3.5.7' })
        : answer(RangeResponseSchema, { header }),
    (message) => {
      const { requestUnion } = fromBinary(WatchRequestSchema, message);
      if (requestUnion.case === 'createRequest') fragments.push(requestUnion.value.fragment);
      return [toBinary(WatchResponseSchema, create(WatchResponseSchema, { header, events }))];
    },
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const { log } = await readChanges(client, '/');
  expect([fragments, log.newest('deleted')[0]?.keys]).toEqual([[false], 70]);
});
