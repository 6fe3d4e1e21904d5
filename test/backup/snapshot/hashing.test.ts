import { createHash, randomBytes } from 'node:crypto';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startHashing } from '../../../src/backup/snapshot/hashing.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test.for([
  ['small', 1000],
  ['large', 17 << 20],
] as const)('hashes a %s file while it grows, and notices one that is too short', async (row) => {
  const [, size] = row;
  using folder = temporaryFolder();
  await using file = await open(join(folder.path, 'a file'), 'wx+');
  const [first, second] = [randomBytes(size), randomBytes(100)];
  await using hashing = startHashing(file.fd);
  await file.writeFile(first);
  hashing.hashUpTo(size - 32);
  await file.writeFile(second);
  const expected = createHash('sha256').update(first).update(second.subarray(0, 68));
  expect(await hashing.digest(size + 68)).toBe(expected.digest('hex'));
  await using beyond = startHashing(file.fd);
  expect(await beyond.digest(size + 101)).toBeUndefined();
});
