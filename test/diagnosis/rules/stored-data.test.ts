import { expect, test } from 'vitest';
import { agoMs, inDays, verdict, type Case } from '../../fixtures/cluster-state.ts';

const found = (counts: Record<string, number>) => ({
  backups: { finds: { takenAt: inDays(-0.1), ...counts } },
});

test.for<Case>([
  ['a clean backup', {}, 'passed'],
  ['an old one', { backups: { newestAt: inDays(-2) } }, 'unseen no-recent-backup'],
  ['lost keys', found({ lostKeys: 2 }), 'failure lost-keys'],
  [
    'lost keys before a restart of all',
    { ...found({ lostKeys: 2 }), all: { metrics: { startedAtMs: agoMs(0) } } },
    'warning lost-keys',
  ],
  ['keys without their lease', found({ orphanedKeys: 2 }), 'warning orphaned-keys'],
  ['stale members', found({ staleMembers: 1 }), 'warning stale-members'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('stored-data', changes)).toEqual(expected);
});
