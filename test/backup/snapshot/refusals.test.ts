import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { array, assert, asyncProperty, integer, nat, tuple } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { DrillError } from '../../../src/lib/errors.ts';
import { readBuckets } from '../../../src/backup/snapshot/bolt/buckets.ts';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { openSnapshotFile } from '../../../src/backup/snapshot/snapshot-file.ts';
import { changed, goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const whole = goldenSnapshot();
const pageBytes = 4096;
const writers = 'name the file that `etcdctl snapshot save` or `drill backup` wrote.';
const copy = 'Copy it again, or use another backup.';

describe('rejects what is not a snapshot', () => {
  test('a directory', async () => {
    using folder = temporaryFolder();
    await expect(openSnapshot(folder.path)).rejects.toThrow(
      new DrillError(`${folder.path} is a directory, not a snapshot: ${writers}`),
    );
  });

  test('the data directory of a member, with the way to its database', async () => {
    using folder = temporaryFolder();
    const snap = join(folder.path, 'member/snap');
    mkdirSync(snap, { recursive: true });
    writeFileSync(join(snap, 'db'), '');
    await expect(openSnapshot(folder.path)).rejects.toThrow(
      `${folder.path} is a data directory of etcd, not a snapshot. Make a backup from the data directories of all members with \`drill rescue\`.`,
    );
  });

  test('an archive', async () => {
    using folder = temporaryFolder();
    execFileSync('tar', ['-cf', 'a.tar', '-C', '/', 'etc/hostname'], { cwd: folder.path });
    await expect(openSnapshot(join(folder.path, 'a.tar'))).rejects.toThrow(/is packed with tar\./);
  });

  test('a pipe, without waiting for a writer', async () => {
    using folder = temporaryFolder();
    const path = join(folder.path, 'pipe');
    execFileSync('mkfifo', [path]);
    await expect(openSnapshot(path)).rejects.toThrow(
      new DrillError(`${path} is a device, a pipe or a socket, not a snapshot: ${writers}`),
    );
  });

  test('a missing file', async () => {
    await expect(openSnapshot('/nowhere/backup.db')).rejects.toThrow(
      new DrillError(
        "Could not open the snapshot /nowhere/backup.db: ENOENT: no such file or directory, open '/nowhere/backup.db'. Name a file that you may read.",
      ),
    );
  });

  test('an empty file', async () => {
    expect(await refusalOf('')).toBe(`The snapshot FILE is empty. ${copy}`);
  });

  test('another file', async () => {
    expect(await refusalOf('{"hello": "world"}'.repeat(100))).toBe(
      `FILE is not an etcd snapshot: it does not begin with a bbolt database. N${writers.slice(1)}`,
    );
  });

  test('a raw copy of the database, even if the file system padded it', async () => {
    const raw =
      'FILE has no checksum: it is a raw copy of the database (`member/snap/db`), not a snapshot, so damaged values cannot be detected. It may also lack the last writes: give the data folders of the members to `drill rescue`. If nothing else is left, accept it with `--skip-hash-check`.';
    const database = whole.subarray(0, -32);
    expect(await refusalOf(database)).toBe(raw);
    expect(await refusalOf(Buffer.concat([database, Buffer.alloc(8 * pageBytes)]))).toBe(raw);
  });
});

describe('rejects a file truncated', () => {
  const size = whole.length;
  test.each([
    ['in the first meta page', 40],
    ['after the first meta page', pageBytes],
    ['after both meta pages', 2 * pageBytes],
    ['in the middle', 5 * pageBytes + 100],
    ['at a size that a snapshot could have', 5 * pageBytes + 32],
    ['in the hash', size - 1],
  ])('%s', async (_where, length) => {
    const bytes =
      length < 80 ? `only ${length} bytes are there` : `it has ${length} bytes of ${size}`;
    expect(await refusalOf(whole.subarray(0, length))).toBe(
      `The snapshot FILE is truncated: ${bytes}. ${copy}`,
    );
  });
});

describe('rejects a file changed after etcd wrote it', () => {
  test.each([
    ['a page', 7 * pageBytes + 1000],
    ['the hash', whole.length - 5],
  ])('with a flipped bit in %s', async (_where, offset) => {
    const flipped = Buffer.from(whole);
    flipped[offset] = (flipped[offset] ?? 0) ^ 4;
    expect(await refusalOf(flipped)).toMatch(
      /^The snapshot FILE is damaged: its SHA-256 is [0-9a-f]{64}, expected [0-9a-f]{64}\. Copy it again, or use another backup\.$/,
    );
  });

  test('by a terminal', async () => {
    const copied = whole.toString('latin1').replaceAll('\n', '\r\n');
    expect(await refusalOf(Buffer.from(copied, 'latin1'))).toContain('`docker exec` without `-t`');
  });

  test('with bytes after the hash', async () => {
    const longer = Buffer.concat([whole, Buffer.alloc(100)]);
    expect(await refusalOf(longer)).toBe(damage('100 extra bytes at its end'));
  });
});

describe('rejects an inconsistent database with a valid hash', () => {
  const { root, leaf, item, itemBefore } = placesOf(whole);
  const lastChild = root + whole.readUInt16LE(root + 10) * 16;
  const lastBranchKey = lastChild + whole.readUInt32LE(lastChild);
  const bucketHeader = (name: string): number =>
    whole.indexOf(name, bucketsOf(whole).page) + name.length;
  test.each<[string, (database: Buffer) => void, string]>([
    [
      'two damaged meta pages',
      (db) => db.fill(0, 56, 64).fill(0, pageBytes + 56, pageBytes + 64),
      'neither of its two meta pages is intact',
    ],
    [
      'a loop',
      (db) => db.writeBigUInt64LE(BigInt(root / pageBytes), root + 24),
      `page ${root / pageBytes} is reached twice, so its tree has a loop`,
    ],
    [
      'two pointers to one page',
      (db) => db.copy(db, root + 24, root + 40, root + 48),
      `page ${Number(whole.readBigUInt64LE(root + 40))} is reached twice, so its tree has a loop`,
    ],
    [
      'a pointer beyond its end',
      (db) => db.writeBigUInt64LE(2n ** 60n, root + 24),
      `it refers to page ${2 ** 60}, but has only ${whole.length >> 12} pages`,
    ],
    [
      'a pointer to a meta page',
      (db) => db.writeBigUInt64LE(1n, root + 24),
      `it refers to page 1, but has only ${whole.length >> 12} pages`,
    ],
    [
      'a page with another number',
      (db) => db.writeBigUInt64LE(77n, leaf),
      `page 77 is in the place of page ${leaf / pageBytes}`,
    ],
    [
      'pages that overflow beyond the end',
      (db) => db.writeUInt32LE(0xffffffff, leaf + 12),
      `page ${leaf / pageBytes} claims 4294967295 more pages`,
    ],
    [
      'a page of an unknown type',
      (db) => db.writeUInt16LE(0x10, leaf + 8),
      `page ${leaf / pageBytes} is neither branch nor leaf (flags 0x10)`,
    ],
    [
      'more items than fit',
      (db) => db.writeUInt16LE(0xffff, leaf + 10),
      `page ${leaf / pageBytes} claims 65535 items, more than fit`,
    ],
    [
      'an item longer than its page',
      (db) => db.writeUInt32LE(0xffffffff, leaf + 16 + 12),
      `item 0 of page ${leaf / pageBytes} reaches beyond its page`,
    ],
    [
      'revisions out of order',
      (db) => db.writeBigUInt64BE(99n, itemBefore),
      `the keys of page ${leaf / pageBytes} are out of order`,
    ],
    [
      'a key of a branch above the keys below it',
      (db) => db.writeBigUInt64BE(99n, lastBranchKey),
      `page ${leaf / pageBytes} has keys that its parent places elsewhere`,
    ],
    [
      'a key of a branch below the keys before it',
      (db) => db.writeBigUInt64BE(1n, lastBranchKey),
      `page ${leaf / pageBytes} has keys that its parent places elsewhere`,
    ],
    [
      'a key of a branch just below the first key of its page',
      (db) => db.write('^', lastBranchKey + 8),
      `page ${leaf / pageBytes} has keys that its parent places elsewhere`,
    ],
    [
      'a branch without children',
      (db) => db.writeUInt16LE(0, root + 10),
      `page ${root / pageBytes} is a branch without children`,
    ],
    [
      'a revision that claims to be a bucket',
      (db) => db.writeUInt32LE(1, leaf + 16),
      `item 0 of page ${leaf / pageBytes} claims to be a bucket`,
    ],
    [
      'a cluster version with a patch number',
      (db) => replaceAll(db, 'clusterVersion3.7.0', 'clusterVersion3.7.1'),
      'its cluster version is "3.7.1"',
    ],
    [
      'a cluster version that is none',
      (db) => replaceAll(db, 'clusterVersion3', 'clusterVersions'),
      'its cluster version is "s.7.0"',
    ],
    [
      'a storage version that is none',
      (db) => replaceAll(db, 'storageVersion3', 'storageVersions'),
      'its storage version is "s.7.0"',
    ],
    [
      'a version that etcd never had',
      (db) => replaceAll(db, 'storageVersion3', 'storageVersion7'),
      'its storage version is "7.7.0"',
    ],
    ...['consistent_index', 'term', 'authRevision'].map(
      (name): [string, (database: Buffer) => void, string] => [
        `a \`${name}\` of seven bytes`,
        (db) => shorten(db, name),
        `its \`${name}\` is unreadable`,
      ],
    ),
    [
      'a key of a branch beyond its page',
      (db) => db.writeUInt32LE(0x8000, root + 16),
      `item 0 of page ${root / pageBytes} reaches beyond its page`,
    ],
    [
      'a page in two buckets',
      (db) => db.writeUInt32LE(leaf / pageBytes, bucketHeader('auth')),
      `page ${leaf / pageBytes} is in two buckets`,
    ],
    [
      'no bucket `meta`',
      (db) => db.write('metb', bucketHeader('meta') - 4),
      'it has no bucket `meta`',
    ],
    [
      'a compaction at something that is no revision',
      (db) => replaceAll(db, 'finishedCompactRev\0', 'finishedCompactRev\u0080'),
      'its `finishedCompactRev` is unreadable',
    ],
    ...[
      ['the number 0', 0x02],
      ['another type', 0x12],
      ['another number', 0x3a],
    ].map(([what, tag]): [string, (database: Buffer) => void, string] => [
      `a record whose key has ${what}`,
      (db) => db.writeUInt8(Number(tag), item + 17),
      'the record of revision 10 is unreadable',
    ]),
    ...Object.entries({
      'a negative main part': '800000000000000a5f0000000000000000',
      'another separator': '000000000000000a4f0000000000000000',
      'a negative sub part': '000000000000000a5f8000000000000000',
    }).map(([what, key]): [string, (database: Buffer) => void, string] => [
      `a revision with ${what}`,
      (db) => db.write(key, item, 'hex'),
      `0x${key} in its bucket \`key\` is not a revision`,
    ]),
    [
      'a record with the wrong revision',
      (db) => db.writeBigUInt64BE(99n, item),
      'the record of revision 99 contains revision 10',
    ],
    [
      'an unreadable record',
      (db) => db.fill(0xff, item + 17, item + 19),
      'the record of revision 10 is unreadable',
    ],
  ])('%s', async (_what, change, detail) => {
    expect(await refusalOf(changed(change))).toBe(damage(detail));
  });

  test('a member whose id is no number', async () => {
    using folder = temporaryFolder();
    const { id } = (await openSnapshot(written(folder.path, whole))).members[0]!;
    const other = `x${id.slice(1)}`;
    expect(await refusalOf(changed((db) => replaceAll(db, `${id}{`, `${other}{`)))).toBe(
      damage(`"${other}" is not the id of a member`),
    );
  });

  test('no keyspace', async () => {
    const renamed = changed((database) => {
      const { page } = bucketsOf(whole);
      const at = database.indexOf('key', page);
      database.write('kez', at);
    });
    expect(await refusalOf(renamed)).toBe(damage('it has no bucket `key`, so no keyspace'));
  });

  test(
    'ends with a summary or an error, whatever bytes are changed',
    { timeout: 60_000 },
    async () => {
      using folder = temporaryFolder();
      const changes = array(tuple(nat({ max: whole.length - 33 }), integer({ min: 1, max: 255 })), {
        minLength: 1,
        maxLength: 20,
      });
      await assert(
        asyncProperty(changes, async (bytes) => {
          const path = written(
            folder.path,
            changed((database) => {
              for (const [offset, mask] of bytes) database[offset] = (database[offset] ?? 0) ^ mask;
            }),
          );
          await openSnapshot(path).catch((error: unknown) => {
            if (!(error instanceof DrillError)) throw error;
          });
        }),
        { numRuns: 200, seed: 1 },
      );
    },
  );
});

/** The error message, with the path as `FILE`. */
async function refusalOf(bytes: Buffer | string): Promise<string> {
  using folder = temporaryFolder();
  const path = written(folder.path, bytes);
  const error: unknown = await openSnapshot(path).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!(error instanceof DrillError)) throw new Error('it was not refused', { cause: error });
  return error.message.replaceAll(path, 'FILE');
}

/** Free pages have older copies. */
function replaceAll(database: Buffer, text: string, by: string): void {
  database.write(database.toString('latin1').replaceAll(text, by), 'latin1');
}

/** In every leaf item with this key. An item is its flags, the offset of its key, and the sizes of key and value. */
function shorten(database: Buffer, key: string): void {
  for (let item = 0; item + 16 <= database.length; item += 1) {
    const at = item + database.readUInt32LE(item + 4);
    const end = at + database.readUInt32LE(item + 8);
    if (end - at === key.length && database.toString('latin1', at, end) === key)
      database.writeUInt32LE(7, item + 12);
  }
}

function damage(detail: string): string {
  return `The snapshot FILE is damaged: ${detail}. Copy it again, or use another snapshot.`;
}

/**
 * File offsets: the root page of the bucket `key`, its last leaf, and the last two items of that
 * leaf.
 */
function placesOf(bytes: Buffer): Record<'root' | 'leaf' | 'item' | 'itemBefore', number> {
  const { key } = bucketsOf(bytes);
  if (key?.kind !== 'branch') throw new Error('the golden snapshot is too small to have a branch');
  const leaf = key.child(key.count - 1) * pageBytes;
  const last = leaf + 16 + (bytes.readUInt16LE(leaf + 10) - 1) * 16;
  const keyAt = (element: number): number => element + bytes.readUInt32LE(element + 4);
  return { root: key.page * pageBytes, leaf, item: keyAt(last), itemBefore: keyAt(last - 16) };
}

function bucketsOf(bytes: Buffer) {
  using folder = temporaryFolder();
  using file = openSnapshotFile(written(folder.path, bytes));
  const { database } = file;
  return { key: readBuckets(database).get('key'), page: database.meta.root * pageBytes };
}
