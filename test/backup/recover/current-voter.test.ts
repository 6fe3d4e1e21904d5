import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { currentVoter } from '../../../src/backup/recover/current-voter.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { drillHere } from '../../fixtures/drill.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

/** Each member with the revisions of its answers, the last one for good; without any, it has no leader. */
test.each<[string, number[][], string | undefined]>([
  ['the first of equal members', [[9], [9], [9]], 'm1'],
  ['not one that is isolated', [[], [9], [9]], 'm2'],
  ['not one that is behind', [[4], [9], [9]], 'm2'],
  ['not one that is behind the only other', [[4], [9]], 'm2'],
  ['the first, although somebody writes', [[8, 9], [9], [9]], 'm1'],
  ['none without a quorum', [[], []], undefined],
])('chooses %s', async (_, answers, expected) => {
  await using open = new AsyncDisposableStack();
  const members = answers.map(async (revisions, index) => {
    const etcd = await startFakeEtcd(() => {
      const revision = revisions.length > 1 ? revisions.shift() : revisions[0];
      return revision === undefined
        ? { code: 14, details: 'etcdserver: no leader' }
        : answer(RangeResponseSchema, { header: { revision: BigInt(revision) } });
    });
    return { target: { member: `m${index + 1}`, address: open.use(etcd).address } };
  });
  expect((await currentVoter(await Promise.all(members), '/app/'))?.member).toBe(expected);
});

// github.com/etcd-io/etcd/issues/21466
test.each([
  ['asks a member that is up to date', 1n, 'stdout', '0 deleted, 0 changed, 0 new'],
  ['notices another cluster', 2n, 'stderr', 'the endpoints belong to 2 clusters'],
] as const)('`recover` %s if only root may ask for the status', async (_, id, stream, said) => {
  await using open = new AsyncDisposableStack();
  const members = [4n, 9n, 9n].map(async (revision) => {
    const isBehind = revision === 4n;
    const etcd = await startFakeEtcd((method, request) => {
      if (method !== 'Range') return { code: 7, details: 'etcdserver: permission denied' };
      return fromBinary(RangeRequestSchema, request).revision > revision
        ? { code: 11, details: 'etcdserver: mvcc: required revision is a future revision' }
        : answer(RangeResponseSchema, { header: { revision, clusterId: isBehind ? id : 1n } });
    });
    return open.use(etcd).address;
  });
  const endpoints = (await Promise.all(members)).join();
  const words = ['recover', '--prefix', '/app/', '--revision', '8', '--endpoints', endpoints];
  expect((await drillHere(words))[stream]).toContain(said);
});
