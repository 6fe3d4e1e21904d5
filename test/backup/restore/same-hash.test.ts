import { expect, test } from 'vitest';
import { sameHash } from '../../../src/backup/restore/same-hash.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { HashKVResponseSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { exitCode } from '../../../src/lib/errors.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

test.each([
  [0n, exitCode.inconclusive],
  [1n, exitCode.violated],
])('compacted members with %d keys have other hashes: exit code %d', async (count, code) => {
  await using stack = new AsyncDisposableStack();
  const member = async (hash: number) => {
    const etcd = await startFakeEtcd((method) =>
      method === 'Range'
        ? answer(RangeResponseSchema, { count })
        : answer(HashKVResponseSchema, { header: { revision: 9n }, hash, compactRevision: 9n }),
    );
    return stack.use(openClient({ member: `m${hash}`, address: stack.use(etcd).address }));
  };
  await expect(sameHash([await member(1), await member(2)], 9)).rejects.toMatchObject({ code });
});
