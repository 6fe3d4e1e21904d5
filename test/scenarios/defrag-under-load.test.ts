import { expect, test } from 'vitest';
import { settled } from '../../src/run/cells.ts';
import defragUnderLoad from '../../src/scenarios/defrag-under-load.ts';
import { runOf } from '../fixtures/run-builder.ts';

const parametersOf = (live: number) => ({ megabytes: 64, live, compact: 'yes', hold: 0 }) as const;

test.for([
  [40, 41, 'held'],
  [40, 64, 'violated'],
  [1, 41, 'violated'],
] as const)(
  'with %d of 64 MiB live, a file of %d MiB afterwards is %s',
  ([live, after, status]) => {
    const checks = settled(defragUnderLoad.definition.assertions ?? [], {
      parameters: parametersOf(live),
    });
    const data = { startedMs: 0, durationMs: 1, beforeBytes: 64 << 20, afterBytes: after << 20 };
    const run = runOf({
      events: [{ type: 'observation', name: 'defragmented', t: 1, member: 'm1', data }],
    });
    expect(checks.find(({ name }) => name === 'space-reclaimed')?.judge(run).status).toBe(status);
  },
);

test.for([
  [64, 64, 44],
  [1000, 750, 700],
  [8, 5, 4],
] as const)('refuses %d MiB of which %d are live', async ([megabytes, live, most]) => {
  const parameters = { ...parametersOf(live), megabytes };
  await expect(defragUnderLoad.timeline({ parameters } as never)).rejects.toThrow(
    `Set \`live\` to ${most} or less`,
  );
});

test('the load writes nothing while the space is left unused', async () => {
  const done: string[] = [];
  const load = {
    run: async () => void done.push('wait'),
    whileIdle: (body: () => unknown) => done.push('idle') && body(),
  };
  const step = ({ id }: { id?: string }, body: () => unknown) => id === 'unused' && body();
  const cluster = { leader: async () => ({}), except: () => [] };
  const parameters = { ...parametersOf(1), hold: 100_000 };
  await defragUnderLoad.timeline({ cluster, load, step, parameters } as never);
  expect(done.slice(0, 2)).toEqual(['idle', 'wait']);
});
