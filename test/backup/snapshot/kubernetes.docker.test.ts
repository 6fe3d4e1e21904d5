import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { kubernetesLines } from '../../../src/cli/backup/kubernetes-lines.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { snapshot } from '../../../src/etcd/snapshot.ts';
import { startSingleEtcd } from '../../fixtures/docker/single-etcd.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test('finds Kubernetes under a custom prefix', { timeout: 60_000 }, async () => {
  await using etcd = await startSingleEtcd();
  await using client = openClient({ member: 'etcd', address: etcd.address });
  using folder = temporaryFolder();
  const put = (key: string, value: string) =>
    client.perform({ kind: 'put', key, value }, { deadlineMs: 10_000 });
  const found = async () => {
    const path = join(folder.path, 'backup.db');
    await writeFile(path, snapshot(client, { idleMs: 10_000 }));
    return (await openSnapshot(path)).kubernetes;
  };

  await put('/inventory/namespaces/kube-system', 'of another program');
  expect(await found()).toBeUndefined();

  await put(
    '/custom/example.com/namespaces/kube-system',
    '{"apiVersion":"example.com/v1","kind":"Namespace","metadata":{}}',
  );
  await put('/registry/prod/namespaces/kube-system', 'k8s\0');
  await put('/registry/prod/secrets/default/s', 'k8s:enc:aescbc:v1:key1:');
  expect(await found()).toMatchObject({
    resources: [
      { resource: 'secrets', objects: 1 },
      { resource: 'namespaces', objects: 1 },
    ],
    encryptedWith: ['key1 (aescbc)'],
  });

  await put('/registry/prod/secrets/kube-system/k3s-serving', 'k8s\0');
  await put('/registry/namespaces/kube-system', 'k8s\0');
  await put('/registry/configmaps/kube-system/kubeadm-config', 'k8s\0');
  const shared = await found();
  expect(shared).toMatchObject({ distribution: 'kubeadm', encryptedWith: ['key1 (aescbc)'] });
  expect(kubernetesLines(shared).slice(0, 2)).toEqual([
    expect.stringContaining('5 objects of 3 resources'),
    expect.stringContaining(
      '2 clusters share this etcd, such as those below /registry/ and /registry/prod/',
    ),
  ]);
});
