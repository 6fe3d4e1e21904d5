import { spawnSync } from 'node:child_process';
import { dirname, relative, resolve } from 'node:path';
import { Writable } from 'node:stream';
import { inspect } from 'node:util';
import { createVitest, type TestSpecification } from 'vitest/node';

/** Runs the unit tests that import a file, again and again in one process. */
export interface RelatedTests extends AsyncDisposable {
  /** Its own, those beside it, then the others: the first notices most, and is fast. Each names the first test file that fails with what the file contains. */
  readonly groups: readonly (() => Promise<string[]>)[];
}

/** A defect may loop for ever, which no timer in the same thread ends. */
const killWorkers = () => spawnSync('pkill', ['-9', '-P', `${process.pid}`, '-f', 'workers/forks']);
const loopsAfterMs = 120_000;

/** `file` is relative to the working directory. */
export async function relatedTests(file: string): Promise<RelatedTests> {
  const vitest = await createVitest(
    'test',
    { project: ['unit'], watch: false, bail: 1, related: [resolve(file)] },
    {},
    { stdout: nowhere, stderr: nowhere },
  );
  await vitest.standalone();
  const own = resolve('test', relative('src', file)).replace(/\.ts$/, '.test.ts');
  const distanceOf = ({ moduleId }: TestSpecification): number =>
    Number(moduleId !== own) + Number(dirname(moduleId) !== dirname(own));
  const related = await vitest.getRelevantTestSpecifications();
  const failing = async (some: TestSpecification[]): Promise<string[]> => {
    vitest.invalidateFile(resolve(file));
    using _ = setInterval(killWorkers, loopsAfterMs);
    const { testModules, unhandledErrors } = await vitest.runTestSpecifications(some);
    // vitest also returns the results of earlier runs, with another defect.
    const ran = testModules.filter((each) =>
      some.some(({ moduleId }) => moduleId === each.moduleId),
    );
    return [
      // After the first failure, a file with concurrent tests may stay pending, which counts as ok.
      ...ran
        .filter((each) => !each.ok() || each.state() === 'pending')
        .map(({ moduleId }) => moduleId),
      ...unhandledErrors.map((error) => inspect(error)),
    ];
  };
  /** A file that noticed one defect is likely to notice the next. */
  const untilFailure = async (some: TestSpecification[]): Promise<string[]> => {
    for (const [index, one] of some.entries()) {
      const failed = await failing([one]);
      if (failed.length === 0) continue;
      some.unshift(...some.splice(index, 1));
      return failed;
    }
    return [];
  };
  return {
    groups: [0, 1, 2]
      .map((distance) => related.filter((each) => distanceOf(each) === distance))
      .filter(({ length }) => length > 0)
      .map((some) => () => untilFailure(some)),
    [Symbol.asyncDispose]: () => vitest.close(),
  };
}

const nowhere = new Writable({ write: (_, __, done) => done() });
