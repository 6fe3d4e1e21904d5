import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { openGate } from '../../src/load/gate.ts';

test('stays closed until every hold is released', async () => {
  const gate = openGate();
  const [idle, epoch] = [gate.hold(), gate.hold()];
  const passed = gate.passed().then(() => 'open');
  epoch();
  epoch();
  expect(await Promise.race([passed, nextTurn('closed')])).toBe('closed');
  idle();
  expect(await passed).toBe('open');
});
