import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { prepareTraining } from '../../src/cli/train/start-training.ts';
import { exercises } from '../../src/training/exercises.ts';
import { trySolution, tryWrongFix } from '../../src/training/verify.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** `npm run test:training` verifies all. */
const always = ['missing-member'];
/** Exercises that the last commit touches. */
const changed = execFileSync(
  'git',
  [
    'show',
    '-m',
    '--first-parent',
    '--name-only',
    '--format=',
    '--diff-filter=AM',
    'HEAD',
    '--',
    'src/training/exercises',
  ],
  { encoding: 'utf8' },
)
  .split('\n')
  .filter(Boolean)
  .map((path) => basename(path, '.ts'))
  // `npm run test:kubernetes` verifies these.
  .filter((name) => !exercises[name]?.kubernetes);

test.each([...new Set([...always, ...changed])])(
  'solutions of %s repair the cluster, and wrong fixes do not',
  { timeout: 400_000 },
  async (name) => {
    using folder = temporaryFolder();
    const { exitCode, stdout, stderr } = await drill([
      'train',
      'verify',
      name,
      '--output',
      folder.path,
    ]);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    expect(stdout.match(/✓ Solution: /g)).toHaveLength(2);
    expect(stdout).toMatch(/✓ Wrong fix: .*`endpoint health` succeeds, lost writes: [1-9]/);
  },
);

test('a procedure that hangs neither repairs nor is rejected', { timeout: 200_000 }, async () => {
  using folder = temporaryFolder();
  const prepared = await prepareTraining('missing-member', (_, task) => task());
  const interrupt = new AbortController().signal;
  const plan = () => ({ ...prepared({ output: folder.path }), interrupt });
  const hangs = { title: 'Wait', commands: 'until false; do echo waiting; sleep 0.1; done' };
  const failed = { passed: false, detail: 'it did not end within 3 s' };
  expect(await trySolution(plan(), hangs, { waits: false, limitMs: 3000 })).toMatchObject(failed);
  expect(await tryWrongFix(plan(), hangs, 3000)).toMatchObject(failed);
});
