import { truncateSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const nowhere = ['--endpoints', '127.0.0.1:1'];

const commands: Record<string, (path: string) => string[]> = {
  'cluster.yaml': (path) => ['diagnose', '--on', path],
  'plan.yaml': (path) => ['gameday', 'check', path],
  'scenario.ts': (path) => ['run', path],
  'password.txt': (path) => ['diagnose', ...nowhere, '--user', 'root', '--password-file', path],
  'history.log': (path) => ['check', '--format', 'jepsen-register', path],
};

describe.for(Object.entries(commands))('%s', ([name, words]) => {
  test('is refused unread if it is too large', async () => {
    using folder = temporaryFolder();
    const path = written(folder.path, '', name);
    truncateSync(path, 3 * 1024 ** 3);
    const { exitCode, stderr } = await drillHere(words(path));
    expect(stderr).toContain(`${name} is too large: 3 GiB (limit `);
    expect(exitCode).toBe(3);
  });

  test('is refused without a quote from it if it is not UTF-8', async () => {
    using folder = temporaryFolder();
    const path = written(folder.path, Buffer.from('name: Übung: top-secret', 'latin1'), name);
    const { exitCode, stderr } = await drillHere(words(path));
    expect(stderr).toContain(`${name} is not UTF-8 text.`);
    expect(stderr).not.toContain('top-secret');
    expect(exitCode).toBe(3);
  });
});
