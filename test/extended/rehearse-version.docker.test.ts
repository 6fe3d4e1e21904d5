import { expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { printSteps } from '../../src/docker/setup/print-steps.ts';
import { minorVersions } from '../../src/etcd/releases/minor-versions.ts';
import { drill } from '../fixtures/drill.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

test(
  'rehearses a snapshot of `etcdctl` with the minor version of its cluster',
  { timeout: 600_000 },
  async () => {
    // With this release on the engine, drill asks no registry.
    const engine = await connectEngine({ env: process.env });
    const request = `go:${minorVersions[5]?.newest}`;
    await resolveEtcdImage({ engine, announce: printSteps(process.stderr), request });
    using folder = temporaryFolder();
    const file = written(folder.path, goldenSnapshot('3.5.35'));
    const { stdout } = await drill(['rehearse', file, '--members', '1', '--user', 'root'], {
      env: { DRILL_PASSWORD: 'secret' },
      cwd: folder.path,
    });
    expect(stdout).toMatch(new RegExp(`Run again .* --etcd ${request}`));
  },
);
