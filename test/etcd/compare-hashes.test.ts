import { expect, test } from 'vitest';
import { compareHashes } from '../../src/etcd/compare-hashes.ts';

const member = { hash: 7, compactRevision: 5, version: '3.5.16' };

test.each([
  [{}, 'same'],
  [{ hash: 8 }, 'different'],
  [{ hash: 8, compactRevision: 6 }, 'unknown'],
  [{ compactRevision: 6 }, 'unknown'],
  [{ hash: 8, version: '3.4.23' }, 'unknown'],
  [{ hash: undefined }, 'unknown'],
])('compares two members with a third that has %o: %s', (change, result) => {
  expect(compareHashes([member, member, { ...member, ...change }])).toBe(result);
});

test('cannot tell without any hash', () => {
  expect(compareHashes([])).toBe('unknown');
});
