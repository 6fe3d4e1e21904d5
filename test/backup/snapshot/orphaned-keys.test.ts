import { expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { verifiedLines } from '../../../src/cli/backup/verify.ts';
import {
  goldenSnapshot,
  snapshotVersions,
  temporaryFolder,
  written,
} from '../../fixtures/snapshots.ts';
import { withoutLeases } from '../../fixtures/without-leases.ts';

test.for(snapshotVersions)(
  'finds keys whose lease is missing in a snapshot of %s',
  async (version) => {
    using folder = temporaryFolder();
    const path = written(folder.path, goldenSnapshot(version));
    expect(await openSnapshot(path)).not.toHaveProperty('orphanedKeys');
    const summary = await openSnapshot(
      written(folder.path, withoutLeases(goldenSnapshot(version)), 'flipped.db'),
    );
    expect(summary.orphanedKeys).toBe(summary.leasedKeys);
    expect(verifiedLines({ summary }).join()).toContain('FAILED: The backup lacks the lease of');
  },
);
