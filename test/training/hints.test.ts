import { expect, test } from 'vitest';
import { exerciseOf } from '../../src/training/exercises.ts';

test.for([
  [[], true],
  [['NOSPACE'], false],
  [undefined, false],
] as const)('with the alarms %j, a hint says that there is none: %s', ([alarms, says]) => {
  const now = { running: [], leader: undefined, listed: [], alarms };
  const fitting = exerciseOf('writes-refused').hints.find(({ when }) => when?.(now, {}) ?? true);
  expect(fitting?.say[0]?.startsWith('No alarm')).toBe(says);
});
