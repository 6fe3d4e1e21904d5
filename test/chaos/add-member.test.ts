import { expect, test } from 'vitest';
import { operations } from '../../src/chaos/operations.ts';

test('a new member runs the newest etcd of the cluster, whose other members may be upgraded meanwhile', async () => {
  const image = { version: '3.7.3' };
  const added: unknown[] = [];
  const cluster = {
    voters: () => [{ image: { version: '3.6.16' } }, { image }],
    add: async (options: unknown) => (added.push(options), { start: async () => undefined }),
    promote: async () => ({ caughtUpMs: 0 }),
  };
  const stage = { cluster, observe: () => undefined };
  await operations['add-member'].perform(stage as never, {} as never, {}, () => 0);
  expect(added).toEqual([{ learner: true, start: false, image }]);
});
