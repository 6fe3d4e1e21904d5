import { expect, test } from 'vitest';
import {
  agoMs,
  dayMs,
  findingOf,
  kubernetes,
  minuteMs,
  verdict,
  type Case,
} from '../../fixtures/cluster-state.ts';

const never = { metrics: { compactedAtMs: 0, compactedRevision: -1 } };
const retention = (value: string) => ({
  machine: { settings: { 'auto-compaction-retention': value } },
});

test.for<Case>([
  ['a recent compaction', {}, 'passed'],
  ['none since the start', { all: never }, 'warning not-compacted'],
  ['none, with few revisions', { all: never, revision: 500 }, 'passed'],
  [
    'none, just after a start',
    { all: { metrics: { ...never.metrics, startedAtMs: agoMs(minuteMs) } } },
    'unseen just-started',
  ],
  [
    'a retention that has not passed yet',
    { all: { ...never, ...retention('1000h') } },
    'unseen just-started',
  ],
  [
    'a periodic one that pauses',
    { all: { metrics: { compactedAtMs: agoMs(dayMs), compactedRevision: 5 }, ...retention('1h') } },
    'passed',
  ],
  ['no metrics', { all: { metrics: { unseen: 'none' } } }, 'unseen last-compaction'],
  [
    'a file of 3.5 without a mode',
    {
      all: {
        ...never,
        status: { version: '3.5.35' },
        machine: { ...retention('1').machine, keyTypes: {} },
      },
    },
    'warning no-mode',
  ],
  [
    'API servers of a full etcd',
    { all: never, ...kubernetes, alarms: [{ memberId: '', alarm: 'NOSPACE' }] },
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('compaction', changes)).toEqual(expected);
});

test('says for how long', () => {
  expect(findingOf('compaction', { all: never })).toMatchObject({
    why: 'nothing was compacted for 720 hours: unless a job compacts it later, etcd keeps every old revision of every key, and its database only grows',
    remedy: expect.stringContaining('--auto-compaction-retention 1h'),
  });
});

test('looks for the cause in the API servers of Kubernetes', () => {
  expect(findingOf('compaction', { all: never, ...kubernetes })).toMatchObject({
    remedy: expect.stringMatching(/^Find out why the API servers do not compact/),
  });
});
