import { utimesSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readBackups } from '../../../src/backup/rescue/read-backups.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

test('only the three newest packed files of a folder are read, and the others are named', async () => {
  using folder = temporaryFolder();
  const paths = [1, 2, 3, 4, 5].map((day) => {
    const path = written(folder.path, gzipSync(goldenSnapshot()), `${day}.db.gz`);
    utimesSync(path, day, day);
    return path;
  });
  const warnings: string[] = [];
  await using held = new AsyncDisposableStack();
  await readBackups([folder.path], [], Infinity, (message) => warnings.push(message), held);
  expect(warnings).toEqual([
    `Not read: 2 older packed files, such as ${paths[1]}. To use one, name it with \`--backup\`.`,
  ]);
});
