import { expect, test } from 'vitest';
import { looksStale } from '../../src/etcd/stale-entries.ts';

test.for([
  ['m1', [], true],
  ['', [], false],
  ['m1', ['http://m1:2379'], false],
] as const)('the member "%s" with the client URLs %j looks stale: %s', ([name, clientUrls, is]) => {
  expect(
    looksStale({ id: '1', name, peerUrls: [], clientUrls: [...clientUrls], isLearner: false }),
  ).toBe(is);
});
