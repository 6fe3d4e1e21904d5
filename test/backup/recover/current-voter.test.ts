import { expect, test } from 'vitest';
import { currentVoter } from '../../../src/backup/recover/current-voter.ts';
import { RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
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
