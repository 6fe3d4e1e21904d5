import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withWorkFolder } from '../../src/backup/rescue/work-folder.ts';
import { drillHere } from '../fixtures/drill.ts';
import { logWriter, put } from '../fixtures/rescue/log-writer.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test.each([
  [[], 'Name the data folders of the members, or their cluster with `--on`.'],
  [['m1', '--until', '5', '--deletions'], '`--deletions` saves nothing'],
  [['m1', '--etcd', '3.7.5', '--etcd-program', 'etcd'], 'both name what replays'],
  [['m1', '--wal-dir', 'wal'], '`--wal-dir wal` does not begin with one of the data folders'],
  [['no such folder'], 'Cannot read the files of no such folder: ENOENT'],
])('`rescue` refuses %j', async (words, message) => {
  using to = temporaryFolder();
  const { exitCode, stderr } = await drillHere(['rescue', ...words, '--to', to.path]);
  expect([exitCode, readdirSync(to.path)]).toEqual([3, []]);
  expect(stderr).toContain(message);
});

test('a folder with several members is not taken for a lost disk', async () => {
  using folder = temporaryFolder();
  for (const name of ['m1', 'm2'])
    mkdirSync(join(folder.path, name, 'member'), { recursive: true });
  const { exitCode, stderr } = await drillHere([
    'rescue',
    folder.path,
    '--to',
    join(folder.path, 'to'),
  ]);
  expect(exitCode).toBe(3);
  expect(stderr).toContain('contains several members');
});

test('a log in its own folder is shown, but saves nothing without a database', async () => {
  using folder = temporaryFolder();
  const [data, log] = [join(folder.path, 'my data'), join(folder.path, 'a=b')];
  mkdirSync(join(data, 'member/snap'), { recursive: true });
  writeFileSync(join(data, 'member/snap/db'), '');
  const writer = logWriter(1);
  writer.entries([{ index: 1000, term: 2, data: put('key', 'value') }]);
  writer.save(log);
  const words = [`${data}/`, '--wal-dir', `${data}=${log}`, '--to', join(folder.path, 'to')];
  const { exitCode, stdout, stderr } = await drillHere(['rescue', ...words]);
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/my data +damaged: it is empty.* +entries 1,000 to 1,000, term 2/);
  expect(stderr).toContain('Nothing can be saved: no member has a usable database');
});

test('removes the copies of a killed rescue, but not of one that may still run', async () => {
  using to = temporaryFolder();
  await withWorkFolder(to.path, async (running) => {
    const [, scope] = readFileSync(join(running, 'owner'), 'utf8').split('\n');
    const noProcess = 2 ** 30;
    for (const [name, where] of Object.entries({ killed: scope, elsewhere: 'another container' })) {
      cpSync(running, join(to.path, `.${name}.part`), { recursive: true });
      writeFileSync(join(to.path, `.${name}.part/owner`), `${noProcess}\n${where}`);
    }
    const { stderr } = await drillHere(['rescue', 'no such folder', '--to', to.path]);
    expect(stderr).toContain('.elsewhere.part has the copies of another rescue');
    expect(readdirSync(to.path).map((name) => join(to.path, name))).toEqual([
      join(to.path, '.elsewhere.part'),
      running,
    ]);
  });
});
