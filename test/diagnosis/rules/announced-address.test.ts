import { expect, test } from 'vitest';
import { findingOf, kubernetes, listed, verdict, type Case } from '../../fixtures/cluster-state.ts';

const announcing = (url: string) => ({
  listed: [listed('m1'), listed('m2', { clientUrls: [url] }), listed('m3')],
});

test.for<Case>([
  ['addresses that others can use', {}, 'passed'],
  ['a wildcard', announcing('http://0.0.0.0:2379'), 'warning own-machine'],
  ['loopback beside other machines', announcing('http://localhost:2379'), 'warning own-machine'],
  ['loopback for API servers', { ...announcing('http://localhost:2379'), ...kubernetes }, 'passed'],
  [
    'a certificate for another address',
    { m2: { refusedAt: 'https://m2:2379' } },
    'warning refused-address m2',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('announced-address', changes)).toEqual(expected);
});

test('names the member and its address', () => {
  expect(findingOf('announced-address', announcing('http://0.0.0.0:2379'))).toMatchObject({
    why: 'm2 announces http://0.0.0.0:2379 to clients, which leads them to their own machine',
  });
});
