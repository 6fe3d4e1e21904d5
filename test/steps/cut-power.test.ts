import { expect, test, vi } from 'vitest';
import type { Stage } from '../../src/run/stage.ts';
import { cutPower } from '../../src/steps/cut-power.ts';

test('what happens meanwhile also happens without power cuts', async () => {
  const meanwhile = vi.fn<() => Promise<void>>(async () => undefined);
  await cutPower({} as Stage, 0, meanwhile);
  expect(meanwhile).toHaveBeenCalledOnce();
});
