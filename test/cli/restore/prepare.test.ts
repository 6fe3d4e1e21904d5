import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { drill, drillHere } from '../../fixtures/drill.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** A backup, and a tool that leaves this database if it is asked to raise the revision by 1000. */
function machineWith(made: Buffer, version = '3.7.3') {
  const [tools, folder] = [temporaryFolder(), temporaryFolder()];
  onTestFinished(() => [tools, folder].forEach((each) => each[Symbol.dispose]()));
  const database = written(tools.path, made.subarray(0, -32));
  const tool = join(tools.path, 'etcdutl');
  const script = `#!/bin/sh
echo etcdutl version: ${version}
case $* in *'--bump-revision=1000 --mark-compacted') ;; *) exit 0 ;; esac
for word; do case $word in --data-dir=*) snap=\${word#*=}/member/snap ;; esac; done
install -D -m 600 ${database} "$snap/db"`;
  writeFileSync(tool, script, { mode: 0o700 });
  const backup = written(folder.path, goldenSnapshot(), "monday's backup.db");
  const flags = ['--etcdutl', tool, '--bump-revision', '1000'];
  return {
    folder: folder.path,
    backup,
    tools: tools.path,
    prepare: (name: string) =>
      drillHere(['restore', backup, '--prepare', join(folder.path, name), ...flags]),
  };
}

test('writes one private file with its checksum, and says that it serves one restore', async () => {
  const { folder, prepare } = machineWith(goldenSnapshot('prepared'));
  const { exitCode, stdout, stderr } = await prepare('restore.db');
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toMatch(/191 keys at revision 1010.*It serves one restore/s);
  const file = join(folder, 'restore.db');
  expect(readFileSync(file).equals(goldenSnapshot('prepared'))).toBe(true);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder)).toEqual(["monday's backup.db", 'restore.db']);
});

test.each([
  ['has not raised the revision', '3.7.3', 'restore.db', 'expected 191 keys at 1010'],
  ['cannot raise it', '3.5.9', 'restore.db', 'etcdutl 3.5.9 cannot raise the revision'],
  ['has no folder to write to', '3.7.3', 'missing/restore.db', 'Cannot write'],
])('leaves no file if the tool %s', async (_, version, name, message) => {
  const { folder, prepare } = machineWith(goldenSnapshot(), version);
  expect(await prepare(name)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(message),
  });
  expect(readdirSync(folder)).toEqual(["monday's backup.db"]);
});

test('takes no tool of a newer minor version unless it is named', async () => {
  const { folder, backup, tools } = machineWith(goldenSnapshot('prepared'), '3.8.0');
  const env = { PATH: `${tools}:${process.env['PATH']}` };
  const words = ['restore', backup, '--prepare', join(folder, 'restore.db')];
  expect(await drill(words, { env })).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('drill found only etcdutl 3.8.0'),
  });
});
