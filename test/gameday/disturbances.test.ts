import { expect, test } from 'vitest';
import { disturbancesOf, laterCauses, longestFaultMs } from '../../src/gameday/disturbances.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { faultEvents, memberState, runOf } from '../fixtures/run-builder.ts';

const steps: JournalEvent[] = [
  { type: 'step.started', t: 1000, step: 'Settle', role: { kind: 'steady' } },
  { type: 'step.ended', t: 4000, step: 'Settle', outcome: 'done' },
  { type: 'step.started', t: 4001, step: 'Act' },
];
const second: JournalEvent = { type: 'step.started', t: 4500, step: 'Repair' };
const last: JournalEvent = {
  type: 'step.started',
  t: 20_000,
  step: 'Compare',
  role: { kind: 'added' },
};
const restarts: JournalEvent[] = [
  memberState('m1', 'stopped', 5000),
  { type: 'observation', t: 5500, name: 'ended', member: 'm1', data: {} },
  memberState('m1', 'running', 7000),
  memberState('m2', 'stopped', 8000),
  memberState('m2', 'running', 11_000),
];

test.for([
  ['a step', [...steps, last], { injectingMs: 4001 }, 15_999],
  ['two steps', [...steps, second, last], { injectingMs: 4001 }, 15_500],
  ['no step', [...steps.slice(0, 2), last], { injectingMs: 4000, injectedMs: 20_000 }, 16_000],
  [
    'a step and its recovery',
    [...steps, { ...second, role: { kind: 'wait' } }, last],
    { injectingMs: 4001 },
    15_999,
  ],
  ['a step after a warm-up', [...steps.slice(0, 2), second, last], { injectingMs: 4500 }, 15_500],
  ['restarts', [...steps, ...restarts], { injectingMs: 4001 }, 3000],
  ['a step before restarts', [...steps, second, ...restarts], { injectingMs: 4001 }, 3000],
  [
    'a stop for good',
    [...steps, memberState('m1', 'killed', 5000), last],
    { injectingMs: 4001 },
    15_000,
  ],
  ['a fault', [...steps, ...restarts, ...faultEvents()], { injectedMs: 10_000 }, 10_050],
] as const)('tells when %s began to disturb, and for how long', ([, events, first, longestMs]) => {
  const found = disturbancesOf(runOf({ events: [...events] }));
  expect(found[0]).toMatchObject(first);
  expect(longestFaultMs(found)).toBe(longestMs);
});

test('gives each stop its own end, and lists later steps between them', () => {
  const events: JournalEvent[] = [
    ...steps,
    memberState('m1', 'running', 4100),
    memberState('m1', 'stopped', 5000),
    { ...second, t: 5100 },
    memberState('m2', 'stopped', 5200),
    { type: 'observation', t: 5300, name: 'ended', member: 'm2', data: {} },
    memberState('m2', 'running', 6000),
    memberState('m1', 'running', 7000),
    memberState('m1', 'killed', 8000),
    { type: 'observation', t: 8100, name: 'ended', member: 'm1', data: {} },
  ];
  expect(disturbancesOf(runOf({ events }))).toEqual([
    { injectingMs: 4001, injectedMs: 4001, endMs: 4001, isLasting: true },
    { injectingMs: 5000, injectedMs: 5000, endMs: 7000, isLasting: true },
    { injectingMs: 5100, injectedMs: 5100, endMs: 5100, isLasting: true },
    { injectingMs: 5200, injectedMs: 5300, endMs: 6000, isLasting: true },
    { injectingMs: 8000, injectedMs: 8100, endMs: 8100, isLasting: true },
  ]);
});

test('keeps a first step that follows a stop', () => {
  const events = [...steps.slice(0, 2), ...restarts, { ...second, t: 12_000 }];
  expect(disturbancesOf(runOf({ events })).at(-1)?.injectingMs).toBe(12_000);
});

test('after a fault, stops and steps with an effect are later causes, and waits are not', () => {
  const events: JournalEvent[] = [
    ...steps,
    ...restarts,
    ...faultEvents(),
    { ...second, t: 21_000 },
    memberState('m1', 'stopped', 22_000),
    { type: 'step.started', t: 23_000, step: 'Defragment', effect: 'members were defragmented' },
  ];
  expect(laterCauses(runOf({ events }))).toEqual([22_000, 23_000]);
});

test('a slow disk raises no alert after its member was killed', () => {
  const events = [...faultEvents({ name: 'disk-latency' }), memberState('m1', 'killed', 11_000)];
  expect(disturbancesOf(runOf({ events }))).toMatchObject([{ endMs: 11_000 }]);
});

test('a slow disk counts again once its member is back', () => {
  const restart = [memberState('m1', 'killed', 11_000), memberState('m1', 'starting', 11_500)];
  const events = [...faultEvents({ name: 'disk-latency' }), ...restart];
  expect(longestFaultMs(disturbancesOf(runOf({ events })))).toBe(8500);
});
