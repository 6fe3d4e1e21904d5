import { expect, test } from 'vitest';
import { listed, verdict, type Case } from '../../fixtures/cluster-state.ts';

test.for<Case>([
  ['TLS everywhere', {}, 'passed'],
  [
    'a plain client port',
    { listed: [listed('m1', { clientUrls: ['http://m1:2379'] })] },
    'warning plain-http',
  ],
  [
    'a plain peer port',
    { listed: [listed('m1'), listed('m2', { peerUrls: ['http://m2:2380'] })] },
    'warning plain-http',
  ],
  [
    'the unused default of a single member',
    { listed: [listed('m1', { peerUrls: ['http://localhost:2380'] })] },
    'passed',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('tls', changes)).toEqual(expected);
});
