import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { eachKey, storedPages } from '../../../src/backup/snapshot/stored-keys.ts';
import { compareData } from '../../../src/backup/take/compare-data.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { findMembers } from '../../../src/etcd/find-members.ts';
import type { StoredKeyValue } from '../../../src/etcd/key-value.ts';
import {
  MemberListResponseSchema,
  RangeRequestSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** How a member differs from the backup. `compacts` after its first page; `lost` counts a key that ends it if it is read. */
type State = 'same' | 'changed' | 'lacks' | 'compacts' | 'lost';

/** Compares a backup of the leader m1 with the others. `read` lists those that served keys. */
async function compared(states: readonly State[], read = new Set<string>(), own: State = 'same') {
  await using stack = new AsyncDisposableStack();
  const backup = await openSnapshot(written(stack.use(temporaryFolder()).path, goldenSnapshot()));
  const stored: StoredKeyValue[] = [];
  await eachKey(storedPages(backup), (kv) => void stored.push(kv));
  stored.sort((a, b) => a.key.compare(b.key));
  const all = [own, ...states];
  const members = all.map((_, index) => ({ ID: BigInt(index + 1), name: `m${index + 1}` }));
  const targets = [];
  for (const [index, state] of all.entries()) {
    const member = `m${index + 1}`;
    const header = { clusterId: 7n, memberId: BigInt(index + 1), revision: 10n };
    const kvs = stored.slice(state === 'lacks' ? 1 : 0).map((kv, at) => ({
      ...kv,
      value: state === 'changed' && at === 150 ? Buffer.from('wrong') : kv.value,
      createRevision: BigInt(kv.createRevision),
      modRevision: BigInt(kv.modRevision),
      version: BigInt(kv.version),
    }));
    const range = (request: Uint8Array): FakeAnswer => {
      const { key, limit } = fromBinary(RangeRequestSchema, request);
      const count = BigInt(kvs.length + Number(state === 'lost'));
      if (limit === 0n) return answer(RangeResponseSchema, { header, count });
      if (state === 'compacts' && read.has(member))
        return { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' };
      read.add(member);
      const rest = kvs.filter((kv) => kv.key.compare(key) >= 0);
      const page = { kvs: rest.slice(0, Number(limit)), more: rest.length > limit };
      return answer(RangeResponseSchema, { header, ...page });
    };
    const answerTo = (method: string, request: Uint8Array): FakeAnswer => {
      if (method === 'Range') return range(request);
      if (method === 'MemberList') return answer(MemberListResponseSchema, { header, members });
      if (method !== 'Status') return { code: 12, details: `${method} is not expected` };
      return answer(StatusResponseSchema, { header, version: '3.7.3', leader: 1n, dbSize: 2n });
    };
    targets.push({ member, address: stack.use(await startFakeEtcd(answerTo)).address });
  }
  const source = stack.use(openClient(targets[0] ?? expect.fail()));
  return await compareData(source, backup, await findMembers(targets), { mostHashedBytes: 1 });
}

test('a large backup is compared with the pages of one other member', async () => {
  const read = new Set<string>();
  expect(await compared(['same', 'same'], read)).toMatchObject({ same: ['m2'], different: [] });
  expect([...read]).toEqual(['m2']);
});

test.for(['changed', 'lacks'] as const)('a third member decides if one %s a key', async (state) => {
  expect(await compared([state, 'same'])).toMatchObject({ same: ['m3'], different: ['m2'] });
  await expect(compared([state, state])).rejects.toMatchObject({
    code: 1,
    message: expect.stringMatching(/^The data of m1 differs from that of m2 and m3 .* replace m1/),
  });
});

test('no member is blamed if all three differ', async () => {
  await expect(compared(['changed', 'lacks'])).rejects.toThrow('Nothing tells which is right');
});

test('says how much was compared before a compaction', async () => {
  expect(await compared(['compacts'])).toMatchObject({
    same: [],
    notCompared: ['m2 (a compaction came between; 100 of 191 keys were compared)'],
  });
});

test('does not read from a member that counts a lost key', async () => {
  const read = new Set<string>();
  expect(await compared(['lost', 'same'], read)).toMatchObject({ same: ['m3'], lostKeys: 1 });
  expect([...read]).toEqual(['m3']);
});

test('a member is outvoted if a majority counts a key that it lacks', async () => {
  const read = new Set<string>();
  await expect(compared(['lost', 'lost'], read)).rejects.toMatchObject({
    code: 1,
    message: expect.stringMatching(/^The data of m1 differs from that of m2 and m3 .* replace m1/),
  });
  expect([...read]).toEqual([]);
});

test('no member is outvoted if all count a lost key, or only half of them', async () => {
  const kept = { different: [], lostKeys: 1 };
  expect(await compared(['lost', 'lost'], new Set(), 'lost')).toMatchObject(kept);
  expect(await compared(['lost'])).toMatchObject(kept);
});
