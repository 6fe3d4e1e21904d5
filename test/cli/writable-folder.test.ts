import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { writableFolder } from '../../src/cli/writable-folder.ts';
import { makeFolder, privateFolder } from '../../src/lib/private-folder.ts';

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'drill-folder-'));
});
afterAll(() => rmSync(root, { recursive: true }));

test('creates missing folders', () => {
  const path = join(root, 'a/b/c');
  expect(writableFolder(path)).toBe(path);
  expect(existsSync(path)).toBe(true);
  expect(writableFolder(path)).toBe(path);
});

test('git ignores new folders, and no others', () => {
  const ignores = (path: string) => existsSync(join(writableFolder(path), '.gitignore'));
  expect(ignores(join(root, 'results'))).toBe(true);
  expect(ignores(root)).toBe(false);
});

test('a new folder for backups is private, and `git add` takes nothing from it', async () => {
  const git = execa({ cwd: writableFolder(join(root, 'a project'), '--save', makeFolder) });
  await git`git init`;
  const backups = writableFolder(join(root, 'a project/etcd/backups'), '--to', privateFolder);
  writeFileSync(join(backups, 'etcd.db'), 'secret');
  writeFileSync(join(backups, '../notes.txt'), 'public');
  await git`git add -A`;
  expect((await git`git ls-files`).stdout).toBe('etcd/notes.txt');
  expect(statSync(backups).mode & 0o777).toBe(0o700);
});

test('rejects a path below a file', () => {
  writeFileSync(join(root, 'file'), '');
  expect(() => writableFolder(join(root, 'file/reports'))).toThrow(
    `Cannot write to ${join(root, 'file/reports')}: ENOTDIR`,
  );
});

test.skipIf(process.platform !== 'linux')('rejects /proc instead of retrying forever', () => {
  expect(() => writableFolder('/proc/drill')).toThrow(
    "Cannot write to /proc/drill: ENOENT: no such file or directory, mkdir '/proc/drill'.",
  );
});
