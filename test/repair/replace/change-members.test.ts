import { expect, test } from 'vitest';
import { MemberListResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { type Change, promotion } from '../../../src/repair/replace/change-members.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

const peerUrls = ['http://m3:2380'];

/** The member is a learner until etcd has answered a promotion with this gRPC code. Without one, it is none from the start. */
async function promote(code: number | undefined): Promise<unknown> {
  let isLearner = code !== undefined;
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'MemberList')
      return answer(MemberListResponseSchema, {
        members: [{ ID: 3n, peerURLs: peerUrls, isLearner }],
      });
    isLearner = false;
    return code ? { code, details: 'no' } : { message: new Uint8Array() };
  });
  const voters = [{ target: { member: 'm1', address: etcd.address } }];
  const change = { name: 'm3', peerUrls, voters } as unknown as Change;
  return await promotion(change).perform(new AbortController().signal, () => undefined);
}

test.for([
  ['it succeeds', 0],
  ['its answer is lost', 14],
] as const)('a promotion counts if %s', async ([, code]) => {
  await expect(promote(code)).resolves.toBeUndefined();
});

test.for([
  ['before drill asks', undefined],
  ['after etcd has refused the promotion', 9],
] as const)('a learner that loses its flag %s is a failure', async ([, code]) => {
  await expect(promote(code)).rejects.toThrow(
    'm3 is no longer listed as a learner, but drill has not promoted it, so it may have no vote.',
  );
});
