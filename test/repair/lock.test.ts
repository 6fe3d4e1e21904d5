import { readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import type { Host } from '../../src/repair/hosts/host.ts';
import { lockStep, newLock } from '../../src/repair/lock.ts';
import { programShell, type Shell } from '../../src/repair/shell.ts';
import { runCommand } from '../../src/repair/step.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

async function take(
  dataFolder: string,
  held: AsyncDisposableStack,
  files = programShell('m1', ['sh']),
) {
  const member = { dataFolder, logFolder: `${dataFolder}/member/wal` };
  const host = { member, files } as Host;
  const locked = { hosts: [{ host, guard: [] }], answering: [], locators: [] };
  const { commands = [] } = lockStep(newLock('restore', false, held), locked);
  for (const command of commands.flat()) await runCommand(command);
}

test('a lock is renewed while its owner lives, and goes with it', async () => {
  using folder = temporaryFolder();
  {
    await using owner = new AsyncDisposableStack();
    await take(folder.path, owner);
    const files = readdirSync(folder.path);
    await using other = new AsyncDisposableStack();
    await expect(take(folder.path, other)).rejects.toThrow('Another repair is running');
    await other.disposeAsync();
    expect(readdirSync(folder.path)).toEqual(files);
  }
  expect(readdirSync(folder.path)).toEqual([]);
});

test('a lock that is not renewed lapses after 30 s', async () => {
  using folder = temporaryFolder();
  const [path, renewedAt] = [join(folder.path, 'drill-lock.dead'), new Date(Date.now() - 28_000)];
  writeFileSync(path, '');
  utimesSync(path, renewedAt, renewedAt);
  await using owner = new AsyncDisposableStack();
  await take(folder.path, owner);
  // The shell counts whole seconds.
  expect(Date.now() - renewedAt.getTime()).toBeGreaterThan(29_000);
  expect(readdirSync(folder.path)).toEqual([expect.stringMatching(/^drill-lock\.restore-on-/)]);
});

test('a lock lapses when its connection ends, and is renewed over a new one', async () => {
  using folder = temporaryFolder();
  const real = programShell('m1', ['sh']);
  const first = new PassThrough();
  const connections = [first];
  const files: Shell = {
    ...real,
    run: ({ input, ...request }) =>
      real.run({ ...request, ...(input && { input: connections.pop() ?? input }) }),
  };
  await using owner = new AsyncDisposableStack();
  await take(folder.path, owner, files);
  const yearOfLock = () =>
    statSync(join(folder.path, ...readdirSync(folder.path))).mtime.getFullYear();
  first.end();
  await vi.waitFor(() => expect(yearOfLock()).toBe(2000), { timeout: 20_000, interval: 20 });
  await vi.waitFor(() => expect(yearOfLock()).toBeGreaterThan(2000), { timeout: 20_000 });
});
