import { expect, test } from 'vitest';
import { distributionOf } from '../../../src/etcd/diagnosis/distribution.ts';

test.each([
  ['/kubernetes.io/pods/', 'OpenShift'],
  ['/kubernetes.io/apiregistration.k8s.io/', 'OpenShift'],
  ['/kubernetes.io/', undefined],
  ['/kubernetes.io/notes/', undefined],
])('keys below %s belong to %s', (prefix, bundle) => {
  const prefixes = [{ prefix, keys: 1, bytes: 1 }];
  expect(distributionOf({ members: [], prefixes })?.bundle).toBe(bundle);
});
