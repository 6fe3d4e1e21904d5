import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyDatabase, isStillCopy } from '../../../src/backup/rescue/copy-member.ts';
import { tarOf } from '../../../src/docker/folder-tar.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

test('a copy is not trusted if a restart changed the database meanwhile', async () => {
  using root = temporaryFolder();
  const [snap, to] = [join(root.path, 'member/snap'), join(root.path, 'copy')];
  mkdirSync(snap, { recursive: true });
  written(snap, 'raft', '2-6.snap');
  const database = Buffer.alloc(1 << 20, 1);
  written(snap, database, 'db');
  const archiveOf = (folder: string) => Promise.resolve(tarOf(folder, '.'));
  const files = { dataFolder: root.path, logFolder: '', archiveOf };
  expect(await isStillCopy(files, to)).toBe(false);
  await copyDatabase(files, to);
  expect(await isStillCopy(files, to)).toBe(true);
  // The second meta page, where pages have 64 KiB.
  written(snap, database.fill(2, 65_600, 65_608), 'db');
  expect(await isStillCopy(files, to)).toBe(false);
  for (const folder of [snap, join(to, 'snap')]) rmSync(join(folder, 'db'));
  expect(await isStillCopy(files, to)).toBe(true);
});
