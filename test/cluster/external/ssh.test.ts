import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openHostShell } from '../../../src/cluster/external/ssh.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

function fakeSsh(script: string): void {
  const folder = temporaryFolder();
  writeFileSync(join(folder.path, 'ssh'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    folder[Symbol.dispose]();
  });
}

test('does not explain a lost connection with the errors of earlier commands', async () => {
  fakeSsh('exec sh');
  await using shell = await openHostShell('h');
  await shell.run('echo Permission denied >&2');
  await expect(shell.run('kill -KILL $$')).rejects.toThrow(
    'The SSH connection to h has ended. Try',
  );
});

test('does not depend on the PATH and the locale of the login', async () => {
  fakeSsh('PATH=/usr/bin:/bin LC_ALL=de_DE.UTF-8 exec sh');
  await using shell = await openHostShell('h');
  expect(await shell.must('echo "$LC_ALL $PATH"')).toMatch(/^C .*:\/usr\/sbin:/);
});

test.for([
  ['root@h: Permission denied (publickey).', 'h refuses the login'],
  ['sudo: a password is required', 'sudo fails there (sudo: a password is required)'],
  ['sudo: sorry, you must have a tty to run sudo', 'you must have a tty'],
  ['sh: 1: exec: sudo: not found', 'sudo fails there (sh: 1: exec: sudo: not found)'],
  ['Could not chdir to home directory: Permission denied\nsudo: no', 'sudo fails there'],
  ['sudo: unable to resolve host h\nTimeout, server h not responding.', 'has ended: Timeout'],
  ['All use of sudo is logged.\nConnection closed by h', 'has ended: Connection closed'],
])('explains %j', async ([said, explanation]) => {
  fakeSsh(`echo '${said}' >&2`);
  await expect(openHostShell('h')).rejects.toThrow(explanation);
});
