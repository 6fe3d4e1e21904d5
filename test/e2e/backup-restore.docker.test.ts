import { mkdtemp, rm } from 'node:fs/promises';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { drill } from '../fixtures/drill.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { withStorageVersion } from '../fixtures/docker/storage-version.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'drill-backup-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

test('backs up a cluster, and restores the backup to a cluster with the same content', async () => {
  const to = join(folder, 'backups');
  const dataDir = join(folder, 'm1');
  const walDir = join(folder, 'm1-wal');
  const places = [`m1=http://127.0.0.1:1=${dataDir}`, '--wal-dir', `m1=${walDir}`];
  const member = ['--member', ...places, '--new-addresses'];
  const into = `${dataDir}, with its log in ${walDir} (start it with \`--wal-dir=${walDir}\`)\n`;
  let file: string;
  {
    await using etcd = await startSingleEtcd({ flags: ['--name=m1'] });
    await using client = openClient({ member: 'm1', address: etcd.address });
    for (const key of ['a', 'b', 'c'])
      await client.perform({ kind: 'put', key, value: key }, { deadlineMs: 5000 });
    await withStorageVersion(client);

    const taken = await drill(['backup', '--endpoints', etcd.address, '--to', to, '--keep', '7d']);
    expect(taken, taken.stderr).toMatchObject({ exitCode: 0, stderr: '' });
    expect(taken.stdout).toMatch(
      /^saved (\S+-r4\.db)\n {2}3 keys at revision 4 \(the cluster was at 4\), \d+ KiB, from m1 of cluster [0-9a-f]+, etcd 3\.7\.\d+$/,
    );
    expect(statSync(to).mode & 0o777).toBe(0o700);
    expect(readFileSync(join(to, '.gitignore'), 'utf8')).toBe('*\n');
    file = /^saved (\S+)/.exec(taken.stdout)?.[1] ?? '';
    const verified = await drill(['backup', 'verify', file]);
    expect(verified.exitCode, verified.stderr).toBe(0);
    expect(verified.stdout).toMatch(
      /^(\S+) is intact\n {2}sha256 [0-9a-f]{64} \(without the last 32 bytes\)\n {2}storage format: 3\.7\.0\n {2}3 keys at revision 4 .*\n {2}taken \S+, less than a minute old; matches its manifest$/,
    );

    const refused = await drill(['restore', file, ...member, '--endpoints', etcd.address, '--yes']);
    expect(refused.exitCode).toBe(3);
    expect(refused.stderr).toContain(
      `${etcd.address} accepts connections: the old cluster is still running`,
    );
  }
  const planned = await drill(['restore', file, ...member]);
  expect(planned.exitCode, planned.stderr).toBe(0);
  expect(planned.stdout).toContain(`    m1 at http://127.0.0.1:1 into ${into}`);
  expect(planned.stdout).toMatch(
    /This is only the plan\. To restore, run:\n {2}drill restore \S+ --member \S+ --wal-dir \S+ --bump-revision \d{13,} --new-addresses --token drill-\S+ --yes$/,
  );
  expect(readdirSync(folder)).toEqual(['backups']);

  const restored = await drill(['restore', file, ...member, '--yes']);
  expect(restored.exitCode, restored.stderr).toBe(0);
  expect(restored.stdout).toContain(
    `restored m1 into ${into.trimEnd()}; the files belong to root\n`,
  );
  await using etcd = await startSingleEtcd({ flags: ['--name=m1'], dataDir, walDir });
  await using client = openClient({ member: 'm1', address: etcd.address });
  // A client that has seen writes after the backup is told to read everything again.
  const canceled = Promise.withResolvers<unknown>();
  using _watch = client.watch(
    { key: 'a', startRevision: 100 },
    {
      stream: 'old',
      nowMs: () => 0,
      onRecord: (record) => record.kind === 'canceled' && canceled.resolve(record),
      onEnd: canceled.reject,
    },
  );
  const start = Number(/the revision continues from (\d+)/.exec(restored.stdout)?.[1]);
  expect(await canceled.promise).toMatchObject({ compactRevision: start });

  await client.perform({ kind: 'put', key: 'later', value: '1' }, { deadlineMs: 5000 });
  const proved = await drill(['restore', 'verify', file, '--endpoints', etcd.address]);
  expect(proved, proved.stderr).toMatchObject({ exitCode: 0 });
  expect(proved.stdout).toMatch(
    new RegExp(`^verified: the cluster serves \\S+ completely: 3 keys at revision ${start}\\b`),
  );
});
