import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Host } from '../../src/repair/hosts/host.ts';
import { restoringFromHere } from '../../src/repair/restore/stage-from-here.ts';
import { programShell, type Shell } from '../../src/repair/shell.ts';
import { runCommand } from '../../src/repair/step.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const restores = `#!/bin/sh
for word; do case $word in --data-dir=*) snap=\${word#*=}/member/snap ;; esac; done
mkdir -p "$snap"; echo database >"$snap/db"`;

async function stageOn(files: Shell): Promise<string> {
  using folder = temporaryFolder();
  const bytes = goldenSnapshot();
  const backup = { path: written(folder.path, bytes), sha256: bytes.subarray(-32).toString('hex') };
  const path = written(folder.path, restores, 'etcdutl');
  chmodSync(path, 0o700);
  const release = { program: 'etcdutl', version: '3.7.3' } as const;
  const tool = { kind: 'host', path, ...release, environment: [] } as const;
  const cluster = { members: [], token: 'drill-test', ...release };
  const restore = { backup, cluster, name: 'm1', tool };
  return await runCommand(restoringFromHere({ files } as Host, restore, join(folder.path, 'to')));
}

test('a file that arrives on the host cut off is refused', async () => {
  await stageOn(programShell('m1', ['sh']));
  const cutting = programShell('m1', ['sh', '-c', 'head -c 3 | sh "$@"', '-']);
  await expect(stageOn(cutting)).rejects.toThrow('snap/db was damaged on its way to this host');
});
