import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { usedNamespaces } from '../../../src/backup/recover/namespaces.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

test.for([
  ['/kubernetes.io/secrets/shop/a', ['/kubernetes.io/namespaces/shop']],
  ['/openshift.io/routes/shop/a', ['/kubernetes.io/namespaces/shop']],
  ['/openshift.io/users/ada', []],
  ['/openshift.io/oauth/clients/console', []],
] as const)('%s misses the namespaces %j', async ([name, missed]) => {
  await using etcd = await startFakeEtcd((_, request) => {
    const key = String(Buffer.from(fromBinary(RangeRequestSchema, request).key));
    return answer(RangeResponseSchema, {
      kvs: key === '/kubernetes.io/namespaces/default' ? [{}] : [],
    });
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  const namespaces = usedNamespaces(client);
  await namespaces.admit({ key: Buffer.from(name), value: Buffer.from('k8s\0') } as never);
  expect(namespaces.unfit().map(({ key }) => key)).toEqual(missed);
});
