import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { roundTripsBetween } from '../../../src/faults/network/zones.ts';

test('tells the checks the delays between zones, and none within one', () => {
  const members = ['a', 'a', 'b'].map(
    (zone, index) => ({ name: `m${index + 1}`, address: `10.0.0.${index}`, zone }) as Member,
  );
  const { delays = [] } = roundTripsBetween(members, { 'a-b': 1900 }).atTimes ?? {};
  expect(delays.map(({ from, to, delayMs }) => `${from} ${to} ${delayMs}`)).toEqual([
    'm1 m3 950',
    'm2 m3 950',
    'm3 m1 950',
    'm3 m2 950',
  ]);
});
