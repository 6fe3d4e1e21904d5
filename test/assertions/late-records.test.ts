import { expect, test } from 'vitest';
import { elects } from '../../src/assertions/elects.ts';
import { isolatedRefuses } from '../../src/assertions/isolated-refuses.ts';
import { serializableAnswers } from '../../src/assertions/serializable-answers.ts';
import { stableLeader } from '../../src/assertions/stable-leader.ts';
import {
  elected,
  faultEvents,
  isolate,
  leaderSeen,
  load,
  memberState,
  noAnswer,
  notOk,
  put,
  read,
  runOf,
  stillRunning,
  three,
  view,
} from '../fixtures/run-builder.ts';

const steady = [
  elected('m1', 2, 1000),
  ...three.map((member) => view(member, 'm1', 2, 1050)),
  leaderSeen('m1', 2, 1100),
  stillRunning(30_000),
];
const withoutM3 = [...steady, ...faultEvents({ cut: isolate(['m3']) })];

test.for([
  [12_100, 'held'],
  [13_500, 'violated'],
] as const)('m2 is discarded at 12 s beside a cut, so a write at %i ms has %s', ([at, status]) => {
  const refused = ['m1', 'm3'].flatMap((member) => [
    notOk(
      'unknown',
      { kind: 'put', key: 'k', value: member },
      { at: 14_000, tookMs: 1000, member },
    ),
    notOk('unknown', { kind: 'range', key: 'k' }, { at: 14_000, tookMs: 1000, member }),
  ]);
  const ended = { type: 'observation', t: 12_200, name: 'ended', member: 'm2', data: {} } as const;
  const events = [
    ...withoutM3,
    memberState('m2', 'removed', 12_000),
    noAnswer('m2', 12_010),
    ended,
  ];
  const run = runOf({ events, operations: [put('k', 5, { at }), ...refused] });
  expect(isolatedRefuses().judge(run).status).toBe(status);
});

test.for([
  [12_990, 'held'],
  [11_500, 'violated'],
] as const)('a fault ends m3 at 13.1 s, so a read that fails at %i ms has %s', ([at, status]) => {
  const limit = faultEvents({ id: 'f2', name: 'memory-limit', injectedMs: 12_000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m3'] } : event,
  );
  const exit = { ...memberState('m3', 'exited', 13_100), detail: 'exit code 137: no log' };
  const operations = [
    read('k', 4, { at: 11_000, member: 'm3' }, true),
    notOk(
      'unknown',
      { kind: 'range', key: 'k', serializable: true },
      { at, tookMs: 15, member: 'm3' },
    ),
  ];
  const run = runOf({ events: [...withoutM3, ...limit, exit], operations });
  expect(serializableAnswers().judge(run).status).toBe(status);
});

test('an election counts from when drill began to pause the leader, not from the answer of Docker', () => {
  const events = [
    ...steady,
    ...load({ endMs: 30_000 }),
    { ...memberState('m1', 'paused', 11_500), sinceMs: 10_000 },
    noAnswer('m1', 11_000),
    elected('m2', 3, 11_200),
    ...['m2', 'm3'].map((member) => view(member, 'm2', 3, 11_250)),
    leaderSeen('m2', 3, 11_250),
    memberState('m1', 'running', 20_000),
    view('m1', 'm2', 3, 20_200),
  ];
  expect(stableLeader().judge(runOf({ events })).status).toBe('violated');
  expect(elects({ within: '1s' }).judge(runOf({ events })).status).not.toBe('held');
  expect(elects({ within: '2s' }).judge(runOf({ events })).summary).toContain('at most 1.2 s');
});
