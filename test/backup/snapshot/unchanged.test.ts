import { expect, test } from 'vitest';
import { openSnapshot, requireUnchanged } from '../../../src/backup/snapshot/open-snapshot.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

test('notices that a job has replaced a verified snapshot by another good one', async () => {
  using folder = temporaryFolder();
  const summary = await openSnapshot(written(folder.path, goldenSnapshot('3.7.3'), 'latest.db'));
  await requireUnchanged(summary);
  await requireUnchanged(summary, { isVerified: true });
  written(folder.path, goldenSnapshot('3.4.23'), 'latest.db');
  await expect(requireUnchanged(summary)).rejects.toThrow('was replaced while drill used it');
  await expect(requireUnchanged(summary, { isVerified: true })).rejects.toThrow('was replaced');
});
