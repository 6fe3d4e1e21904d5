import { truncateSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readText } from '../../src/lib/read-text.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const text = 'name: "Übung"\r\n';

test.for(['', '\uFEFF'])('reads UTF-8 with and without a byte-order mark', (mark) => {
  using folder = temporaryFolder();
  expect(readText(written(folder.path, mark + text))).toBe(text);
});

test.for([
  ['Windows-1252', Buffer.from(text, 'latin1')],
  ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le')],
] as const)('says that a file in %s is not UTF-8', ([, bytes]) => {
  using folder = temporaryFolder();
  const path = written(folder.path, bytes);
  expect(() => readText(path)).toThrow(
    `${path} is not UTF-8 text. Check that it is the right file, and save it as UTF-8.`,
  );
});

test('refuses a file above the limit', () => {
  using folder = temporaryFolder();
  const path = written(folder.path, '');
  truncateSync(path, 8 * 1024 ** 2);
  expect(readText(path)).toHaveLength(8 * 1024 ** 2);
  // Node cannot read a file of this size, so the message shows that it did not try.
  truncateSync(path, 3 * 1024 ** 3);
  expect(() => readText(path)).toThrow(
    `${path} is too large: 3 GiB (limit 8 MiB). Check that it is the right file.`,
  );
});
