import { expect, test } from 'vitest';
import { drill } from '../fixtures/drill.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

test(
  'rehearses a snapshot of `etcdctl` with the minor version of its cluster',
  { timeout: 600_000 },
  async () => {
    using folder = temporaryFolder();
    const file = written(folder.path, goldenSnapshot('3.5.35'));
    const { stdout } = await drill(['rehearse', file, '--members', '1', '--user', 'root'], {
      env: { DRILL_PASSWORD: 'secret' },
      cwd: folder.path,
    });
    expect(stdout).toMatch(/Run again .* --etcd \S*3\.5\.\d+/);
  },
);
