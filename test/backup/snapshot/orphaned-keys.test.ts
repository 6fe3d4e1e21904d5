import { expect, test } from 'vitest';
import { readBuckets } from '../../../src/backup/snapshot/bolt/buckets.ts';
import { walk } from '../../../src/backup/snapshot/bolt/walk.ts';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { openSnapshotFile } from '../../../src/backup/snapshot/snapshot-file.ts';
import { verifiedLines } from '../../../src/cli/backup/verify.ts';
import {
  changed,
  goldenSnapshot,
  snapshotVersions,
  temporaryFolder,
  written,
} from '../../fixtures/snapshots.ts';

test.for(snapshotVersions)(
  'finds keys whose lease is missing in a snapshot of %s',
  async (version) => {
    using folder = temporaryFolder();
    const path = written(folder.path, goldenSnapshot(version));
    expect(await openSnapshot(path)).not.toHaveProperty('orphanedKeys');
    using file = openSnapshotFile(path);
    const leases = walk(file.database, readBuckets(file.database).get('lease')!, 'ascending');
    const items = Array.from(leases, ({ key, value }) => Buffer.concat([key, value]));
    const flipIds = (db: Buffer): void => {
      for (const item of items)
        for (let at = db.indexOf(item); at >= 0; at = db.indexOf(item, at + 1))
          db.writeUInt8(db.readUInt8(at + 9) ^ 0x40, at + 9);
    };
    const summary = await openSnapshot(
      written(folder.path, changed(flipIds, goldenSnapshot(version)), 'flipped.db'),
    );
    expect(summary.orphanedKeys).toBe(summary.leasedKeys);
    expect(verifiedLines({ summary }).join()).toContain('WARNING: it lacks the lease of');
  },
);
