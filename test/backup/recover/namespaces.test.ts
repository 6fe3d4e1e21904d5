import { expect, test } from 'vitest';
import { usedNamespaces } from '../../../src/backup/recover/namespaces.ts';

test.for([
  ['/kubernetes.io/secrets/shop/a', ['/kubernetes.io/namespaces/shop']],
  ['/openshift.io/routes/shop/a', ['/kubernetes.io/namespaces/shop']],
  ['/openshift.io/users/ada', []],
  ['/openshift.io/oauth/clients/console', []],
] as const)('%s misses the namespaces %j', async ([name, missed]) => {
  const perform = async ({ key }: { key: string }) => ({
    status: 'ok',
    result: { kvs: key === '/kubernetes.io/namespaces/default' ? [{ value: '' }] : [] },
  });
  const namespaces = usedNamespaces();
  namespaces.add({ key: Buffer.from(name), value: Buffer.from('k8s\0') } as never);
  expect((await namespaces.unfit({ perform } as never)).map(({ key }) => key)).toEqual(missed);
});
