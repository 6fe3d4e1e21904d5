import { expect, test } from 'vitest';
import { membersDiffer } from '../../src/chaos/members-differ.ts';
import type { Stage } from '../../src/run/stage.ts';

/** A cluster whose members answer with these hashes, one after the other. */
function stageWith(
  hashes: Readonly<Record<string, readonly number[]>>,
  { version = '3.6.16', isShared = false } = {},
): Stage {
  const voters = Object.entries(hashes).map(([name, answers], index) => {
    const left = [...answers];
    return {
      name,
      image: { version: index === 0 ? '3.6.16' : version },
      admin: {
        status: async () => ({ revision: 7 }),
        countKeys: async () => 1,
        hashKv: async () => ({
          hash: left.length > 1 ? left.shift() : left[0],
          compactRevision: 3,
        }),
      },
    };
  });
  const stage: Partial<Record<keyof Stage, unknown>> = {
    cluster: { isShared, voters: () => voters },
    load: { run: async () => undefined },
  };
  return stage as Stage;
}

test('notices members that keep different data', async () => {
  expect(await membersDiffer(stageWith({ m1: [1], m2: [1], m3: [2] }))).toBe(true);
  expect(await membersDiffer(stageWith({ m1: [1], m2: [1], m3: [1] }))).toBe(false);
});

test('ignores a difference that passes, and one between versions', async () => {
  expect(await membersDiffer(stageWith({ m1: [1], m2: [2, 1] }))).toBe(false);
  expect(await membersDiffer(stageWith({ m1: [1], m2: [2] }, { version: '3.5.35' }))).toBe(false);
  expect(await membersDiffer(stageWith({ m1: [1], m2: [2] }, { isShared: true }))).toBe(false);
});
