import { expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { corruptionFound } from '../../src/assertions/corruption-found.ts';
import { membersSurvive } from '../../src/assertions/members-survive.ts';
import { survivesPowerCuts } from '../../src/assertions/survives-power-cuts.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  finalState,
  isolate,
  load,
  membership,
  memberState,
  runOf,
  three,
  view,
} from '../fixtures/run-builder.ts';

const running = [...three.map((name) => view(name, 'm1', 2, 100)), ...load({ endMs: 60_000 })];

const damage = (name: string, t: number): JournalEvent[] => [
  {
    type: 'fault.injecting',
    t: t - 50,
    fault: name,
    name,
    title: name,
    targets: ['m2'],
    undo: 'irreversible',
    parameters: {},
  },
  { type: 'fault.injected', t, fault: name },
  { type: 'fault.proved', t: t + 50, fault: name, evidence: ['seen'] },
];
const started = (t: number) => [
  memberState('m2', 'starting', t),
  memberState('m2', 'running', t + 100),
];
const exited = (t: number, detail: string): JournalEvent => ({
  type: 'member.state',
  member: 'm2',
  state: 'exited',
  t,
  detail,
});
const readded = [
  membership('m2', 'out', 12_000),
  membership('m2', 'learner', 13_000),
  ...started(13_500),
];

const afterLossyCut = (...events: JournalEvent[]) => {
  const data = { atMs: 30_000, revision: 50, reached: 48, keys: 5, lost: '49 50', returned: '' };
  const cut = { type: 'observation', t: 61_000, name: 'power-cut', data } as const;
  return survivesPowerCuts().judge(runOf({ events: [...running, ...events, cut] })).status;
};

test.each(['bit-flip', 'truncate'])('power cuts count again once a %s is repaired', (name) => {
  expect(afterLossyCut(...damage(name, 10_000))).toBe('not-exercised');
  expect(afterLossyCut(...damage(name, 10_000), ...readded)).toBe('violated');
});

test('a power cut does not count while a member that was restored alone runs', () => {
  const alone: JournalEvent = {
    type: 'observation',
    t: 11_000,
    name: 'restored-alone',
    member: 'm2',
    data: {},
  };
  expect(afterLossyCut(alone, ...started(11_100))).toBe('not-exercised');
  expect(afterLossyCut(alone, ...started(11_100), ...readded)).toBe('violated');
});

test.each([
  ['restore', 'violated'],
  ['force-new-cluster', 'held'],
] as const)('an exit over a damaged file, with a %s since the damage: %s', (kind, status) => {
  const events = [
    ...running,
    ...damage('bit-flip', 10_000),
    ...started(22_000),
    exited(40_000, "exit code 2: panic: snapshot file doesn't exist"),
  ];
  const epochStarts = [{ kind, startedMs: 22_000, restoredRevision: 5, state: () => [] }];
  expect(membersSurvive().judge(runOf({ events, epochStarts })).status).toBe(status);
});

test('an exit after the loss of all data does not detect earlier damage', () => {
  const detected = (...loss: JournalEvent[]) => {
    const exit = exited(31_500, 'exit code 2: panic: tocommit(90) is out of range [lastIndex(0)]');
    const events = [...running, ...damage('bit-flip', 10_000), ...loss, ...started(31_000), exit];
    return corruptionFound().judge(runOf({ events })).status;
  };
  expect(detected()).toBe('held');
  expect(detected(...damage('data-loss', 30_000))).toBe('violated');
});

test('a member that was damaged while paused has run once it is resumed', () => {
  const paused = [...running, memberState('m2', 'paused', 9000), ...damage('bit-flip', 10_000)];
  const events = [...paused, memberState('m2', 'running', 11_000)];
  expect(corruptionFound().judge(runOf({ events })).status).toBe('violated');
});

test.each([
  ['exit code 1: cannot fetch cluster info from peer urls', ['inconclusive', 'held']],
  ['exit code 2: panic: runtime error', ['violated', 'violated']],
])('a member that is added again behind a partition, and ends with "%s"', (detail, statuses) => {
  const events = [
    ...running,
    ...faultEvents({ cut: isolate(['m2']) }),
    ...readded,
    exited(15_000, detail),
    ...['m1', 'm3'].map((name) =>
      finalState(name, { revision: 9, hash: 1, healthy: true }, 61_000),
    ),
  ];
  const checks = [membersSurvive(), converges()];
  expect(checks.map(({ judge }) => judge(runOf({ events })).status)).toEqual(statuses);
});
