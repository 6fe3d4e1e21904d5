import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { askLive } from '../../src/rehearse/rehearsal-drill.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

test('names another cluster, even if that has compacted the revision of the backup', async () => {
  const header = { clusterId: 0xabn, revision: 90_000n };
  await using other = await startFakeEtcd((_, request) =>
    fromBinary(RangeRequestSchema, request).revision === 0n
      ? answer(RangeResponseSchema, { header })
      : { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' },
  );
  const backup = { path: 'unread.db', revision: 354 };
  const target = { member: 'live', address: other.address };
  expect(await askLive([target], backup, 'cd')).toEqual({
    kind: 'unknown',
    reason: `${other.address} is in cluster ab, but the backup is from cluster cd`,
  });
  for (const own of ['ab', undefined])
    expect(await askLive([target], backup, own)).toMatchObject({
      reason: expect.stringMatching(/^The live cluster has compacted revision 354/) as string,
    });
});
