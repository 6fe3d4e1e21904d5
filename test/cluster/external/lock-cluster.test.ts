import { expect, onTestFinished, test, vi } from 'vitest';
import { lockCluster } from '../../../src/cluster/external/lock-cluster.ts';
import type { Member } from '../../../src/cluster/member.ts';
import { openClient } from '../../../src/etcd/client.ts';
import {
  LeaseGrantResponseSchema,
  LeaseRevokeResponseSchema,
  LeaseTimeToLiveResponseSchema,
  TxnResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { UndoStack } from '../../../src/lib/undo-stack.ts';
import { recordDirectWrites } from '../../../src/run/record-direct-writes.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

/** Locks a cluster that answers the release of the lock, and attempts to take it, in this way. */
async function released(revoked: FakeAnswer, ...locked: readonly FakeAnswer[]) {
  const locking = [...locked];
  const lock = (): FakeAnswer =>
    (locking.length > 1 ? locking.shift() : locking[0]) ??
    answer(TxnResponseSchema, { succeeded: true });
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'LeaseGrant') return answer(LeaseGrantResponseSchema, { ID: 7n, TTL: 10n });
    if (method === 'LeaseTimeToLive') return answer(LeaseTimeToLiveResponseSchema, { TTL: -1n });
    return method === 'Txn' ? lock() : revoked;
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  const undo = new UndoStack();
  const warnings: string[] = [];
  const member = { client } as unknown as Member;
  await lockCluster([member, member], 'a-run', undo, (text) => warnings.push(text));
  const recorded: unknown[] = [];
  const record = (each: unknown) => void recorded.push(each);
  using _ = recordDirectWrites(
    { members: [member], onMembership: () => undefined },
    { nowMs: () => 0, sink: { operation: record, watch: record } },
    true,
  );
  return { failures: await undo.unwind(5000), warnings, recorded };
}

test('the lease of the lock is not in the history of the run', async () => {
  expect((await released(answer(LeaseRevokeResponseSchema, {}))).recorded).toEqual([]);
});

test('a lock that expired is a warning, because nothing is left to remove', async () => {
  const { failures, warnings } = await released({
    code: 5,
    details: 'etcdserver: requested lease not found',
  });
  expect(failures).toEqual([]);
  expect(warnings).toEqual([
    'The lock of the cluster expired before the end: another drill may have used it, too.',
  ]);
});

test('a lock that cannot be released is a warning, because it expires', async () => {
  const { failures, warnings } = await released({ code: 14, details: 'etcdserver: no leader' });
  expect(failures).toEqual([]);
  expect(warnings).toEqual([
    'The lock of the cluster could not be released. It expires about 10 s after the cluster has a leader.',
  ]);
});

test('names the permission that the user lacks', async () => {
  const denied = { code: 7, details: 'etcdserver: permission denied' };
  await expect(released(denied, denied)).rejects.toThrow(
    'permission denied. Let its user write the keys of drill: `etcdctl role grant-permission ROLE --prefix readwrite drill/`.',
  );
});

test('a lock whose confirmation was lost is no lock of another drill', async () => {
  const kvs = [{ key: Buffer.from('drill/!running'), value: Buffer.from('a-run') }];
  const held = answer(TxnResponseSchema, {
    responses: [{ response: { case: 'responseRange', value: { kvs } } }],
  });
  const lost = { code: 14, details: 'etcdserver: request timed out' };
  const { failures } = await released(answer(LeaseRevokeResponseSchema, {}), lost, held);
  expect(failures).toEqual([]);
});

test('the lock is renewed through a member that answers, while the first one hangs', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const renewedBy: string[] = [];
  const memberNamed = (name: string) => {
    const perform = async ({ kind }: { readonly kind: string }) => {
      if (kind !== 'lease-keepalive')
        return { status: 'ok', result: { kind, lease: '7', succeeded: true } };
      renewedBy.push(name);
      return await new Promise<never>(() => undefined);
    };
    return { client: { perform } } as unknown as Member;
  };
  await lockCluster(['m1', 'm2'].map(memberNamed), 'a-run', new UndoStack(), () => undefined);
  vi.advanceTimersByTime(3000);
  expect(renewedBy).toEqual(['m1', 'm2']);
});

test.for([
  [true, 'was taken again'],
  [false, 'another drill uses the cluster now (other-run)'],
] as const)(
  'a lock that has expired is taken again if it is free: %s',
  async ([isFree, warning]) => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    let granted = 0;
    const revoked: unknown[] = [];
    const perform = ({ kind, lease }: { readonly kind: string; readonly lease?: string }) => {
      if (kind === 'lease-grant') granted += 1;
      if (kind === 'lease-revoke') revoked.push(lease);
      const results = [{ kvs: [{ value: 'other-run' }] }];
      const succeeded = granted === 1 || isFree;
      const ttlSeconds = kind === 'lease-timetolive' ? -1 : 0;
      const result = { kind, lease: String(granted), ttlSeconds, succeeded, results };
      return Promise.resolve({ status: 'ok', result });
    };
    const member = { client: { perform } } as unknown as Member;
    const [undo, warned] = [new UndoStack(), Promise.withResolvers<string>()];
    await lockCluster([member, member], 'a-run', undo, warned.resolve);
    vi.advanceTimersByTime(3000);
    expect(await warned.promise).toContain(warning);
    await undo.unwind(5000);
    expect(revoked).toEqual([isFree ? '2' : '1']);
  },
);
