import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';

/** Commands and their exact errors. */
const refused: readonly (readonly [words: string, message: string])[] = [
  [
    'run partitoin',
    'There is no drill or scenario file `partitoin`. Did you mean `partition`? See `drill list`.',
  ],
  ['runn partition', 'There is no command `runn`: did you mean `run`? See `drill --help`.'],
  ['run', 'Name a drill to run, for example `drill run partition`; see `drill list`.'],
  [
    'run partition --membrs 3',
    'There is no flag `--membrs`: did you mean `--members`? See `drill run --help`.',
  ],
  [
    'run partition --set hodl=1s',
    'partition has no parameter `hodl`: did you mean `hold`? Available: mode, target, joins, direction, scope, hold, heal.',
  ],
  [
    'run partition --set target=leadr',
    '`--set target=leadr`: expected one of leader, follower, minority, majority; the nearest is `leader`.',
  ],
  ['run partition --set hold', '`--set hold` has no value. Use `--set hold=…`.'],
  [
    'run partition --set hold=ten',
    '`--set hold=ten`: expected a number with `ms`, `s`, `m` or `h`, for example 10s.',
  ],
  ['run partition --set', '`--set` needs a value. See `drill run --help`.'],
  ['run partition --members 0', '`--members 0`: expected a whole number from 1 to 9.'],
  ['run partition --members three', '`--members three`: expected a whole number from 1 to 9.'],
  ['run kill --resume nowhere', '`--resume nowhere`: there is no such folder.'],
  [
    'run kill --resume reports/sample',
    '`--resume reports/sample`: the folder has no `plan.json`. Name a `matrix-…` or `compare-…` folder.',
  ],
  ['merge', 'Name the folders to merge, for example `drill merge results`.'],
  ['run partition --seed 3 --seed 5', '`--seed` is given 2 times: give one value.'],
  ['run partition --seed abc', '`--seed abc`: expected a whole number from 0 to 2147483647.'],
  [
    'run partition --timeout 8',
    '`--timeout 8`: expected a number with `ms`, `s`, `m` or `h`, for example 10s.',
  ],
  [
    'run partition --reporter xml',
    'There is no reporter `xml`. Reporters: html, json, junit, github, terminal.',
  ],
  ['run --grep nothing-has-this', 'No drill matches `--grep nothing-has-this`: see `drill list`.'],
];

// No engine answers in these tests, so every error comes before the first request to it.
describe('rejects before anything starts', () => {
  test.each(refused)('drill %s', async (words, message) => {
    expect(await drillHere(words.split(' '))).toEqual({
      exitCode: 3,
      stdout: '',
      stderr: `drill: ${message}`,
    });
  });

  test('an output folder that is not writable', async () => {
    await using cwd = await mkdtempDisposable(join(tmpdir(), 'drill-e2e-'));
    const file = join(cwd.path, 'a-file');
    await writeFile(file, '');
    const output = join(file, 'reports');
    expect(await drillHere(['run', 'partition', '--output', output])).toEqual({
      exitCode: 3,
      stdout: '',
      stderr:
        `drill: Cannot write to ${output}: ENOTDIR: not a directory, mkdir '${output}'. ` +
        'Choose another folder with `--output`.',
    });
  });

  test('an engine in DOCKER_HOST that does not answer, without trying another one', async () => {
    await using cwd = await mkdtempDisposable(join(tmpdir(), 'drill-e2e-'));
    expect(await drillHere(['run', 'partition', '--output', cwd.path])).toEqual({
      exitCode: 3,
      stdout: '',
      stderr:
        'drill: DOCKER_HOST=tcp://127.0.0.1:1 does not answer: connect ECONNREFUSED 127.0.0.1:1. ' +
        'Start that engine, or choose another with DOCKER_HOST or DOCKER_CONTEXT.',
    });
  });
});
