import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { readPrefixes } from '../../../src/etcd/diagnosis/read-prefixes.ts';
import { mostBelow } from '../../../src/etcd/diagnosis/rules/space.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

/** Serves one key below each prefix, with a value of this size. */
const startWith = (sizes: ReadonlyMap<string, number>) =>
  startFakeEtcd((_, request) => {
    const { key, rangeEnd, limit, keysOnly } = fromBinary(RangeRequestSchema, request);
    const [from, end] = [key, rangeEnd].map((each) => Buffer.from(each).toString('latin1'));
    const found = [...sizes]
      .map(([prefix, size]) => ({ name: `${prefix}key`, size }))
      .filter(({ name }) => name >= from! && (end === '\0' || name < end!))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const kvs = found.slice(0, Number(limit)).map(({ name, size }) => ({
      key: Buffer.from(name),
      value: new Uint8Array(keysOnly ? 0 : size),
    }));
    return answer(RangeResponseSchema, { kvs, count: BigInt(found.length) });
  });

test('does not call a prefix the largest if it has not told all of them apart', async () => {
  const resources = Array.from({ length: 300 }, (_, index) => `/registry/r${index + 100}/`);
  const sizes = new Map(resources.map((prefix) => [prefix, 10]));
  sizes.set('/registry/events/', 50_000).set('/registry/secrets/', 100_000);
  const read = async () => {
    await using server = await startWith(sizes);
    return await readPrefixes({ member: 'm1', address: server.address });
  };
  const members = [
    {
      name: 'm1',
      version: '',
      isLearner: false,
      wasLearner: false,
      dbSizeBytes: 170_000,
      snapshotIndex: 0,
    },
  ];
  const prefixes = (await read()) ?? [];
  expect(prefixes.reduce((sum, { keys }) => sum + keys, 0)).toBe(sizes.size);
  expect(mostBelow({ members, prefixes })).toBe('');
  for (const prefix of resources.slice(9)) sizes.delete(prefix);
  expect(mostBelow({ members, prefixes: (await read()) ?? [] })).toBe(
    ' (most of it is below /registry/secrets/)',
  );
  const sampled = [{ prefix: 'config/', keys: 250, bytes: 100_000 }];
  expect(mostBelow({ members, prefixes: sampled })).toBe(
    ' (most of it is below config/ if all 250 keys there are as large as the first 10)',
  );
});

test('counts a key once if one prefix begins with another', async () => {
  await using server = await startWith(
    new Map([
      ['app/', 1000],
      ['app1', 10],
    ]),
  );
  expect(await readPrefixes({ member: 'm1', address: server.address })).toEqual([
    { prefix: 'app/', keys: 1, bytes: 1007 },
    { prefix: 'app', keys: 1, bytes: 17 },
  ]);
});

test('no prefix is a whole key', async () => {
  const names = ['/registry/a', '/registry/pods/', '/users/ann@', '/users/bob@', '4111-', 'secret'];
  await using server = await startWith(new Map(names.map((name) => [name, 0])));
  const prefixes = await readPrefixes({ member: 'm1', address: server.address });
  expect(prefixes?.map(({ prefix }) => prefix).toSorted()).toEqual([
    '/reg',
    '/registry/pods/',
    '/users/',
    '4111',
    'secr',
  ]);
});

test('a member that ends during the read is an error, but a refusal is none', async () => {
  await using dying = createServer().on('stream', (stream) => {
    stream.on('error', () => undefined); // its connection is destroyed
    stream.session?.destroy();
  });
  await once(dying.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(dying.address() as AddressInfo).port}`;
  await expect(readPrefixes({ member: 'm1', address })).rejects.toThrow(
    /^m1 closed the connection/,
  );
  await using refusing = await startFakeEtcd(() => ({ code: 7, details: 'permission denied' }));
  expect(await readPrefixes({ member: 'm1', address: refusing.address })).toBeUndefined();
});
