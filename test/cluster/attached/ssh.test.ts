import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openHostShell } from '../../../src/cluster/attached/ssh.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test('does not explain a lost connection with the errors of earlier commands', async () => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'ssh'), '#!/bin/sh\nexec sh\n', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using shell = await openHostShell('h');
  await shell.run('echo Permission denied >&2');
  await expect(shell.run('kill -KILL $$')).rejects.toThrow(
    'The SSH connection to h has ended. Try',
  );
});
