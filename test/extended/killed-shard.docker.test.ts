import { existsSync, globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { onEngine } from '../fixtures/docker/docker.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';
import { until } from '../fixtures/until.ts';

/** None of its checks has a time limit that a slow machine could miss. With `ENDLESS`, it cannot end before it is killed. */
const load = `import { durable, scenario } from 'etcd-drill';
export default scenario(
  { summary: 'Only load.', assertions: [durable()] },
  async ({ load }) => {
    do await load.run('1s');
    while (process.env.ENDLESS);
  },
);
`;
/** A killed command ends its runs, which revert and remove everything. */
const endsWithinMs = 30_000;

let output: string;
beforeAll(async () => {
  output = await mkdtemp(join(tmpdir(), 'drill-matrix-'));
});
afterAll(() => rm(output, { recursive: true }));

const journals = (folder: string): string[] => globSync(join(folder, '**/journal.jsonl'));

test('a killed shard makes the merged result red and leaves nothing; run again, it is green', async () => {
  await using one = await scenarioFile('one', load);
  await using other = await scenarioFile('other', load);
  const words = ['run', one.path, other.path];
  const shards = ['1/2', '2/2'].map((shard) => ({ shard, folder: join(output, shard[0] ?? '') }));
  const [first, second] = shards.map(({ shard, folder }) => [
    ...words,
    '--shard',
    shard,
    '--output',
    folder,
  ]);
  const { exitCode, stdout } = await drill(first ?? []);
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toContain('PASSED  1 cell: 1 passed.');
  const killed = startDrill(second ?? [], { env: { ENDLESS: '1' } });
  const journal = await until('the load of the second shard', 60_000, () =>
    journals(shards[1]?.folder ?? '').find((path) =>
      readFileSync(path, 'utf8').includes('"load.started"'),
    ),
  );
  killed.signal('SIGKILL');
  // Its containers are removed while it is judged, and either may end first.
  await until('the end of its run', endsWithinMs, async () => {
    const isJudged = existsSync(join(dirname(journal), 'run.json'));
    return (isJudged && (await onEngine(basename(dirname(journal)))).length === 0) || undefined;
  });

  const merge = ['merge', output, '--output', join(output, 'merged')];
  const red = await drill(merge);
  expect(red.stdout).toMatch(/^COULD NOT RUN {2}2 cells: 1 interrupted and 1 passed\.$/m);
  expect(red.exitCode).toBe(3);

  const resume = dirname(dirname(journal));
  const again = await drill([...(second ?? []), '--resume', resume]);
  expect(again.exitCode, again.stdout).toBe(0);
  expect(again.stdout).toContain('1 run');
  const reseeded = await drill([...(second ?? []), '--resume', resume, '--seed', '77']);
  expect(reseeded.stdout).toContain('`--seed 77` has no effect');
  const green = await drill(merge);
  expect(green.stdout).toContain('PASSED  2 cells: 2 passed.');
  expect(green.exitCode).toBe(0);
});
