import { expect, onTestFinished, test } from 'vitest';
import { diskStore } from '../../src/cluster/disk-store.ts';
import { faultNamed } from '../../src/faults/registry.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { keptCluster } from '../fixtures/docker/kept-cluster.ts';
import { drill } from '../fixtures/drill.ts';
import { until } from '../fixtures/until.ts';
import { leaseMs } from '../table/cell.ts';
import { inject } from '../table/inject.ts';

const megabyte = 1024 * 1024;

test('a full storage pool has space again after `kill -9` of drill', async () => {
  const run = await keptCluster('pool', { cloneable: true });
  onTestFinished(async () => void (await drill(['clean', run])));
  const filters = [`run=${run}`, 'kind=helper'].map(
    (each) => `--filter=label=io.etcd-drill.${each}`,
  );
  const helper = (await docker(['ps', '--quiet', ...filters])).trim();
  const freeBytes = async (): Promise<number> =>
    Number(
      (await docker(['exec', helper, 'df', '-B1', '--output=avail', diskStore])).split('\n')[1],
    );
  const before = await freeBytes();

  const injecting = await inject(faultNamed('pool-full'), run, '120s');
  if (injecting.state !== 'proved') throw new Error(injecting.why);
  await using held = injecting;
  expect(await freeBytes()).toBeLessThanOrEqual(megabyte);
  held.signal('SIGKILL');
  await until(
    'free space in the pool',
    2 * leaseMs,
    async () => (await freeBytes()) > before / 2 || undefined,
  );
});
