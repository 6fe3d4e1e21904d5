import { expect, test } from 'vitest';
import { recordedRun } from '../../../src/record/journal/recorded-run.ts';
import { applicationOf, feltText, outagesOf } from '../../../src/report/model/outages.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';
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

test('each kind of client has its own outage', () => {
  const outages = outagesOf([cutOff], gap, application);
  expect(outages.map(({ who, lengthMs }) => [who, lengthMs])).toEqual([
    ['Clients that switch members at once', 1262],
    ['Clients that know only m1', 12_262],
    ['An application with the npm package `etcd3`', 7000],
  ]);
  expect(outages[2]?.why).toBe(
    'Reads, with automatic retries, from the members that the cluster began with.',
  );
});

test('a member that served as well as the cluster is not blamed', () => {
  const outages = outagesOf([], gap, { ...application, longestGap: { startMs: 0, endMs: 1400 } });
  expect(outages.map(({ lengthMs }) => lengthMs)).toEqual([1262, 1400]);
  expect(outages[1]?.why).toBe(
    'Reads, with automatic retries, from the members that the cluster began with.',
  );
});

test('without load there was no outage to notice', () => {
  expect(outagesOf([cutOff], { longestWriteGap: null }, null)).toEqual([]);
});

test.for([
  [9000, 'no answer for 4 s', false],
  [10_001, 'no answer for at least 5 s', true],
] as const)(
  'the load ends at 10 s, and a gap of the application at %d',
  ([endMs, text, isBound]) => {
    const data = {
      answered: 1,
      failed: 9,
      errors: [],
      longestGapStartMs: 5000,
      longestGapMs: endMs - 5000,
    };
    const felt = applicationOf(
      recordedRun(
        [
          { type: 'load.ended', t: 10_000, counts: {} },
          { type: 'observation', t: 10_002, name: 'application', data },
        ],
        partitionRun().history,
      ),
    );
    expect(felt && feltText(felt)).toContain(text);
    expect(outagesOf([], gap, felt).at(-1)?.why.includes('lower bound')).toBe(isBound);
  },
);

test('an application that never connected had no outage', () => {
  const unconnected = { ...application, answered: 0, errors: ['unknown authority'] };
  expect(outagesOf([], gap, unconnected)).toHaveLength(1);
  expect(feltText(unconnected)).toMatch(/^not measured, .*: unknown authority$/);
});

test('an outage of the cluster that never ended is a lower bound', () => {
  const open = { longestWriteGap: { ...gap.longestWriteGap, isCutShort: true } } as const;
  expect(outagesOf([], open, null)[0]?.why).toContain('lower bound');
  expect(outagesOf([], gap, null)[0]?.why).not.toContain('lower bound');
});
