import { expect, test } from 'vitest';
import { lockCluster } from '../../src/cluster/external/lock-cluster.ts';
import { holdRepairLease } from '../../src/cluster/external/repair-lease.ts';
import type { Member } from '../../src/cluster/member.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { UndoStack } from '../../src/lib/undo-stack.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';

test('repairs and drills keep each other out, and a repair changes no revision', async () => {
  await using etcd = await startSingleEtcd();
  const target = { member: 'etcd', address: etcd.address };
  await using client = openClient(target);
  const repair = (mayBreak = false) =>
    holdRepairLease({ answering: [target], locators: [async () => target] }, mayBreak);
  function drill(ending: AsyncDisposableStack): Promise<void> {
    const undo = new UndoStack();
    ending.defer(async () => expect(await undo.unwind(5000)).toEqual([]));
    return lockCluster([{ client } as Member], 'kill-1', undo, expect.unreachable);
  }
  {
    await using _ = await repair();
    await expect(repair()).rejects.toThrow(
      'Another repair of this cluster is running. Wait until it ends. If it hangs and you cannot end it, add `--break-lock`.',
    );
    expect((await openAdmin(client).status()).revision).toBe(1);
    await using ending = new AsyncDisposableStack();
    await expect(drill(ending)).rejects.toThrow('uses this cluster (`restore` or `replace`)');
  }
  expect(await openAdmin(client).leases()).toEqual([]);
  await using ending = new AsyncDisposableStack();
  await drill(ending);
  await expect(repair()).rejects.toThrow('A drill uses this cluster (kill-1).');
  await using _ = await repair(true);
  expect(await openAdmin(client).leases()).toHaveLength(2);
});
