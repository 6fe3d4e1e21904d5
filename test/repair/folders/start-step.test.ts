import { expect, test } from 'vitest';
import type { Manifest } from '../../../src/backup/take/manifest.ts';
import { restoreSteps } from '../../../src/repair/restore/restore-steps.ts';
import { manifest } from '../../fixtures/rehearsal.ts';
import { newHosts, useHosts } from './hosts.ts';
import { planned } from './repairs.ts';

useHosts();

test.for<[Partial<Manifest>, string]>([
  [{}, 'the backup of 2026-01-14 09:30:00 UTC'],
  [
    { rescued: { logs: ['m1'], lastEntry: 9, doubts: [] } },
    `the data up to revision ${manifest.revision}, rescued at 2026-01-14 09:30:00 UTC`,
  ],
])('the headline of a restore says what the members started from (%#)', async ([more, source]) => {
  const restore = await planned(newHosts());
  const backup = { ...restore.backup, manifest: { ...manifest, ...more } };
  const start = restoreSteps({ ...restore, backup }).find(({ id }) => id === 'start');
  expect(start?.effect).toBe(`m1, m2 and m3 started from ${source}`);
});
