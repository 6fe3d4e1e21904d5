import { expect, test } from 'vitest';
import { choose, skippedLine } from '../../src/cli/clean.ts';

test.each([
  ['alive', 'skipped r1: it is alive'],
  ['kept', 'skipped r1: it is kept'],
  ['silent', 'skipped r1: it does not answer, but may be alive; remove it with `drill clean r1`'],
] as const)('skips a run that is %s, and prints the reason', (state, line) => {
  expect(skippedLine({ run: 'r1', state })).toBe(line);
});

test('removes crashed runs, the named ones, or all', () => {
  const states = ['alive', 'kept', 'silent', 'dead'] as const;
  const runs = states.map((state) => ({ run: state, state }));
  const chosen = (names: string[], all = false) => choose(runs, names, all).map(({ run }) => run);
  expect(chosen([])).toEqual(['dead']);
  expect(chosen(['alive'])).toEqual(['alive']);
  expect(chosen([], true)).toEqual(states);
  expect(chosen(['kept'], true)).toEqual(['kept']);
});
