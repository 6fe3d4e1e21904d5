import { expect, test } from 'vitest';
import { tryNextMinor } from '../../src/backup/rehearse/next-minor.ts';
import type { SnapshotSummary } from '../../src/backup/snapshot/open-snapshot.ts';
import type { BareStage } from '../../src/run/bare-stage.ts';

test.for([
  ['3.6', { clusterVersion: '3.5.0', version: '3.7.0' }, 'failed'],
  ['3.5', { clusterVersion: '3.4.0', version: '3.6.0', downgradeTo: '3.6.0' }, 'failed'],
  ['3.6', { clusterVersion: '3.7.0', version: '3.7.0' }, 'not-tried'],
  ['3.6', { clusterVersion: '3.5.0', version: '3.6.0' }, 'not-tried'],
] as const)('without an image of %s, the test of %j is %s', async ([minor, marks, kind]) => {
  const snapshot = { path: 'a.db', ...marks } as SnapshotSummary;
  expect(await tryNextMinor({ minor }, snapshot, {} as BareStage)).toMatchObject({ kind });
});
