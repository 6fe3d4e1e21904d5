import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { readPrefixes } from '../../src/diagnosis/read-prefixes.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

/** The prefixes of a member that has these keys, each with a value of 100 bytes. */
async function prefixesOf(names: readonly string[]) {
  await using server = await startFakeEtcd((_, request) => {
    const { key, rangeEnd, limit, keysOnly } = fromBinary(RangeRequestSchema, request);
    const [from, end] = [key, rangeEnd].map((each) => Buffer.from(each).toString('latin1'));
    const found = names.filter((name) => name >= from! && (end === '\0' || name < end!)).toSorted();
    const kvs = found.slice(0, Number(limit)).map((name) => ({
      key: Buffer.from(name),
      value: new Uint8Array(keysOnly ? 0 : 100),
    }));
    return answer(RangeResponseSchema, { kvs, count: BigInt(found.length) });
  });
  const prefixes = (await readPrefixes({ member: 'm1', address: server.address })).value ?? [];
  return Object.fromEntries(prefixes.map(({ prefix, keys }) => [prefix, keys]));
}

const keys = (count: number, name: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => name(index));

test('names a prefix only if many keys share it', async () => {
  const sessions = keys(60, (index) => `/sessions/token${index}/user`);
  const events = keys(50, (index) => `/app/events/${index}`);
  const single = ['/users/ann@', '4111-1111', 'secret', 'token/user'];
  expect(await prefixesOf([...sessions, ...events, ...single])).toEqual({
    '/sessions/': 60,
    '/app/events/': 50,
    '': 4,
  });
});

test('names the prefixes by which Kubernetes is known, however small', async () => {
  expect(await prefixesOf(['/registry/pods/a', '/bootstrap/token', '/registry/own/a'])).toEqual({
    '/registry/pods/': 1,
    '/bootstrap/': 1,
    '': 1,
  });
});

test('counts a key once if one prefix begins with another', async () => {
  const names = [...keys(50, (index) => `app/${index}`), ...keys(60, (index) => `app${index}`)];
  expect(await prefixesOf(names)).toEqual({ 'app/': 50, app: 60 });
});

test('counts all keys if there are more prefixes than it reads', async () => {
  const names = keys(300, (index) => `/registry/r${index}/a`);
  expect(await prefixesOf(names)).toEqual({ '/registry/': 200, '': 100 });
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
  expect(await readPrefixes({ member: 'm1', address: refusing.address })).toHaveProperty('unseen');
});
