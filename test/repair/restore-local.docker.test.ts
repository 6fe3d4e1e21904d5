import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { exitCode } from '../../src/lib/errors.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { findTool, type Tool } from '../../src/backup/restore/find-tool.ts';
import { readMembers } from '../../src/backup/restore/planned-member.ts';
import { verifyRestore } from '../../src/backup/restore/verify-restore.ts';
import type { RestorePlan } from '../../src/backup/restore/settle-plan.ts';
import { restoreLocal } from '../../src/repair/restore/restore-local.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
const snapshot = written(folder.path, goldenSnapshot('3.7.3'));
const older = written(folder.path, goldenSnapshot('3.5.35'), 'older.db');
/** The credentials of the old cluster, which the snapshot restores. */
const credentials = { user: 'root', password: () => 'secret' };
let tool: Tool;
beforeAll(async () => {
  tool = await findTool({ etcd: 'go:3.7.5', bump: 1000, announce: (_title, task) => task() });
}, 120_000);
afterAll(() => folder[Symbol.dispose]());

const planOf = (dataDir: string, bump?: number): RestorePlan => ({
  snapshot,
  sha256: goldenSnapshot('3.7.3').subarray(-32).toString('hex'),
  members: readMembers([`m1=http://127.0.0.1:1=${dataDir}`]),
  token: 'drill-test',
  tool,
  ...(bump !== undefined && { bump }),
});

const restore = (plan: RestorePlan) =>
  restoreLocal(plan, async () => undefined, new AbortController().signal);

test.each([undefined, 1000])(
  'serves exactly the restored keys, with a revision bump of %s',
  async (bump) => {
    const dataDir = join(folder.path, `m1-${bump ?? 0}`);
    await restore(planOf(dataDir, bump));
    expect(readdirSync(dataDir)).toEqual(['member']);
    expect(statSync(dataDir).mode & 0o777).toBe(0o700);
    await using etcd = await startSingleEtcd({
      request: 'go:3.7.5',
      flags: ['--name=m1'],
      dataDir,
      credentials,
    });
    await using client = openClient({ member: 'm1', address: etcd.address, credentials });
    const how = bump === undefined ? {} : { bump };
    const { hash } = await openAdmin(client).hashKv(10 + (bump ?? 0));
    const proof = { keys: 191, revision: 10 + (bump ?? 0), hash };
    expect(await verifyRestore(snapshot, [client], how)).toMatchObject(proof);
    // Later writes do not matter. The snapshot also restores the alarm of the old cluster.
    for (const alarm of await openAdmin(client).alarms()) await openAdmin(client).disarm(alarm);
    expect(
      await client.perform({ kind: 'put', key: 'later', value: '1' }, { deadlineMs: 5000 }),
    ).toMatchObject({ status: 'ok' });
    expect(await verifyRestore(snapshot, [client], how)).toMatchObject(proof);

    await expect(verifyRestore(older, [client], how)).rejects.toMatchObject({
      code: exitCode.violated,
    });
    await expect(verifyRestore(snapshot, [client], { bump: 5000 })).rejects.toMatchObject({
      code: exitCode.violated,
      message:
        'm1 has not reached revision 5010, at which this backup restores: it was restored from another backup, or without this `--bump-revision`.',
    });
    await client.perform({ kind: 'compact', revision: 11 + (bump ?? 0) }, { deadlineMs: 5000 });
    await expect(verifyRestore(snapshot, [client], how)).rejects.toMatchObject({
      code: exitCode.inconclusive,
      message: expect.stringMatching(
        `^m1 has compacted revision ${10 + (bump ?? 0)}, and its oldest revision, .* verify a restore right after the start\\.$`,
      ) as string,
    });
  },
  60_000,
);

test.skipIf(process.geteuid?.() !== 0)(
  'root restores the private backup of another user into their private folder, whatever the name',
  async () => {
    const dataDir = join(folder.path, 'of another');
    mkdirSync(dataDir, { mode: 0o700 });
    const theirs = join(folder.path, 'theirs.db');
    writeFileSync(theirs, goldenSnapshot('3.7.3'), { mode: 0o600 });
    for (const path of [dataDir, theirs]) chownSync(path, 1234, 1234);
    const members = readMembers([`m 1=http://127.0.0.1:1=${dataDir}`]);
    await restore({ ...planOf(dataDir), snapshot: theirs, members });
    expect(statSync(join(dataDir, 'member/snap/db')).uid).toBe(1234);
  },
  60_000,
);

describe('a separate WAL directory', () => {
  const planApart = (dataDir: string, walDir: string): RestorePlan => ({
    ...planOf(dataDir),
    members: readMembers([`m1=http://127.0.0.1:1=${dataDir}`], [`m1=${walDir}`]),
  });

  test('is restored, and etcd serves from both directories', async () => {
    const dataDir = join(folder.path, 'data-apart');
    const walDir = join(folder.path, 'wal-apart');
    mkdirSync(join(walDir, 'lost+found'), { recursive: true });
    await restore(planApart(dataDir, walDir));
    expect(readdirSync(join(dataDir, 'member'))).toEqual(['.gitignore', 'snap']);
    expect(readdirSync(walDir)).toEqual([
      '.gitignore',
      expect.stringMatching(/\.wal$/),
      'lost+found',
    ]);
    const files = { dataDir, walDir, credentials };
    await using etcd = await startSingleEtcd({
      request: 'go:3.7.5',
      flags: ['--name=m1'],
      ...files,
    });
    await using client = openClient({ member: 'm1', address: etcd.address, credentials });
    expect(await verifyRestore(snapshot, [client], {})).toMatchObject({ keys: 191, revision: 10 });
    expect(readdirSync(join(dataDir, 'member'))).toEqual(['.gitignore', 'snap']);

    await expect(restore(planApart(join(folder.path, 'next'), walDir))).rejects.toThrow(
      /^The WAL directory \S+wal-apart of m1 is not empty \(it has \S+\), and a restore never overwrites files: stop its etcd and move them away/,
    );
    expect(readdirSync(folder.path)).not.toContain('next');
  }, 60_000);

  test('stays unchanged if the tool rejects the snapshot', async () => {
    const refused = written(folder.path, goldenSnapshot('3.7.3').subarray(0, -32), 'raw.db');
    const places = [join(folder.path, 'data-refused'), join(folder.path, 'wal-refused')] as const;
    await expect(restore({ ...planApart(...places), snapshot: refused })).rejects.toThrow(
      'snapshot missing hash',
    );
    expect(readdirSync(folder.path).filter((name) => name.endsWith('-refused'))).toEqual([]);
  }, 30_000);
});

describe('a failed restore leaves every directory unchanged', () => {
  test('if the tool rejects the snapshot', async () => {
    const refused = written(folder.path, goldenSnapshot('3.7.3').subarray(0, -32), 'raw.db');
    const dataDir = join(folder.path, 'refused');
    await expect(restore({ ...planOf(dataDir), snapshot: refused })).rejects.toThrow(
      /^`etcdutl snapshot restore` of etcd 3\.7\.5 failed for m1 \(status 1\): snapshot missing hash but --skip-hash-check=false\. Nothing was put in place\.$/,
    );
    expect(readdirSync(folder.path)).not.toContain('refused');
  }, 30_000);

  test('if the disk is full', async () => {
    const dataDir = join(folder.path, 'full');
    mkdirSync(dataDir);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=32k', 'tmpfs', dataDir]);
    try {
      await expect(restore(planOf(dataDir))).rejects.toThrow(/no space left on device/);
      expect(readdirSync(dataDir)).toEqual([]);
    } finally {
      execFileSync('umount', [dataDir]);
    }
  }, 30_000);
});
