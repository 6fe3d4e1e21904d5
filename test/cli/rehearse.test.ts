import { expect, test } from 'vitest';
import { drill } from '../fixtures/drill.ts';
import { freePort } from '../fixtures/free-port.ts';
import { hostWithoutDocker } from '../fixtures/host-without-docker.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

test.skipIf(process.getuid?.() !== 0)(
  'with `--on`, neither installs nor starts Docker',
  async () => {
    using folder = temporaryFolder();
    const backup = written(folder.path, goldenSnapshot());
    const members = `members: [{ endpoint: '127.0.0.1:${await freePort()}' }]`;
    const cluster = written(folder.path, members, 'cluster.yaml');
    const host = hostWithoutDocker(folder.path);
    const words = ['rehearse', backup, '--on', cluster, '--output', folder.path];
    const ended = await drill(words, host.options);
    expect(host.called()).toEqual([]);
    expect(ended).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('No Docker Engine is running on this machine.'),
    });
  },
  30_000,
);
