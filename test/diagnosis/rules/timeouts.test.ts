import { expect, test } from 'vitest';
import { agoMs, findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const far = { activity: { roundTripsMs: { 'm1-id': 250, 'm2-id': 250, 'm3-id': 250 } } };

test.for<Case>([
  ['the defaults nearby', {}, 'passed'],
  [
    'different ones',
    { m2: { machine: { settings: { 'election-timeout': '5000' } } } },
    'warning different',
  ],
  ['the defaults across an ocean', { all: far }, 'warning too-short'],
  [
    'long round trips while a member is starved',
    { all: far, m2: { activity: { throttled: 0.9 } } },
    'unseen disturbed',
  ],
  ['no watch', { all: { activity: { unseen: 'no watch' } } }, 'unseen round-trips'],
  ['an edited file', { m2: { machine: { fileChangedAtMs: agoMs(0) } } }, 'unseen config-file'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('timeouts', changes)).toEqual(expected);
});

test('names the round trip', () => {
  expect(findingOf('timeouts', { all: far })).toMatchObject({
    why: 'the timeouts are too short for round trips of 250 ms: `--heartbeat-interval 100 --election-timeout 1000`',
  });
});
