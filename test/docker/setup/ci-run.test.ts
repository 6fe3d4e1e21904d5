import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-drill-ci-'));
  mkdirSync(join(folder, '.ci'));
  copyFileSync(new URL('../../../.ci/run', import.meta.url), join(folder, '.ci/run'));
});
afterEach(() => rmSync(folder, { recursive: true }));

interface Steps {
  /** Exit codes. */
  readonly setup?: number;
  readonly lint?: number;
  readonly test?: number;
  /** Lines from `test/fixtures/file-results.ts`: seconds, passed, failed, file. */
  readonly results?: readonly string[];
}

/** Runs `.ci/run` with fake npm and drill commands that exit as given. */
async function ci({ setup = 0, lint = 0, test: status = 0, results = [] }: Steps) {
  const report = (lines: readonly string[]): string =>
    lines.map((line) => `echo '${line}' >> "$DRILL_TEST_RESULTS"`).join('; ') || 'true';
  program(
    'npm',
    `case "$*" in
      *lint) exit ${lint};;
      test\\ *) ${report(results)}; exit ${status};;
    esac`,
  );
  program('drill', `exit ${setup}`);
  const { stdout, exitCode } = await execa(join(folder, '.ci/run'), {
    reject: false,
    env: { PATH: `${folder}:${process.env['PATH']}` },
  });
  return { lastLine: stdout.split('\n').at(-1), exitCode, stdout };
}

test('counts tests and steps', async () => {
  const ended = await ci({ results: ['3 30 0 one', '5 10 0 two'] });
  expect(ended).toMatchObject({ lastLine: '42 passed, 0 failed', exitCode: 0 });
});

test('continues after a failed step, and exits with 1', async () => {
  const ended = await ci({ setup: 3, lint: 1, test: 1, results: ['3 30 0 one', '5 8 2 two'] });
  expect(ended).toMatchObject({ lastLine: '38 passed, 4 failed', exitCode: 1 });
});

test('counts a test run that exits with an error as a failure, even without a failed test', async () => {
  const ended = await ci({ test: 1, results: ['3 40 0 one'] });
  expect(ended).toMatchObject({ lastLine: '42 passed, 1 failed', exitCode: 1 });
});

test('fails without any tests', async () => {
  expect(await ci({})).toMatchObject({ lastLine: '2 passed, 1 failed', exitCode: 1 });
});

test('prints the ten slowest test files', async () => {
  const results = Array.from({ length: 12 }, (_, index) => `${100 + index} 1 0 file-${index}`);
  const { stdout } = await ci({ results });
  const [, slowest = ''] = stdout.split('== slowest test files, in seconds\n');
  expect(slowest.split('\n').slice(0, 11)).toEqual([
    ...results
      .toReversed()
      .slice(0, 10)
      .map((line) => line.replace(' 1 0', '')),
    '',
  ]);
});

function program(name: string, script: string): void {
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(folder, name), 0o755);
}
