import {
  appendFileSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Catalog } from '../../../src/backup/continuous/files/chains.ts';
import { changesIn, listChanges } from '../../../src/backup/continuous/files/change-file.ts';
import { frameOf } from '../../../src/backup/continuous/files/frames.ts';
import { readToEnd } from '../../../src/backup/continuous/files/read-changes.ts';
import { add, changesFolder, noon } from '../../fixtures/changes/folder.ts';

/** The written keys of the last chain, by revision. */
function read({ chains }: Pick<Catalog, 'chains'>) {
  const keys: string[] = [];
  const files = chains.at(-1)?.files;
  const result =
    files &&
    readToEnd(files, ({ events }) => {
      if (events.length > 0) keys.push(events.map(({ kv }) => kv.key.toString()).join('+'));
    });
  return { keys, ...result };
}

async function threeBlocks() {
  const place = await changesFolder();
  const writer = await place.begin();
  await place.save(writer, 1, ['a'], ['b', 'c']);
  await place.save(writer, 2, ['-a']);
  await place.save(writer, 3, ['d']);
  await writer[Symbol.asyncDispose]();
  const path = listChanges(place.folder)[0]?.path ?? '';
  return { ...place, path, bytes: readFileSync(path) };
}

const all = ['a', 'b+c', 'a', 'd'];

test('a private file has every revision, the number of keys and the times', async () => {
  const { catalog, golden, path } = await threeBlocks();
  const times = { seenMs: noon + 3000, currentMs: noon + 3000 };
  const end = { revision: golden.revision + 4, keys: golden.keys + 3, ...times };
  expect(read(await catalog())).toEqual({ keys: all, end });
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('the folder is current only once it has the revision of a linearizable read', async () => {
  const writer = await (await changesFolder()).begin();
  writer.addReading({ askedMs: noon + 5, revision: writer.received.revision + 2 });
  add(writer, 'a');
  await writer.flush();
  expect(writer.saved.currentMs).toBe(noon);
  add(writer, 'b');
  await writer.flush();
  expect(writer.saved.currentMs).toBe(noon + 5);
});

test('the last file may be cut off anywhere, or end in zeros: whole blocks remain', async () => {
  const { catalog, path, bytes } = await threeBlocks();
  const before = await catalog();
  const lengths = new Set<number>();
  for (let size = bytes.length; size >= 12 + bytes.readUInt32BE(0); size -= 1) {
    truncateSync(path, size);
    const { keys, damage } = read(before);
    expect([keys, damage]).toEqual([all.slice(0, keys.length), undefined]);
    lengths.add(keys.length);
  }
  expect([...lengths]).toEqual([4, 3, 2, 0]);
  writeFileSync(path, Buffer.concat([bytes, Buffer.alloc(5000)]));
  expect(read(before)).not.toHaveProperty('damage');
});

test('a flipped bit anywhere is damage, and never a torn end', async () => {
  const { catalog, folder, path, bytes } = await threeBlocks();
  const before = await catalog();
  const unnoticed = [...bytes.keys()].filter((at) => {
    writeFileSync(path, bytes.with(at, (bytes[at] ?? 0) ^ 0x10));
    return listChanges(folder).every((file) => 'header' in file) && !read(before).damage;
  });
  expect(unnoticed).toEqual([]);
});

test('after `kill -9`, the chain goes on in a new file, and the torn one stays as it is', async () => {
  const { catalog, resume, save, path, bytes, golden } = await threeBlocks();
  truncateSync(path, bytes.length - 3);
  const writer = await resume(expect.unreachable);
  expect(writer?.received.revision).toBe(golden.revision + 3);
  if (writer) await save(writer, 4, ['e']);
  expect(read(await catalog())).toMatchObject({ keys: ['a', 'b+c', 'a', 'e'] });
  expect(readFileSync(path)).toEqual(bytes.subarray(0, -3));
  // Now the next file says how far it must go.
  truncateSync(path, bytes.length - 60);
  expect(read(await catalog()).damage?.message).toMatch(
    /is damaged after revision \d+: it should end at revision \d+\.$/,
  );
});

test('a follower fetches what follows damage in the last file again', async () => {
  const { catalog, resume, save, path, bytes } = await threeBlocks();
  writeFileSync(path, bytes.with(bytes.length - 20, 0xff));
  const warned: string[] = [];
  const writer = await resume((message) => warned.push(message));
  if (writer) await save(writer, 4, ['d']);
  expect(warned).toEqual([expect.stringMatching(/the checksum at byte [\d,]+ is wrong/)]);
  expect(read(await catalog())).toEqual({ keys: all, end: expect.anything() });
});

test('nothing is built on a damaged file before the last one', async () => {
  const { resume, begin, save, catalog } = await changesFolder();
  const writer = await begin();
  await save(writer, 3600, ['a']);
  await save(writer, 7200, ['b']);
  expect(await resume(expect.unreachable)).toBeDefined();
  const path = (await catalog()).chains[0]?.files[1]?.path ?? '';
  truncateSync(path, readFileSync(path).length - 3);
  const warned: string[] = [];
  expect(await resume((message) => warned.push(message))).toBeUndefined();
  expect(warned).toEqual([expect.stringContaining(`${path} is damaged`)]);
});

test('a block that is there twice is damage', async () => {
  const { catalog, path, bytes } = await threeBlocks();
  appendFileSync(path, bytes.subarray(12 + bytes.readUInt32BE(0)));
  expect(read(await catalog()).damage?.message).toContain('it goes on with revision');
});

test('files stay in their order when the clock is set back, and a new one begins each hour', async () => {
  const { catalog, begin, save } = await changesFolder();
  const first = await begin();
  await save(first, 3600, ['a']);
  await save(first, -7200, ['b']);
  await save(await begin('users'), -7100, ['c']);
  const { chains } = await catalog();
  expect(chains.map(({ gap, files }) => [gap, files.length])).toEqual([
    ['first', 2],
    ['users', 1],
  ]);
});

test('leases that etcd had not told about are asked for again after a restart', async () => {
  const { begin, save, resume } = await changesFolder();
  const writer = await begin();
  const [known, unknown] = [2n ** 63n - 5n, 9n];
  await save(writer, 1, [{ key: 'a', lease: known }], [{ key: 'b', lease: unknown }]);
  writer.addLease(known, 3600);
  await writer.flush();
  expect((await resume())?.unknownLeases).toEqual(new Set([unknown]));
});

test('nothing is built on a missing full backup, or on a file of a newer drill', async () => {
  const { catalog, resume, folder } = await threeBlocks();
  const newer = join(changesIn(folder), 'etcd-20260109T130000000Z-r9.changes');
  writeFileSync(newer, frameOf(Buffer.from('{"format":2}')));
  const { unreadable, backups } = await catalog();
  expect(unreadable[0]?.problem).toBe(
    `${newer} has format 2, which needs a newer version of drill.`,
  );
  expect(await resume()).toBeUndefined();
  rmSync(newer);
  expect(await resume()).toBeDefined();
  rmSync(backups[0]?.path ?? '');
  expect(await resume()).toBeUndefined();
});
