import { expect, test } from 'vitest';
import { reset } from '../../src/faults/network/reset.ts';

test('a fault on links says that it needs both sides', () => {
  const untyped = reset as (...given: unknown[]) => unknown;
  expect(() => untyped([{ name: 'm1' }])).toThrow(
    '`reset` takes the members on both sides, but got 1 argument',
  );
});
