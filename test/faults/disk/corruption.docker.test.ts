/** @module-tag long */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { bitFlip, flipBit } from '../../../src/faults/disk/bit-flip.ts';
import { dataLoss } from '../../../src/faults/disk/data-loss.ts';
import { truncate } from '../../../src/faults/disk/truncate.ts';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';
import { withStorageVersion } from '../../fixtures/docker/storage-version.ts';

let started: TestMembers;
let m1: Member;
beforeAll(async () => {
  started = await startMembers({ members: 1, snapshotCount: 100 }, { name: 'rot' });
  m1 = started.cluster.member('m1');
  // Until then it writes by itself, and could overwrite a flipped bit.
  await withStorageVersion(m1.client);
});
afterAll(() => started?.[Symbol.asyncDispose]());

const value = async (): Promise<string | undefined> => {
  const read = await m1.client.perform({ kind: 'range', key: 'k' }, { deadlineMs: 5000 });
  return read.status === 'ok' && read.result.kind === 'range'
    ? read.result.kvs[0]?.value
    : undefined;
};

test('a member serves a bit flipped in its db file', async () => {
  await m1.client.perform(
    { kind: 'put', key: 'k', value: "a sound 'value'1" },
    { deadlineMs: 5000 },
  );
  await m1.stop();
  const fault = await flipBit(m1, 'db', { text: "a sound 'value'1" }).prepare('c1');
  await fault.inject();
  const evidence = await fault.verify();
  expect(evidence.length).toBeGreaterThan(0);
  for (const line of evidence) {
    expect(line).toMatch(
      /^byte \d+ of \/data\/etcd\/member\/snap\/db on m1 is 0x30 \(before: 0x31\)$/,
    );
  }
  await m1.start();
  await expect.poll(value, { timeout: 30_000 }).toBe("a sound 'value'0");
});

test('a flip is not verified if it was overwritten, and rejected at an invalid position', async () => {
  const missing = await flipBit(m1, 'db', { text: 'nowhere' }).prepare('c2');
  await expect(missing.inject()).rejects.toThrow(/: the file does not contain the text$/);
  expect(() => bitFlip(m1, { percent: 100 })).toThrow(
    '`bit-flip percent=100`: expected a whole number from 0 to 99.',
  );
  const fault = await flipBit(m1, 'db', { text: "a sound 'value'0" }).prepare('c3');
  await fault.inject();
  const back = await flipBit(m1, 'db', { text: "a sound 'value'1" }).prepare('c4');
  await back.inject();
  await expect(fault.verify()).rejects.toThrow(FaultNotVerified);
  await expect(fault.verify()).rejects.toThrow(/ on m1 is 0x30 instead of 0x31$/);
});

test('flips a bit in the snapshot and the WAL of a stopped member, and etcd detects both', async () => {
  for (let put = 0; put < 150; put += 1) {
    await m1.client.perform({ kind: 'put', key: 'n', value: `${put}` }, { deadlineMs: 5000 });
  }
  await m1.stop();
  for (const file of ['snapshot', 'wal'] as const) {
    const fault = await flipBit(m1, file, { percent: 50 }).prepare(`c5-${file}`);
    await fault.inject();
    expect(await fault.verify()).toHaveLength(1);
  }
  await m1.start();
  await expect.poll(() => m1.state, { timeout: 30_000 }).toBe('exited');
  expect(m1.logExcerpt().join('\n')).toMatch(/crc mismatch/);
});

test('truncates a file to a percentage of the bytes written', async () => {
  const fault = await truncate(m1, { file: 'wal', percent: 50 }).prepare('c6');
  await expect(fault.verify()).rejects.toThrow('the wal file of m1 is unchanged');
  await fault.inject();
  const [evidence = ''] = await fault.verify();
  const [, left, written] =
    /^\/data\/etcd\/member\/wal\/.*[.]wal of m1 has (\d+) bytes \(before: (\d+) in use\)$/.exec(
      evidence,
    ) ?? [];
  expect(Number(written)).toBeLessThan(1_000_000);
  expect(Number(left)).toBe(Math.floor(Number(written) / 2));
  await m1.files((files) => files.must(`truncate -s 1 /data/etcd/member/wal/*.wal`));
  await expect(fault.verify()).rejects.toThrow(/ has 1 bytes instead of \d+$/);
});

test('a lost disk is empty, and etcd is killed', async () => {
  await m1.restart();
  await expect.poll(() => m1.state, { timeout: 30_000 }).toBe('exited');
  const fault = await dataLoss([m1]).prepare('c7');
  await expect(fault.verify()).rejects.toThrow('m1 still has /data/etcd');
  await fault.inject();
  expect(m1.state).toBe('killed');
  expect(await fault.verify()).toEqual(['/data/etcd and /wal/etcd of m1 are gone']);
  await m1.start();
  // A single member with empty disks starts a new cluster.
  await expect.poll(async () => (await m1.admin.status()).revision, { timeout: 30_000 }).toBe(1);
});
