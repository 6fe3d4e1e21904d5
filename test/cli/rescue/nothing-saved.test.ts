import { chmodSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { examine, rescue } from '../../../src/backup/rescue/rescue.ts';
import { drill, drillHere } from '../../fixtures/drill.ts';
import { manifest } from '../../fixtures/rehearsal.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';
import { verifiedAt } from '../../fixtures/verified-at.ts';
import { withoutPrivileges } from '../../fixtures/without-privileges.ts';

/** A member, an empty folder for `--to`, and an etcd that runs `script` instead of a replay. */
function arrange(root: string, { script = 'exit 2', hasDatabase = true } = {}) {
  const [member, to] = [join(root, 'my member'), join(root, 'to')];
  for (const folder of [join(member, 'snap'), to]) mkdirSync(folder, { recursive: true });
  if (hasDatabase) written(join(member, 'snap'), goldenSnapshot().subarray(0, -32), 'db');
  const program = `#!/bin/sh\n[ "$1" != --version ] || exec echo 'etcd Version: 3.7.5'\n${script}\n`;
  const etcd = written(root, program, 'etcd');
  chmodSync(etcd, 0o700);
  return { member, to, words: ['rescue', member, '--to', to, '--etcd-program', etcd] };
}

test.for([
  ['is killed', 'kill -9 $$', 'The etcd of the replay was killed by signal 9'],
  ['fails', 'echo "fatal error: out of memory" >&2; exit 2', 'drill cannot tell whether the cause'],
] as const)('an etcd that %s says nothing about the data', async ([, script, cause]) => {
  using root = temporaryFolder();
  const { words, to } = arrange(root.path, { script });
  const { exitCode, stderr } = await drillHere(words);
  expect([exitCode, readdirSync(to)]).toEqual([3, []]);
  expect(stderr).toContain(cause);
});

test.skipIf(process.geteuid?.() !== 0)('a disk that fills during the replay is named', async () => {
  using root = temporaryFolder();
  const { words, to } = arrange(root.path, { script: 'cat /dev/zero >member/wal/0.tmp' });
  const mount = 'mount -t tmpfs -o size=4m tmpfs "$0"; exec "$@"';
  const { exitCode, stderr } = await drill(words, {
    under: ['unshare', '--mount', 'sh', '-ec', mount, to],
  });
  expect(exitCode).toBe(3);
  expect(stderr).toMatch(/filled up during the replay: .* use a folder on another disk\.$/);
});

test('a database that could not be copied is not taken for a lost one', async () => {
  using root = temporaryFolder();
  const { member, to } = arrange(root.path, { hasDatabase: false });
  const surroundings = { work: to, warn: expect.unreachable, etcdFor: () => expect.unreachable() };
  const source = { name: 'm1', dataFolder: member, unread: 'the database of m1' };
  await using examined = await examine([source], [to], Infinity, surroundings);
  await expect(rescue(examined, { to }, surroundings)).rejects.toMatchObject({
    code: 3,
    message:
      'Nothing was saved, because drill could not read the database of m1. Delete nothing. Remove the cause that the warnings name, and run the command again.',
  });
});

test('a backup that this user may not read is not taken for a useless one', async () => {
  using root = temporaryFolder();
  const { words, to } = arrange(root.path, { hasDatabase: false });
  const backup = written(to, goldenSnapshot());
  chmodSync(backup, 0);
  const { exitCode, stderr } = await drill(words, withoutPrivileges);
  expect(exitCode).toBe(3);
  expect(stderr).toMatch(/EACCES[^]*Nothing was saved, because drill could not read .*backup\.db/);
});

test('a folder that this user may not enter is not taken for a lost disk', async () => {
  using root = temporaryFolder();
  mkdirSync(join(root.path, 'copy'));
  mkdirSync(join(root.path, 'copy/etcd'), { mode: 0 });
  const words = ['rescue', join(root.path, 'copy'), '--to', join(root.path, 'to')];
  const { exitCode, stderr } = await drill(words, withoutPrivileges);
  chmodSync(join(root.path, 'copy/etcd'), 0o700);
  expect(exitCode).toBe(3);
  expect(stderr).toMatch(/Cannot read the files of .*EACCES/);
});

test.for([
  ['an earlier rescue', {}, 'rescued.db (revision'],
  ['no point in time', { isPointInTime: true }, 'Name a backup'],
] as const)('with unusable files, the advice names %s', async ([, more, advice]) => {
  using root = temporaryFolder();
  const { words, to } = arrange(root.path, { hasDatabase: false });
  const { summary } = await verifiedAt(written(to, goldenSnapshot(), 'rescued.db'));
  const { sizeBytes, sha256, revision, keys, members, version } = summary;
  const own = {
    ...manifest,
    sizeBytes,
    sha256,
    revision,
    keys,
    storageVersion: version,
    acknowledgedRevision: revision,
    member: { id: members[0]?.id, name: members[0]?.name },
    members: [],
    rescued: { logs: ['m1'], lastEntry: 9, doubts: [], ...more },
  };
  written(to, JSON.stringify(own), 'rescued.db.json');
  const { exitCode, stderr } = await drillHere(words);
  expect(exitCode).toBe(1);
  expect(stderr).toContain(advice);
});
