import { execa } from 'execa';
import { expect, test } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };

// `.ci/run` adds projects to this command, and their settings can hide a mistake.
test('`npm test` runs tests without further projects', { tags: ['programs'] }, async () => {
  const afterSetup = manifest.scripts.test.split(' && ').at(-1);
  const { exitCode, all } = await execa(`${afterSetup} test/lib/duration.test.ts`, {
    shell: true,
    all: true,
    reject: false,
  });
  expect(exitCode, all).toBe(0);
});
