import { expect, test } from 'vitest';
import { disturbancesOf } from '../../src/gameday/disturbances.ts';
import { longestFaultMs } from '../../src/gameday/expect-alert.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { steadyStep } from '../../src/run/timeline.ts';
import { faultEvents, memberState, runOf } from '../fixtures/run-builder.ts';

const steps: JournalEvent[] = [
  { type: 'step.started', t: 1000, step: steadyStep },
  { type: 'step.ended', t: 4000, step: steadyStep, outcome: 'done' },
  { type: 'step.started', t: 4001, step: 'Act' },
];
const second: JournalEvent = { type: 'step.started', t: 4500, step: 'Repair' };
const restarts: JournalEvent[] = [
  memberState('m1', 'stopped', 5000),
  { type: 'observation', t: 5500, name: 'ended', member: 'm1', data: {} },
  memberState('m1', 'running', 7000),
  memberState('m2', 'stopped', 8000),
  memberState('m2', 'running', 11_000),
];

test.for([
  ['a step', steps, { injectingMs: 4000 }, Infinity],
  ['restarts', [...steps, ...restarts], { injectingMs: 5000, injectedMs: 5500 }, 3000],
  ['a step before restarts', [...steps, second, ...restarts], { injectingMs: 4000 }, Infinity],
  [
    'a stop for good',
    [...steps, memberState('m1', 'killed', 5000)],
    { injectingMs: 5000 },
    Infinity,
  ],
  ['a fault', [...steps, ...restarts, ...faultEvents()], { injectedMs: 10_000 }, 10_050],
] as const)('tells when %s began to disturb, and for how long', ([, events, first, longestMs]) => {
  const found = disturbancesOf(runOf({ events: [...events] }));
  expect(found[0]).toMatchObject(first);
  expect(longestFaultMs(found)).toBe(longestMs);
});
