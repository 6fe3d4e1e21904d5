import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { faultsOf } from '../../../src/facts/faults.ts';
import { corrupt } from '../../../src/faults/network/corrupt.ts';
import { loss } from '../../../src/faults/network/loss.ts';
import { faultEvents, runOf } from '../../fixtures/run-builder.ts';

const named = (name: string) => [{ name, address: name } as Member];
const links = [['m1', 'm2']];

test.each([
  [20, undefined, undefined],
  [99, undefined, { links }],
  [100, links, undefined],
])('a loss of %d percent cuts %j, and at times %j', (percent, always, atTimes) => {
  const fault = loss(named('m1'), named('m2'), { percent });
  expect([fault.links, fault.atTimes]).toEqual([always, atTimes]);
});

test.each([
  [20, undefined],
  [100, { links }],
])('corruption of %d percent cuts %j at times', (percent, atTimes) => {
  expect(corrupt(named('m1'), named('m2'), { percent }).atTimes).toEqual(atTimes);
});

test('after a loss, links wait for the backoff of TCP', () => {
  const run = runOf({ events: faultEvents({ name: 'loss' }) });
  expect(faultsOf(run)).toMatchObject([{ naturalRevert: true }]);
});
