import { fromBinary } from '@bufbuild/protobuf';
import { expect, test, vi } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { openClient } from '../../src/etcd/client.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { startProbe } from '../../src/run/create-stage.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

test('a serializable read reaches an isolated member that allows only two streams', async () => {
  const reconnected = Promise.withResolvers<FakeAnswer>();
  await using etcd = await startFakeEtcd(
    (method, request) =>
      method === 'Range' && fromBinary(RangeRequestSchema, request).serializable
        ? answer(RangeResponseSchema, { header: { revision: 1n } })
        : reconnected.promise,
    undefined,
    undefined,
    { maxConcurrentStreams: 2 },
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const answers: object[] = [];
  const twice = Promise.withResolvers<void>();
  await using _ = startProbe(
    [{ name: 'm1', client } as Member],
    () => 0,
    (operation) => {
      if (answers.push(operation) === 2) twice.resolve();
    },
  );
  await twice.promise;
  reconnected.resolve({ code: 14, details: 'etcdserver: leader changed' });
  // The first opens the connection, and the second finds it full.
  const answered = { request: { serializable: true }, outcome: { status: 'ok' } };
  expect(answers.slice(0, 2)).toMatchObject([answered, answered]);
});

test('keeps a connection that has streams left', async () => {
  await using etcd = await startFakeEtcd(() =>
    answer(RangeResponseSchema, { header: { revision: 1n } }),
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const retire = vi.spyOn(client.connection, 'retire');
  const twice = Promise.withResolvers<void>();
  let reads = 0;
  await using _ = startProbe(
    [{ name: 'm1', client } as Member],
    () => 0,
    ({ request }) => {
      if ('serializable' in request && (reads += 1) === 2) twice.resolve();
    },
  );
  await twice.promise;
  expect(retire).not.toHaveBeenCalled();
});
