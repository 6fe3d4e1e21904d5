import { expect, test } from 'vitest';
import { differences } from '../../../src/assertions/evidence/differences.ts';
import { keyValue } from '../../fixtures/run-builder.ts';

test('a key that a forced cluster lacks has not expired if another key of its lease is left', () => {
  const log = { events: new Map(), covered: [], contradictions: [] };
  const initial = [keyValue('a', 2), keyValue('b', 3)].map((kv) => ({ ...kv, lease: '7' }));
  const lostOf = (kept: typeof initial) => {
    const values = new Map(kept.map((kv) => [kv.key, kv]));
    const state = { source: 'it', invokedMs: Infinity, revision: 4, values, mostLeasesEnded: 1 };
    return [...differences(log, state, { initial }).keys()];
  };
  expect(lostOf([])).toEqual([]);
  expect(lostOf(initial.slice(1))).toEqual([2]);
});
