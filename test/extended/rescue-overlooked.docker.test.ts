import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test(
  'a member that started empty beside its data is not called whole',
  { timeout: 180_000 },
  async () => {
    using folder = temporaryFolder();
    const dataDir = join(folder.path, 'new');
    mkdirSync(join(dataDir, 'etcd'), { recursive: true });
    await using etcd = await startSingleEtcd({ dataDir });
    for (const key of ['a', 'b']) await etcd.exec(['etcdctl', 'put', key, 'old']);
    await etcd.exec(['etcdctl', 'defrag']); // Commits the database.
    await etcd.kill();
    // Where `cp -a etcd new` puts it if `new` exists.
    renameSync(join(dataDir, 'member'), join(dataDir, 'etcd/member'));
    await etcd.start();
    await etcd.exec(['etcdctl', 'put', 'c', 'new']);
    const members = [{ endpoint: `http://${etcd.address}`, container: etcd.containerId }];
    const on = written(folder.path, JSON.stringify({ members }), 'prod.yaml');
    const { exitCode, stdout, stderr } = await drill([
      'rescue',
      '--on',
      on,
      '--to',
      join(folder.path, 'to'),
    ]);
    expect(exitCode, stdout + stderr).toBe(2);
    expect(stdout).toContain('The logs reach back to the start of the cluster on empty disks');
    expect(stdout).toContain(
      'default started empty, although /tmp/data/etcd/member has older data with more keys',
    );
    expect(stdout).toContain('Next: delete nothing.');
  },
);
