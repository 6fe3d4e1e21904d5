import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Tool } from '../../../src/backup/restore/find-tool.ts';
import { refuseOccupied } from '../../../src/backup/restore/member-folders.ts';
import { localMembers, readMembers } from '../../../src/backup/restore/planned-member.ts';
import { restoreFiles } from '../../../src/backup/restore/restore-files.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const etcdUser = 1234;
const isRoot = process.geteuid?.() === 0;

/** Creates the files that `etcdutl snapshot restore` creates. */
const restores = `#!/bin/sh
for word; do case $word in
  --data-dir=*) mkdir -p "\${word#*=}/member/snap"; echo data > "\${word#*=}/member/snap/db";;
  --wal-dir=*) mkdir -p "\${word#*=}"; echo log > "\${word#*=}/0.wal";;
esac; done
`;

function toolIn(folder: string): Tool {
  const path = written(folder, restores, 'etcdutl');
  chmodSync(path, 0o700);
  return { kind: 'host', path, program: 'etcdutl', version: '3.7.3', environment: [] };
}

const membersAt = (data: string, wal: string) =>
  readMembers([`m1=http://127.0.0.1:1=${data}`], [`m1=${wal}`]);

test.skipIf(!isRoot)(
  'restored files belong to the owner of the folder, or of the one above a new folder',
  async () => {
    using folder = temporaryFolder();
    const home = join(folder.path, 'home of etcd');
    const wal = join(folder.path, 'wal');
    for (const path of [home, wal]) mkdirSync(path, { mode: 0o700 });
    chownSync(home, etcdUser, etcdUser);
    chownSync(wal, etcdUser + 1, etcdUser);
    const data = join(home, 'new/m1');
    const members = membersAt(data, wal);
    const tool = toolIn(folder.path);
    await restoreFiles({ snapshot: '/backup.db', members, token: 'drill-test', tool });
    const ownerOf = (path: string) => [statSync(path).uid, statSync(path).gid];
    for (const path of ['..', '', 'member', 'member/snap', 'member/snap/db'])
      expect(ownerOf(join(data, path)), path).toEqual([etcdUser, etcdUser]);
    expect(ownerOf(join(wal, '0.wal'))).toEqual([etcdUser + 1, etcdUser]);
    expect(readdirSync(data)).toEqual(['member']);
  },
);

test.skipIf(!isRoot)('refuses the folder of another user, unless root restores', () => {
  using folder = temporaryFolder();
  const data = join(folder.path, 'data');
  mkdirSync(data, { mode: 0o777 });
  chmodSync(folder.path, 0o755);
  const refuse = () => refuseOccupied(localMembers({ members: membersAt(data, `${data}-wal`) }));
  expect(refuse).not.toThrow();
  process.seteuid?.(etcdUser);
  try {
    expect(refuse).toThrow(
      `The data directory ${data} of m1 belongs to user 0, and only root can create files for another user: run the command as root, or as that user.`,
    );
  } finally {
    process.seteuid?.(0);
  }
});
