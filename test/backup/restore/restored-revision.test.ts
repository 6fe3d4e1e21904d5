import { expect, test } from 'vitest';
import { restoredRevision } from '../../../src/backup/restore/restored-revision.ts';
import { summary } from '../../fixtures/rehearsal.ts';

test('counts a bump from 0 if nothing was ever written', () => {
  const empty = { ...summary, revision: 1, compactRevision: 0, revisions: 0 };
  expect([restoredRevision(empty), restoredRevision(empty, 1000)]).toEqual([1, 1000]);
});
