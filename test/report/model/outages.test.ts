import { expect, test } from 'vitest';
import { outagesOf } from '../../../src/report/model/outages.ts';
import { heldVerdicts } from '../../fixtures/verdicts.ts';

const gap = { longestWriteGap: { startMs: 5000, endMs: 6262 } };
const application = {
  answered: 43,
  failed: 0,
  errors: [],
  longestGap: { startMs: 5000, endMs: 12_000 },
};
const cutOff = {
  ...heldVerdicts[1],
  measurements: [
    { name: 'rto.endpoint.m1', label: 'RTO of m1', value: 12_262, unit: 'ms' as const },
    { name: 'rto.endpoint.m1.after-heal', label: '…', value: 20_000, unit: 'ms' as const },
    { name: 'rto.endpoint.m2', label: 'RTO of m2', value: 1300, unit: 'ms' as const },
  ],
} as (typeof heldVerdicts)[number];

test('each kind of client has its own outage, with a reason', () => {
  const outages = outagesOf([cutOff], gap, application);
  expect(outages.map(({ who, lengthMs }) => [who, lengthMs])).toEqual([
    ['Clients that switch members at once', 1262],
    ['Clients that know only m1', 12_262],
    ['An application with the npm package `etcd3`', 7000],
  ]);
  expect(outages[2]?.why).toContain('It waits for a member that does not answer');
});

test('a member that served as well as the cluster is not blamed', () => {
  const outages = outagesOf([], gap, { ...application, longestGap: { startMs: 0, endMs: 1400 } });
  expect(outages.map(({ lengthMs }) => lengthMs)).toEqual([1262, 1400]);
  expect(outages[1]?.why).toBe('Reads, with all endpoints and automatic retries.');
});

test('without load there was no outage to notice', () => {
  expect(outagesOf([cutOff], { longestWriteGap: null }, null)).toEqual([]);
});
