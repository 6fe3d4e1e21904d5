import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { acknowledged } from '../../../src/backup/take/acknowledged.ts';
import { MemberLags, takeBackup } from '../../../src/backup/take/take-backup.ts';
import { takeFromAny } from '../../../src/backup/take/take-from-any.ts';
import { openClient } from '../../../src/etcd/client.ts';
import {
  MemberListResponseSchema,
  RangeResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { backUp } from '../../../src/steps/back-up.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder } from '../../fixtures/snapshots.ts';

const current = { leader: 1n, raftTerm: 3n, raftAppliedIndex: 20n, isLearner: false };
const now = (): Date => new Date();

/** All members are at the same revision. This one refuses its first `refusals` linearizable reads. */
async function member(open: AsyncDisposableStack, id: bigint, status = {}, refusals = 0) {
  const header = { clusterId: 0xaan, memberId: id, revision: 10n };
  const etcd = await startFakeEtcd((method) => {
    if (method === 'Status')
      return answer(StatusResponseSchema, { header, version: '3.5.35', ...current, ...status });
    if (method === 'MemberList')
      return answer(MemberListResponseSchema, { header, members: [{ ID: 1n, name: 'm1' }] });
    if (method === 'Snapshot')
      return answer(SnapshotResponseSchema, { blob: goldenSnapshot('3.5.35') });
    return refusals-- > 0
      ? { code: 14, details: 'etcdserver: no leader' }
      : answer(RangeResponseSchema, { header, count: 191n });
  });
  return open.use(openClient({ member: `m${id}`, address: open.use(etcd).address }));
}

test('skips a member without a leader, although it has the revision of the cluster', async () => {
  using folder = temporaryFolder();
  await using open = new AsyncDisposableStack();
  const clients = [await member(open, 3n, { leader: 0n }, Infinity), await member(open, 1n)];
  const refused: string[] = [];
  const { manifest } = await takeFromAny(clients, { folder: folder.path, now }, (reason) =>
    refused.push(reason),
  );
  expect(manifest.member.id).toBe('1');
  expect(refused).toEqual([expect.stringContaining('m3 lags or is isolated: it cannot confirm')]);
});

test.concurrent.for<[string, object, number, boolean]>([
  ['a voter that answers after an election', {}, 2, true],
  ['a voter that still names a leader', {}, Infinity, false],
  ['a learner that has applied everything', { isLearner: true }, Infinity, true],
  ['a learner that has not', { isLearner: true, raftAppliedIndex: 19n }, Infinity, false],
  ['a learner of another leader', { isLearner: true, leader: 2n }, Infinity, false],
  ['a learner in another term', { isLearner: true, raftTerm: 2n }, Infinity, false],
])('the backup of %s', async ([, status, refusals, isTaken]) => {
  using folder = temporaryFolder();
  await using open = new AsyncDisposableStack();
  const source = await member(open, 3n, status, refusals);
  const known = await acknowledged([source, await member(open, 1n)]);
  const taking = takeBackup({ source, known, folder: folder.path, now });
  if (isTaken) await expect(taking).resolves.toMatchObject({ manifest: { member: { id: '3' } } });
  else await expect(taking).rejects.toBeInstanceOf(MemberLags);
});

test.concurrent('a drill waits longer for a member if elections take longer', async () => {
  using folder = temporaryFolder();
  await using open = new AsyncDisposableStack();
  const source = { name: 'm3', client: await member(open, 3n, {}, Infinity) };
  const members = [source, { name: 'm1', client: await member(open, 1n) }];
  const stage = {
    cluster: { members, extraElectionMs: 1680 },
    folder: folder.path,
    nowMs: () => 0,
    observe: () => undefined,
  };
  const beganMs = performance.now();
  await backUp(stage as never, source as never, { verify: true });
  expect(performance.now() - beganMs).toBeGreaterThan(6500);
});

test.for([true, false])(
  'the journal has no data of others, and the backup is private (shared cluster: %s)',
  async (isShared) => {
    using folder = temporaryFolder();
    await using open = new AsyncDisposableStack();
    const source = { name: 'm1', client: await member(open, 1n) };
    const keys: number[] = [];
    const observe = (_: string, { contents }: { contents: unknown[] }) =>
      keys.push(contents.length);
    const stage = {
      cluster: { members: [source], isShared },
      folder: folder.path,
      nowMs: () => 0,
      observe,
    };
    await backUp(stage as never, source as never, { verify: false });
    expect(keys.map((count) => count === 0)).toEqual([isShared]);
    expect(statSync(join(folder.path, 'backups')).mode & 0o777).toBe(0o700);
  },
);
