import { expect, test } from 'vitest';
import { hasProgram, runProgram } from '../../../src/docker/setup/run-program.ts';

test('returns the output', async () => {
  const args = ['-c', 'echo "$0 $GREETING"', 'sh'];
  expect(await runProgram('sh', args, { env: { GREETING: 'hello' } })).toBe('sh hello\n');
});

test('reports a failed program with the end of its output', async () => {
  await expect(runProgram('sh', ['-c', 'echo out; echo err >&2; exit 9'])).rejects.toThrow(
    "`sh -c 'echo out; echo err >&2; exit 9'` failed (exit code 9). Last lines of its output:\nout\n\nerr",
  );
});

test('names a missing program', async () => {
  expect(hasProgram('sh')).toBe(true);
  expect(hasProgram('no-such-program')).toBe(false);
  await expect(runProgram('no-such-program', ['version'])).rejects.toThrow(
    '`no-such-program` is not installed.',
  );
});
