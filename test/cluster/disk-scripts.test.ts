import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { withTimeout } from '../../src/cluster/member-disk.ts';
import { lines } from '../fixtures/lines.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const run = (id: string, script: string) =>
  execa('sh', ['-c', withTimeout(`drill-test-${id}-${process.pid}`, script)], { reject: false });

describe.concurrent('a script with a timeout', () => {
  test('returns its output and exit code', async () => {
    expect(await run('ends', `echo "it's done"; echo but >&2; exit 7`)).toMatchObject({
      exitCode: 7,
      stdout: "it's done",
      stderr: 'but',
    });
  });

  test('is killed with its child processes, so that nothing runs later', async () => {
    using folder = temporaryFolder();
    const [late, back] = [join(folder.path, 'late'), join(folder.path, 'back')];
    const hang = `for i in $(seq 300); do [ -e ${back} ] || sleep 0.1; done`;
    // As with a hanging disk: the shell waits for a command, and then runs the next one.
    const script = `trap '' TERM; (${hang}; touch ${late}-below) & ${hang}; touch ${late}`;
    expect(await run('hangs', script)).toMatchObject({
      exitCode: 124,
      stdout: '',
      stderr: 'no result after 7 s, it was killed: does the disk hang?',
    });
    writeFileSync(back, '');
    await pause(1000);
    expect([late, `${late}-below`].filter((path) => existsSync(path))).toEqual([]);
  }, 30_000);

  test('times out by the clock, even if each sleep takes longer', async () => {
    const slowly = 'sleep() { command sleep 1; echo nap; }';
    const script = withTimeout(`drill-test-slow-${process.pid}`, 'exec sleep 25 >/dev/null 2>&1');
    const { exitCode, stdout } = await execa('sh', ['-c', `${slowly}\n${script}`], {
      reject: false,
    });
    expect(exitCode).toBe(124);
    expect(lines(stdout).length).toBeLessThan(12);
  }, 30_000);
});
