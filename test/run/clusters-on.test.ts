import { expect, test } from 'vitest';
import { clustersOn } from '../../src/run/clusters-on.ts';
import { capacity } from '../../src/index.ts';
import type { Cell } from '../../src/run/cells.ts';

const runOf = (drill: string) => {
  const assertions = drill === 'own-search' ? [capacity({ p99: '50ms', atLeast: 1 })] : [];
  const cell = { drill, scenario: { definition: { assertions } }, parameters: {} };
  return { settled: { cell: cell as unknown as Cell } };
};

test.for([
  [['kill', 'kill'], 16, 4],
  [['kill', 'kill'], 4, 2],
  [['throughput', 'throughput'], 16, 1],
  [['own-search', 'throughput'], 16, 1],
  [['kill', 'throughput'], 16, 4],
] as const)('%j on 8 cores with %i GiB run %i at a time', ([drills, gib, clusters]) => {
  expect(clustersOn({ cpus: 8, memoryBytes: gib * 2 ** 30 }, drills.map(runOf))).toBe(clusters);
});
