import { expect, test } from 'vitest';
import { tryNextMinor } from '../../src/rehearse/next-minor.ts';
import type { SnapshotSummary } from '../../src/backup/snapshot/open-snapshot.ts';
import type { BareStage } from '../../src/run/bare-stage.ts';

test.for([
  [6, { clusterVersion: '3.5.0', version: '3.7.0' }, 'failed'],
  [5, { clusterVersion: '3.4.0', version: '3.6.0', downgradeTo: '3.6.0' }, 'failed'],
  [6, { clusterVersion: '3.7.0', version: '3.7.0' }, 'not-tried'],
  [6, { clusterVersion: '3.5.0', version: '3.6.0' }, 'not-tried'],
] as const)('without an image of 3.%s, the test of %j is %s', async ([minor, marks, kind]) => {
  const snapshot = { path: 'a.db', ...marks } as SnapshotSummary;
  const image = { kind: 'unknown', reason: 'No image' } as const;
  expect(await tryNextMinor({ minor, image }, snapshot, {} as BareStage)).toMatchObject({ kind });
});
