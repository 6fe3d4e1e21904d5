import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('commands exit without an error if their reader closes the pipe', async () => {
  const script = `"$0" list --json | head -c 1 >/dev/null; exit "\${PIPESTATUS[0]}"`;
  const { exitCode, stderr } = await inShell(script);
  expect(stderr).toBe('');
  expect(exitCode).toBe(0);
});

test.runIf(process.platform === 'linux')('output to a full disk exits 3', async () => {
  const { exitCode, stderr } = await inShell('"$0" list --json >/dev/full');
  expect(stderr).toBe(
    'drill: The output is incomplete: ENOSPC: no space left on device, write. Free some space, or redirect it elsewhere.',
  );
  expect(exitCode).toBe(3);
});

test('output that fits only in part exits 3', async () => {
  using folder = temporaryFolder();
  const file = join(folder.path, 'drills.json');
  const script = `trap '' XFSZ; ulimit -f 1; "$0" list --json >"$1"`;
  const { exitCode, stderr } = await inShell(script, file);
  expect(statSync(file).size).toBe(1024);
  expect(stderr).toContain('The output is incomplete: EFBIG');
  expect(exitCode).toBe(3);
});

const inShell = (script: string, ...words: string[]) =>
  execa('bash', ['-c', script, resolve('drill'), ...words], { reject: false });
