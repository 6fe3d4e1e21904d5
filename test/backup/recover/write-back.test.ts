import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import type { LostKey } from '../../../src/backup/recover/lost-keys.ts';
import { writeBack } from '../../../src/backup/recover/write-back.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { TxnRequestSchema, TxnResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

const accepted = answer(TxnResponseSchema, { succeeded: true });

async function* keys(names: readonly string[], valueBytes: number): AsyncGenerator<LostKey, void> {
  await Promise.resolve();
  for (const name of names) {
    const [key, value] = [Buffer.from(name), Buffer.alloc(valueBytes)];
    const revisions = { createRevision: 1, modRevision: 1, version: 1, lease: 0n };
    yield { stored: { key, value, ...revisions }, fate: 'deleted' };
  }
}

async function write(
  names: readonly string[],
  answerTo: (key: string) => FakeAnswer,
  valueBytes = 1,
) {
  await using etcd = await startFakeEtcd((_method, body) => {
    const [compare] = fromBinary(TxnRequestSchema, body).compare;
    return answerTo(Buffer.from(compare?.key ?? []).toString());
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  return await writeBack(client, keys(names, valueBytes), 7);
}

test('writes many large values over one connection', async () => {
  const names = Array.from({ length: 40 }, (_, index) => `k${index}`);
  expect(await write(names, () => accepted, 1_400_000)).toEqual({
    written: 40,
    skipped: 0,
    examples: [],
  });
});

test.for([
  { code: 3, details: 'etcdserver: request is too large' },
  { code: 8, details: 'trying to send message larger than max (2500040 vs. 2097152)' },
  { code: 8, details: 'grpc: received message larger than max (2500040 vs. 2097152)' },
])('a key that gets $details does not keep the others from being written', async (tooLarge) => {
  const changed = answer(TxnResponseSchema, { succeeded: false });
  const answers: Record<string, FakeAnswer> = { large: tooLarge, new: changed };
  const result = await write(['large', 'a', 'new', 'b'], (key) => answers[key] ?? accepted);
  expect(result).toMatchObject({
    written: 2,
    skipped: 2,
    examples: [{ reason: tooLarge.details }, { reason: 'it has changed meanwhile' }],
  });
});

test('ends at an error that concerns every key, and says how many were written', async () => {
  const names = Array.from({ length: 200 }, (_, index) => `k${index}`);
  const full = { code: 8, details: 'etcdserver: mvcc: database space exceeded' };
  let left = 100;
  const result = await write(names, () => (left-- > 0 ? accepted : full));
  expect(result).toMatchObject({ written: 100, skipped: 0, failure: { details: full.details } });
});
