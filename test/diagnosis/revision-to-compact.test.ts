import { create, toBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { revisionToCompact } from '../../src/diagnosis/revision-to-compact.ts';
import { Event_EventType, WatchResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { startFakeEtcd } from '../fixtures/fake-etcd.ts';

const change = (type: Event_EventType, revision: number) => (name: string) => ({
  type,
  kv: { key: Buffer.from(name, 'latin1'), modRevision: BigInt(revision) },
});
const put = (revision: number, ...names: string[]) =>
  names.map(change(Event_EventType.PUT, revision));
const rewrite = (revision: number, ...names: string[]) => [
  ...names.map(change(Event_EventType.DELETE, revision)),
  ...put(revision, ...names),
];

async function lossesIn(events: ReturnType<typeof put>) {
  await using etcd = await startFakeEtcd(
    () => ({ code: 12, details: 'not implemented' }),
    () => [toBinary(WatchResponseSchema, create(WatchResponseSchema, { events }))],
  );
  const target = { member: 'm1', address: etcd.address };
  return await revisionToCompact(target, { newest: 8, compacted: 6 });
}

// github.com/etcd-io/etcd/issues/22376
test.each([
  ['usually to the newest', [...put(7, 'a'), ...put(8, 'a', 'b')], 8],
  ['never to one that wrote deleted keys again', [...put(7, 'x'), ...rewrite(8, 'a', 'b')], 7],
  ['to one that wrote a key and then deleted it', rewrite(8, 'a').toReversed(), 8],
  ['unless they were written again later', [...rewrite(7, 'a'), ...rewrite(8, 'a')], 7],
  ['to none if all lose keys', [...rewrite(7, 'a'), ...rewrite(8, 'b')], 'none'],
  ['to the newest if binary keys only look equal', put(8, '\xC8', '\xC9'), 8],
  ['to one that moved a binary key', [...rewrite(8, '\xC8').slice(0, 1), ...put(8, '\xC9')], 8],
  ['never to one that rewrote a binary key', [...put(7, 'x'), ...rewrite(8, '\xC8')], 7],
])('compacts %s', async (_, events, revision) => {
  expect((await lossesIn(events))?.compactTo).toBe(revision);
});

test.each([
  ['another key was written since', put(8, '\xC9'), 7],
  ['the same key was written since', put(8, '\xC8'), undefined],
])('an older rewrite if %s', async (_, later, rewrittenAt) => {
  expect(await lossesIn([...rewrite(7, '\xC8'), ...later])).toEqual({ compactTo: 8, rewrittenAt });
});

test('learns from the watch what was compacted', async () => {
  const refusal = create(WatchResponseSchema, { canceled: true, compactRevision: 8n });
  await using etcd = await startFakeEtcd(
    () => ({ code: 12, details: 'not implemented' }),
    () => [toBinary(WatchResponseSchema, refusal)],
  );
  const target = { member: 'm1', address: etcd.address };
  expect(await revisionToCompact(target, { newest: 8, compacted: 0 })).toEqual({
    compactTo: 8,
    compactedUpTo: 8,
  });
});
