import { expect, test } from 'vitest';
import { verdict, type Case, type ClusterChanges } from '../../fixtures/cluster-state.ts';

const rewritten = (settings: Record<string, string>): ClusterChanges => ({
  newestWrites: { compactTo: 'none' },
  all: { status: { version: '3.6.16' }, machine: { settings } },
});

test.for<Case>([
  ['plain writes', {}, 'passed'],
  ['a rewrite that nothing compacts', rewritten({}), 'warning rewritten'],
  [
    'a rewrite with a periodic compaction',
    rewritten({ 'auto-compaction-retention': '1h' }),
    'failure rewritten',
  ],
  [
    'an older rewrite',
    { ...rewritten({ 'auto-compaction-retention': '1h' }), newestWrites: { rewrittenAt: 19_990 } },
    'warning rewritten',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('rewritten-keys', changes)).toEqual(expected);
});
