import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { reorder } from '../../../src/faults/network/reorder.ts';

test('tells the checks how long it delays packets', () => {
  const [from, to] = ['m1', 'm2'].map((name) => [{ name, address: name } as Member]);
  const { atTimes } = reorder(from!, to!, { delay: '1500ms' });
  expect(atTimes).toEqual({ delays: [{ from: 'm1', to: 'm2', delayMs: 1500 }] });
});
