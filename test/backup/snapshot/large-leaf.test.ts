import { closeSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openDatabase } from '../../../src/backup/snapshot/bolt/database.ts';
import type { Meta } from '../../../src/backup/snapshot/bolt/meta.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const pageSize = 4096;

function readLeaf(mebibytes: number) {
  using folder = temporaryFolder();
  const path = join(folder.path, 'sparse.db');
  const pages = 256 * mebibytes;
  const head = Buffer.alloc(16);
  head.writeBigUInt64LE(2n, 0);
  head.writeUInt16LE(2, 8);
  head.writeUInt32LE(pages - 1, 12);
  const file = openSync(path, 'w+');
  try {
    writeSync(file, head, 0, head.length, 2 * pageSize);
    ftruncateSync(file, (2 + pages) * pageSize);
    return openDatabase(path, file, { pageSize, pageCount: 2 + pages } as Meta).readNode(2);
  } finally {
    closeSync(file);
  }
}

test('a leaf may be as large as bbolt allows', () => {
  expect(() => readLeaf(130)).not.toThrow();
  expect(() => readLeaf(2048)).toThrow('page 2 claims 524287 more pages');
});
