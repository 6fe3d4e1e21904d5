import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Host } from '../../../src/repair/hosts/host.ts';
import { unitJoinCheck } from '../../../src/repair/replace/join-unit.ts';
import { programShell } from '../../../src/repair/shell.ts';
import { runCommand } from '../../../src/repair/step.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const check = (workingFolder: string, ...command: [string, ...string[]]) =>
  runCommand(
    unitJoinCheck(
      { files: programShell('h1', ['sh']) } as Host,
      { kind: 'unit', host: 'h1', unit: 'etcd.service', workingFolder },
      { command, environment: [] },
    ),
  );

test('refuses a program that is missing, or a script, which it does not run', async () => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'etcd'), '#!/bin/sh\nexit 0\n', { mode: 0o755 });
  await expect(check(folder.path, './etcd')).rejects.toThrow(
    'h1: ./etcd is a script, which may ignore the settings with which the member joins. Name the program etcd with its whole path in ExecStart of etcd.service.',
  );
  await expect(check(folder.path, '/opt/none/etcd')).rejects.toThrow(
    'drill finds no program /opt/none/etcd with which the member could join.',
  );
});

test('asks the program whether it accepts the flags', async () => {
  // Like etcd, Node parses all flags before it prints its version.
  await expect(check('/', process.execPath, '--no-warnings')).resolves.toBe('');
  await expect(check('/', process.execPath, '--c=x')).rejects.toThrow(
    /refuses the flags of etcd\.service: .*--c=x\. Correct them\./,
  );
});
