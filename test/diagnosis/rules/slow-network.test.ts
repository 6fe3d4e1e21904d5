import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';
import type { Activity } from '../../../src/diagnosis/state.ts';

/** Between m1 and m2, m1 and m3, and m2 and m3. */
const trips = (first: number, second: number, third: number, ofM2: Partial<Activity> = {}) => ({
  m1: { activity: { roundTripsMs: { 'm2-id': first, 'm3-id': second } } },
  m2: { activity: { roundTripsMs: { 'm1-id': first, 'm3-id': third }, ...ofM2 } },
  m3: { activity: { roundTripsMs: { 'm1-id': second, 'm2-id': third } } },
});

test.for<Case>([
  ['short round trips', {}, 'passed'],
  ['a far leader', trips(200, 200, 2), 'failure slow-member m1'],
  ['a far follower', trips(200, 2, 200), 'failure slow-member m2'],
  ['a witness within its election timeout', trips(60, 2, 60), 'warning slow-member m2'],
  ['one slow link', trips(2, 2, 200), 'failure slow-link'],
  ['three regions', trips(80, 90, 100), 'passed'],
  ['more than distance explains', trips(600, 600, 600), 'failure beyond-distance'],
  [
    'long round trips of a starved member',
    trips(200, 2, 200, { throttled: 0.9 }),
    'unseen explained',
  ],
  [
    'an average that reads contradict',
    trips(200, 2, 200, { quorumReadMs: 3 }),
    'unseen outdated-round-trips',
  ],
  ['waiting reads', trips(2, 2, 2, { readsStalled: 0.3 }), 'unseen waiting-reads'],
  ['none measured', { all: { activity: { roundTripsMs: {} } } }, 'unseen round-trips'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('slow-network', changes)).toEqual(expected);
});

test('compares with the others', () => {
  expect(findingOf('slow-network', trips(200, 2, 200))).toMatchObject({
    why: 'the network of m2 is slow: a round trip to the nearest member takes 200 ms (others: 2 ms)',
  });
});
