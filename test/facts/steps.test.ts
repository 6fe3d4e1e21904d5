import { expect, test } from 'vitest';
import { stepsOf } from '../../src/facts/steps.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';

test('steps with one title that overlap are told apart by their ids', () => {
  const step = 'Watch';
  const events: JournalEvent[] = [
    { type: 'step.started', t: 1, step, id: 'calm' },
    { type: 'step.started', t: 2, step, id: 'other' },
    { type: 'step.ended', t: 3, step, id: 'calm', outcome: 'done' },
    { type: 'step.ended', t: 4, step, id: 'other', outcome: 'done' },
  ];
  expect(stepsOf({ events }).map(({ id, endMs }) => `${id} ${endMs}`)).toEqual([
    'calm 3',
    'other 4',
  ]);
});

test('the end of a step without an id does not close its namesake that has one', () => {
  const step = 'Watch';
  const events: JournalEvent[] = [
    { type: 'step.started', t: 1, step },
    { type: 'step.started', t: 2, step, id: 'calm' },
    { type: 'step.ended', t: 3, step, outcome: 'done' },
    { type: 'step.ended', t: 4, step, id: 'calm', outcome: 'done' },
  ];
  expect(stepsOf({ events }).map(({ endMs }) => endMs)).toEqual([3, 4]);
});
