import { expect, test } from 'vitest';
import { hadOtherWrites } from '../../../src/backup/take/other-history.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { startSingleEtcd } from '../../fixtures/docker/single-etcd.ts';
import { drill } from '../../fixtures/drill.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test(
  'a key that one transaction wrote and deleted is no other history',
  { timeout: 60_000 },
  async () => {
    using folder = temporaryFolder();
    await using etcd = await startSingleEtcd();
    await using client = openClient({ member: 'm1', address: etcd.address });
    const success = [
      { kind: 'put', key: 'z', value: '1' },
      { kind: 'delete', key: 'y', end: '\0' },
    ] as const;
    await client.perform({ kind: 'txn', compare: [], success, failure: [] }, { deadlineMs: 5000 });
    const { stdout } = await drill(['backup', '--to', folder.path, '--endpoints', etcd.address]);
    const [, path = ''] = /^saved (\S+-r2\.db)/.exec(stdout) ?? [];
    expect(await hadOtherWrites({ path, revision: 2 }, client)).toBe(false);
  },
);
