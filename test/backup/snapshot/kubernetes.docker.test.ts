import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { snapshot } from '../../../src/etcd/snapshot.ts';
import { startSingleEtcd } from '../../fixtures/docker/single-etcd.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test('finds Kubernetes below a prefix of its own', { timeout: 60_000 }, async () => {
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

  await put('/k8s/prod/namespaces/kube-system', 'k8s\0');
  await put('/k8s/prod/secrets/default/s', 'k8s:enc:aescbc:v1:key1:');
  expect(await found()).toMatchObject({
    resources: [
      { resource: 'secrets', objects: 1 },
      { resource: 'namespaces', objects: 1 },
    ],
    encryptedWith: ['key1 (aescbc)'],
  });
});
