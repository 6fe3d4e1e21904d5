import { expect, test } from 'vitest';
import { epochTitle } from '../../../src/record/history/epoch.ts';

test.each([
  ['shared', 'epoch 1'],
  ['force-new-cluster', 'epoch 1 (forced at revision 4)'],
] as const)('an epoch of the kind %s is called %s', (kind, title) => {
  expect(epochTitle(1, { kind, startedMs: 0, restoredRevision: 4 })).toBe(title);
});

test('a forced cluster that was never read has no revision in its title', () => {
  const start = { kind: 'force-new-cluster', startedMs: 0, restoredRevision: 0 } as const;
  expect(epochTitle(2, start)).toBe('epoch 2 (forced)');
});
