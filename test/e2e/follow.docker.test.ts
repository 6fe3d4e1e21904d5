import { expect, test } from 'vitest';
import { followCluster, tryMoment } from '../fixtures/changes/try-moments.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

// `npm run soak:follow` replays 100 such moments, on three versions.
test('three moments equal the cluster, across a killed follower, a killed member and a partition', async () => {
  using output = temporaryFolder();
  const run = await followCluster(output.path);
  const tried = await Promise.all(run.samples.map((sample) => tryMoment(run, sample)));
  expect(tried.map(({ problems }) => problems)).toEqual([[], [], []]);
  expect(tried.filter(({ crossed }) => crossed > 0).length).toBeGreaterThanOrEqual(2);
  // The comparison rejects the keys of another revision.
  const [first, , last] = run.samples;
  const mixed = await tryMoment(run, { revision: first?.revision ?? 0, keys: last?.keys ?? [] });
  expect(mixed.problems).not.toEqual([]);
});
