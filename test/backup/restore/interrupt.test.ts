import { chmodSync, globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readMembers } from '../../../src/backup/restore/planned-member.ts';
import { restoreFiles } from '../../../src/backup/restore/restore-files.ts';
import { eventually } from '../../../src/lib/wait.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** Creates a data directory, then hangs. */
const endless = `#!/bin/sh
for word; do case $word in --data-dir=*) mkdir "\${word#*=}" ;; esac; done
exec sleep 600
`;

test('an interrupt stops the tool and restores every directory', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, endless, 'etcdutl');
  chmodSync(path, 0o700);
  const dataDir = join(folder.path, 'm1');
  const interrupt = new AbortController();
  const tool = { kind: 'host', path, program: 'etcdutl', version: '3.7.3' } as const;
  const work = restoreFiles(
    {
      snapshot: '/nowhere.db',
      members: readMembers([`m1=http://127.0.0.1:1=${dataDir}`]),
      token: 'drill-test',
      tool: { ...tool, environment: [] },
    },
    interrupt.signal,
  );
  const wait = { subject: 'the data directory', withinMs: 10_000, code: 3 } as const;
  const begun = eventually(wait, () => globSync('.drill-restoring/*/', { cwd: dataDir })[0]);
  void begun.then(() => interrupt.abort(new Error('interrupted by SIGINT')));
  await expect(work).rejects.toThrow('interrupted by SIGINT');
  expect(readdirSync(folder.path)).toEqual(['etcdutl']);
});

test('puts nothing in place if the snapshot is no longer the one that was verified', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, endless.replace('exec sleep 600', ''), 'etcdutl');
  chmodSync(path, 0o700);
  const work = restoreFiles({
    snapshot: written(folder.path, goldenSnapshot('3.7.3'), 'latest.db'),
    sha256: '0'.repeat(64),
    members: readMembers([`m1=http://127.0.0.1:1=${join(folder.path, 'm1')}`]),
    token: 'drill-test',
    tool: { kind: 'host', path, program: 'etcdutl', version: '3.7.3', environment: [] },
  });
  await expect(work).rejects.toThrow('was replaced while drill used it');
  expect(readdirSync(folder.path)).toEqual(['etcdutl', 'latest.db']);
});
