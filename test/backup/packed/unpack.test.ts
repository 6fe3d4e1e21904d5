import { randomBytes } from 'node:crypto';
import { existsSync, globSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { contentPath } from '../../../src/backup/packed/snapshot-source.ts';
import { unpack } from '../../../src/backup/packed/unpack.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';
import { until } from '../../fixtures/until.ts';
import { verifiedAt } from '../../fixtures/verified-at.ts';

const whole = goldenSnapshot();
const packed = {
  gzip: gzipSync(whole),
  zstd: zstdCompressSync(whole),
  zip: readFileSync('test/golden-snapshots/3.7.3.zip'),
};
const sha256 = whole.subarray(-32).toString('hex');

test.for(Object.entries(packed))(
  'reads %s under any name, but not a part of it',
  async ([, bytes]) => {
    using folder = temporaryFolder();
    const path = written(folder.path, bytes, "monday's backup");
    expect((await verifiedAt(path)).summary).toMatchObject({
      path,
      sha256,
      sizeBytes: whole.length,
      keys: 191,
    });
    written(folder.path, bytes.subarray(0, 100), "monday's backup");
    await expect(verifiedAt(path)).rejects.toMatchObject({
      code: 3,
      message: expect.stringContaining(path),
    });
  },
);

test.for(Object.entries({ gzip: gzipSync, zstd: zstdCompressSync }))(
  'names a large file of %s that lacks its end',
  async ([, pack]) => {
    using folder = temporaryFolder();
    const path = written(
      folder.path,
      pack(Buffer.concat([whole, randomBytes(1e6)])).subarray(0, -1000),
    );
    await expect(unpack(path)).rejects.toThrow(`Could not unpack ${path}`);
  },
);

/** `pzstd` puts such a frame before each of its parts. */
const skippable = Buffer.from('502a4d180400000000000000', 'hex');

test.for([[], [skippable]])('reads every frame of zstd (%#)', async (before) => {
  using folder = temporaryFolder();
  const parts = [whole.subarray(0, 100), whole.subarray(100, 9000), whole.subarray(9000)];
  const frames = parts.flatMap((part) => [...before, zstdCompressSync(part)]);
  const { summary } = await verifiedAt(written(folder.path, Buffer.concat(frames)));
  expect(summary).toMatchObject({ sha256, sizeBytes: whole.length });
});

test('refuses packed zeros at their first page', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, gzipSync(Buffer.alloc(2 ** 23)));
  await expect(unpack(path, 2 ** 22)).rejects.toThrow(`${path} is not an etcd snapshot`);
});

test('refuses a backup that unpacks to more than the limit', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, packed.gzip);
  await expect(unpack(path, whole.length - 1)).rejects.toThrow('which drill does not unpack');
  await using backup = await unpack(path, whole.length);
  expect(readFileSync(contentPath(backup)).equals(whole)).toBe(true);
});

test('the copy lasts until the backup is closed', async () => {
  using folder = temporaryFolder();
  const backup = await unpack(written(folder.path, packed.gzip));
  expect(existsSync(contentPath(backup))).toBe(true);
  await backup[Symbol.asyncDispose]();
  expect(existsSync(contentPath(backup))).toBe(false);
});

test('a packed backup comes through a pipe', async () => {
  const { stdout } = await execa('./drill', ['backup', 'verify', '-'], { input: packed.zip });
  expect(stdout).toContain(`/dev/stdin is intact\n  sha256 ${sha256}`);
});

test('`kill -9` leaves no copy', async () => {
  using folder = temporaryFolder();
  const child = execa('./drill', ['backup', 'verify', '-'], {
    env: { TMPDIR: folder.path },
    reject: false,
  });
  child.stdin.write(whole);
  const isCopy = (link: string): boolean =>
    existsSync(link) &&
    readlinkSync(link).startsWith(folder.path) &&
    readFileSync(link).equals(whole);
  await until('the copy', 50_000, () => globSync(`/proc/${child.pid}/fd/*`).find(isCopy));
  child.kill('SIGKILL');
  await child;
  expect(readdirSync(folder.path)).toEqual([]);
});

test('a script unpacks the backup, and ends before any change if it cannot', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, packed.gzip, "monday's.gz");
  const { stdout } = await drillHere(['restore', path, '--script', '--bump-revision', '0']);
  expect(stdout).toMatch(/^gzip -dcf '.*gz' \| ssh /m);
  const firstStep = () => execa('sh', ['-c', stdout.slice(0, stdout.indexOf("echo '2."))]);
  await expect(firstStep()).resolves.toMatchObject({ stdout: '1. Check that the backup unpacks' });
  written(folder.path, packed.gzip.subarray(0, 100), "monday's.gz");
  await expect(firstStep()).rejects.toMatchObject({ exitCode: 1 });
});
