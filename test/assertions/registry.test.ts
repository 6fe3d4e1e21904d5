import { expect, test } from 'vitest';
import { elects } from '../../src/assertions/elects.ts';
import { exercised } from '../../src/assertions/exercised.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import { assertionsFrom } from '../../src/assertions/registry.ts';

test('restores assertions from their stored names and options', () => {
  const made = [elects(), elects({ within: '3s' }), exercised(), recoversWithin('10s')];
  const stored = made.map(({ name, options }) => ({ name, options }));
  expect(assertionsFrom(stored).map(({ name, options }) => ({ name, options }))).toEqual(stored);
});

test('suggests the nearest name for an unknown one', () => {
  expect(() => assertionsFrom([{ name: 'durabel', options: {} }])).toThrow(
    'There is no assertion `durabel`: did you mean `durable`?',
  );
});

test('rejects an invalid option by name', () => {
  expect(() => assertionsFrom([{ name: 'elects', options: { withinMs: 5 } }])).toThrow(
    'The options of assertion "elects" are wrong ({"withinMs":5}): ✖ Unrecognized key: "withinMs"',
  );
});
