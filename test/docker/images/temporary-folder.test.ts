import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { withTemporaryFolder } from '../../../src/docker/images/temporary-folder.ts';

test('removes the folder after use, even after an error', async () => {
  const folder = await withTemporaryFolder('test', async (used) => {
    expect(existsSync(used)).toBe(true);
    return used;
  });
  expect(existsSync(folder)).toBe(false);
  const failed = withTemporaryFolder('test', () => Promise.reject(new Error('no disk')));
  await expect(failed).rejects.toThrow('no disk');
});

/** Prints its folder and the PID of a program that runs in it. */
const script = `
import { setTimeout } from 'node:timers/promises';
import { existsSync, readFileSync } from 'node:fs';
import { withTemporaryFolder } from './src/docker/images/temporary-folder.ts';
import { runProgram } from './src/docker/setup/run-program.ts';
await withTemporaryFolder('test', async (folder, signal) => {
  const program = runProgram('sh', ['-c', 'echo $$ >pid; exec sleep 300'], { cwd: folder, signal });
  const pid = () => (existsSync(folder + '/pid') ? readFileSync(folder + '/pid', 'utf8') : '');
  while (pid() === '') await setTimeout(10);
  console.log(folder + ' ' + pid());
  await program;
});`;

test.each(['SIGINT', 'SIGTERM'] as const)(
  '%s removes the folder and kills its program',
  async (signal) => {
    const root = fileURLToPath(new URL('../../..', import.meta.url));
    const child = execa(process.execPath, ['--input-type=module', '-e', script], {
      cwd: root,
      reject: false,
    });
    const [folder = '', pid = ''] = await new Promise<string[]>((resolve) =>
      child.stdout.once('data', (line: Buffer) => resolve(line.toString().trim().split(' '))),
    );
    expect(existsSync(folder)).toBe(true);
    child.kill(signal);
    expect((await child).signal).toBe(signal);
    expect(existsSync(folder)).toBe(false);
    await expect.poll(() => existsSync(`/proc/${pid}`), { timeout: 20_000 }).toBe(false);
  },
  30_000,
);
