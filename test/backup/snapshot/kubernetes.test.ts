import { expect, test } from 'vitest';
import { kubernetesReader } from '../../../src/backup/snapshot/kubernetes.ts';
import { kubernetesLines } from '../../../src/cli/backup/kubernetes-lines.ts';
import { spanOf } from '../../../src/lib/span.ts';

function read(stored: Readonly<Record<string, string>>, members: readonly string[] = []) {
  const reader = kubernetesReader();
  for (const [key, value] of Object.entries(stored))
    reader.add({ key: spanOf(Buffer.from(key)), value: spanOf(Buffer.from(value)) });
  return reader.read(members);
}

test('counts objects by resource, and names what is not in the backup', () => {
  const kubernetes = read({
    '/registry/pods/default/a': 'k8s\0'.padEnd(3000),
    '/registry/pods/default/b': 'k8s\0',
    '/registry/minions/node-1': 'k8s\0',
    '/registry/services/specs/default/web': 'k8s\0',
    '/registry/services/endpoints/default/web': 'k8s\0',
    '/registry/cert-manager.io/certificates/default/web': '{}',
    '/registry/secrets/default/s': 'k8s:enc:aescbc:v1:key1:\u0001\u0002',
    '/bootstrap/2f5a': 'encrypted',
    '/other': '',
  });
  const names = kubernetes?.resources.map(({ resource, objects }) => `${resource} ${objects}`);
  expect(names?.[0]).toBe('pods 2');
  expect(names?.toSorted()).toEqual([
    'certificates.cert-manager.io 1',
    'endpoints 1',
    'nodes 1',
    'pods 2',
    'secrets 1',
    'services 1',
  ]);
  expect(kubernetes).toMatchObject({ encryptedWith: ['key1 (aescbc)'], needsToken: true });
  expect(kubernetesLines(kubernetes)).toEqual([
    expect.stringMatching(/^ {2}Kubernetes: 7 objects of 6 resources; largest: pods 3 KiB \(2\), /),
    expect.stringContaining('not in the backup: the key key1 (aescbc)'),
    expect.stringContaining('not in the backup: the token of the k3s or RKE2 cluster'),
  ]);
  expect(kubernetesLines(read({ '/registry/pods/default/a': 'k8s\0' }))).toEqual([
    expect.stringContaining(' 1 object of 1 resource; '),
  ]);
});

test.each([
  ['configmaps/kube-system/kubeadm-config', 'kubeadm'],
  ['secrets/kube-system/k3s-serving', 'k3s'],
  ['secrets/kube-system/rke2-serving', 'rke2'],
  ['secrets/default/rke2-serving', undefined],
])('%s is of %s', (path, distribution) => {
  expect(read({ '/registry/pods/a/b': '', [`/registry/${path}`]: '' })?.distribution).toBe(
    distribution,
  );
});

test('tells who runs the etcd of other clusters', () => {
  const config = (etcd: string) => ({
    '/registry/configmaps/kube-system/kubeadm-config': `k8s\0\napiServer: {}\netcd:\n  ${etcd}:\n    x: y\n`,
  });
  expect(read(config('local'))).toMatchObject({ distribution: 'kubeadm' });
  const external = read(config('external'));
  expect(external?.otherOwner).toBe('service');
  expect(external?.distribution).toBeUndefined();
  const openShift = read({ '/kubernetes.io/pods/a/b': 'k8s\0', '/openshift.io/routes/a/b': '' });
  expect(openShift).toMatchObject({ otherOwner: 'OpenShift' });
  expect(openShift?.resources.map(({ resource }) => resource)).toEqual(['pods', 'routes']);
  expect(read({ '/registry/clusterroles/system:talos-nodes': '' })?.otherOwner).toBe('Talos');
});

test.for([
  ['secrets/kube-system/k3s-serving', '', 'cp-1-0a1b2c3d', 'k3s'],
  ['secrets/kube-system/k3s-serving', '', 'etcd-1', 'service'],
  ['configmaps/kube-system/kubeadm-config', 'k8s:enc:aescbc:v1:a:', 'cp-1', 'kubeadm'],
  ['configmaps/kube-system/kubeadm-config', 'k8s:enc:aescbc:v1:a:', 'etcd-1', 'service'],
  ['configmaps/kube-system/kubeadm-config', 'etcd:\n  local:', 'etcd-1', 'kubeadm'],
] as const)('with %s as %j, the member %s is run by %s', ([path, value, member, owner]) => {
  const found = read({ '/registry/minions/cp-1': '', [`/registry/${path}`]: value }, [member, '']);
  expect([found?.distribution, found?.otherOwner].filter(Boolean)).toEqual([owner]);
});

test('names the nodes of the control plane that run no member, if all members have names', () => {
  const server = 'k8s\0node-role.kubernetes.io/control-plane';
  const stored = {
    '/registry/secrets/kube-system/rke2-serving': '',
    '/bootstrap/0123456789ab': '',
    '/registry/minions/both': server,
    '/registry/minions/both-9f8e7d6c': server,
    '/registry/minions/api': server,
    '/registry/minions/ap.example.com': server,
    '/registry/minions/worker': 'k8s\0',
  };
  expect(read(stored, ['both-0a1b2c3d', 'ap-0a1b2c3e'])?.withoutEtcd).toEqual(['api']);
  expect(read(stored, ['both-0a1b2c3d', ''])?.withoutEtcd).toBeUndefined();
});

test('takes no other application for Kubernetes', () => {
  expect(read({ '/registry': '1', '/app/registry/pods/a': '1', '/bootstrap/x': '1' })).toBe(
    undefined,
  );
  expect(kubernetesLines(undefined)).toEqual([]);
});

test('says where the keys of k3s and of a KMS are', () => {
  const lines = (value: string, other: string) =>
    kubernetesLines(read({ '/registry/secrets/default/s': value, [other]: '' })).slice(1);
  const ofK3s = 'k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05Z:\u0001';
  expect(lines(ofK3s, '/bootstrap/2f5a')).toEqual([
    expect.stringContaining('the token of the k3s'),
  ]);
  expect(lines(ofK3s, '/other')).toEqual([expect.stringContaining('the key aescbckey')]);
  expect(lines('k8s:enc:kms:v2:vault:\u0001', '/other')).toEqual([
    expect.stringMatching(/the key vault \(kms\).*; it is in your key management service$/),
  ]);
});

test('other programs use /registry/, too', () => {
  expect(read({ '/registry/orders/10.0.0.7:8080': '{"weight":1}' })).toBeUndefined();
  expect(read({ '/registry/orders/10.0.0.7:8080': '{"apiVersion":"v2"}' })).toBeUndefined();
  const object = '{"apiVersion":"a.io/v1","kind":"Order","metadata":{}}';
  expect(read({ '/registry/a.io/orders/x': object })).toBeDefined();
  expect(read({ '/registry/configmaps/a/b': 'k8s\0' })).toBeDefined();
});

test.each([
  [{ '/bootstrap/2f5a': '' }, 'k3s'],
  [{}, 'kubeadm'],
])('with the objects of two distributions and %j, it is %s', (more, distribution) => {
  const objects = ['configmaps/kube-system/kubeadm-config', 'secrets/kube-system/k3s-serving'];
  for (const paths of [objects, objects.toReversed()]) {
    const stored = Object.fromEntries(paths.map((path) => [`/registry/${path}`, 'k8s\0']));
    expect(read({ ...stored, ...more })?.distribution).toBe(distribution);
  }
});

test.for([
  ['/registry/events/order-created', '{"schema":1}'],
  ['/registry/services/payments', 'k8s://prod/payments:8080'],
  ['/kubernetes.io/cluster/prod', 'owned'],
] as const)('%s = %s belongs to another program', ([key, value]) => {
  expect(read({ [key]: value })).toBeUndefined();
});
