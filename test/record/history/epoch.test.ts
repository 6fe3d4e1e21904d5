import { expect, test } from 'vitest';
import { epochTitle } from '../../../src/record/history/epoch.ts';

test.each([
  ['shared', 'epoch 1'],
  ['force-new-cluster', 'epoch 1 (forced at revision 4)'],
] as const)('an epoch of the kind %s is called %s', (kind, title) => {
  expect(epochTitle(1, { kind, startedMs: 0, restoredRevision: 4 })).toBe(title);
});
