import { afterEach, expect, test, vi } from 'vitest';
import { readTls } from '../../src/cluster/external/cluster-file.ts';
import type { ImageContext } from '../../src/docker/images/etcd-image.ts';
import { fromDirectory } from '../../src/docker/images/from-directory.ts';

afterEach(() => vi.unstubAllEnvs());

test('`~` is the home folder in `--etcd dir:~/bin` and in a cluster file', async () => {
  vi.stubEnv('HOME', '/nobody');
  await expect(fromDirectory({} as ImageContext, '~/bin')).rejects.toThrow(/^\/nobody\/bin has no/);
  await expect(readTls({ ca: '~/ca.pem' })).rejects.toThrow('Cannot read /nobody/ca.pem');
});
