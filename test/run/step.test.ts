import { expect, test } from 'vitest';
import { DrillError, exitCode } from '../../src/lib/errors.ts';
import { FaultNotVerified } from '../../src/cluster/fault.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { performStep, requireEnded, stepsOf } from '../../src/run/step.ts';

/** A journal whose clock advances by 10 ms per event. */
function journal() {
  const events: JournalEvent[] = [];
  return { events, nowMs: () => events.length * 10, write: (event: JournalEvent) => void events.push(event) }; // oxfmt-ignore
}

test('records the start and end of a step', async () => {
  const to = journal();
  expect(
    await performStep({ id: 'a', title: 'go', role: { kind: 'phase' } }, to, async () => 7),
  ).toBe(7);
  expect(to.events).toEqual([
    { type: 'step.started', t: 0, step: 'go', id: 'a', role: { kind: 'phase' } },
    { type: 'step.ended', t: 10, step: 'go', id: 'a', outcome: 'done' },
  ]);
});

test.each<[Error, number]>([
  [new DrillError('it failed', exitCode.violated), 1],
  [new DrillError('it failed', exitCode.inconclusive), 2],
  [new FaultNotVerified('it failed'), 2],
  [new DrillError('it failed'), 3],
  [new DrillError('it failed', exitCode.interrupted), 3],
  [new Error('it failed'), 3],
  [
    new SuppressedError(new Error('a heal'), new DrillError('x', exitCode.violated), 'it failed'),
    1,
  ],
])('records a failed step with the exit code of the run: %s', async (error, code) => {
  const to = journal();
  const failing = performStep({ title: 'go' }, to, async () => {
    throw error;
  });
  await expect(failing).rejects.toBe(error);
  expect(to.events.at(-1)).toEqual({
    type: 'step.ended',
    t: 10,
    step: 'go',
    outcome: 'failed',
    error: 'it failed',
    exitCode: code,
  });
});

test.each([Date.now(), NaN])(
  'refuses a recovery of an outage that began at %s',
  async (sinceMs) => {
    const to = journal();
    const { recovery } = stepsOf(to, () => undefined);
    await expect(recovery('Restore', sinceMs, async () => 7)).rejects.toThrow(
      `recovery got ${sinceMs} as the start of the outage, which is not in the past: take it from \`nowMs()\` of the stage.`,
    );
    expect(to.events).toEqual([]);
    expect(await recovery('Restore', 0, async () => 7)).toBe(7);
  },
);

test('a scenario that ends before one of its steps is inconclusive', async () => {
  const to = journal();
  const verified = performStep({ title: 'Verify' }, to, async () => undefined);
  expect(() => requireEnded(to)).toThrow(expect.objectContaining({ code: exitCode.inconclusive }));
  await verified;
  expect(() => requireEnded(to)).not.toThrow();
});
