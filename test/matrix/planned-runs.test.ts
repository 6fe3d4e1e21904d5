import { describe, expect, test } from 'vitest';
import { plannedRuns, readShard } from '../../src/matrix/planned-runs.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { settleRun } from '../../src/cli/settle-run.ts';

const planned = async (words: readonly string[], repeat = 1, shards = 1) =>
  plannedRuns(await settleRun(readFlags('run', runFlags, words), {}), repeat, shards);

test('every combination of drill, size and version is a cell, and each repetition has another seed', async () => {
  const words = [
    'kill',
    'pause',
    '--members',
    '3',
    '--members',
    '5',
    '--etcd',
    '3.6.16',
    '--etcd',
    '3.7.3',
  ];
  const runs = await planned([...words, '--seed', '7'], 2);
  expect(runs).toHaveLength(16);
  expect(runs.slice(0, 3).map(({ settled, seed }) => [settled.id, seed])).toEqual([
    ['kill members=3 etcd=3.6.16', 7],
    ['kill members=3 etcd=3.7.3', 7],
    ['kill members=5 etcd=3.6.16', 7],
  ]);
  // A B, then B A: a machine that slows down treats both alike.
  expect(runs.at(-1)).toMatchObject({ seed: 8, settled: { id: 'kill members=3 etcd=3.6.16' } });
});

test('the name of a cell has the parameters that differ from the defaults', async () => {
  const [run] = await planned(['partition', '--set', 'target=majority', '--set', 'hold=10s']);
  expect(run?.settled.id).toBe('partition target=majority members=3 etcd=3.7.5');
});

test('a drill that chooses its versions runs once', async () => {
  const runs = await planned(['rolling-upgrade', '--etcd', '3.6.16', '--etcd', '3.7.3']);
  expect(runs.map(({ settled }) => settled.id)).toEqual(['rolling-upgrade members=3 etcd=own']);
});

describe('shards', () => {
  test('get every run once, and about the same work', async () => {
    const runs = await planned(['*'], 1, 4);
    const work = [1, 2, 3, 4].map((shard) =>
      runs.filter((run) => run.shard === shard).reduce((sum, { seconds }) => sum + seconds, 0),
    );
    expect(Math.max(...work) - Math.min(...work)).toBeLessThan(20);
    expect(runs.every(({ shard }) => shard >= 1 && shard <= 4)).toBe(true);
  });

  test.each(['0/2', '3/2', '1', 'a/b'])('rejects --shard %s', (text) => {
    expect(() => readShard(text)).toThrow(
      `\`--shard ${text}\`: expected the part and the number of parts`,
    );
  });
});
