import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Deletions } from '../../src/backup/rescue/point-in-time.ts';
import type { Rescued } from '../../src/backup/rescue/rescue.ts';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import type { Request } from '../../src/record/history/operation.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { verifiedAt } from '../fixtures/verified-at.ts';

async function must(client: EtcdClient, request: Request) {
  const outcome = await client.perform(request, { deadlineMs: 30_000 });
  if (outcome.status !== 'ok') throw new Error(outcome.error.message);
  return outcome.result;
}

/** Leaves `m1`, a backup in `backups`, and the program `etcd`. Revision 24 deletes 20 keys that no backup has. */
async function crashAfterDeletion(cwd: string, request: string): Promise<void> {
  mkdirSync(join(cwd, 'm1'));
  await using etcd = await startSingleEtcd({ request, dataDir: join(cwd, 'm1') });
  await using client = openClient({ member: 'm1', address: etcd.address });
  await must(client, { kind: 'put', key: 'first', value: '1' });
  expect(
    (await drill(['backup', '--endpoints', etcd.address, '--to', 'backups'], { cwd })).exitCode,
  ).toBe(0);
  for (let key = 0; key < 20; key += 1)
    await must(client, { kind: 'put', key: `app/${key}`, value: 'v' });
  // Neither changes anything, but each may have made revision 23.
  await must(client, { kind: 'delete', key: 'a', end: 'aa' });
  await must(client, { kind: 'delete', key: 'b', end: 'c' });
  await must(client, { kind: 'delete', key: 'first' });
  await must(client, { kind: 'delete', key: 'app/', end: 'app0' });
  await must(client, { kind: 'put', key: 'last', value: '1' });
  await must(client, { kind: 'compact', revision: 25 });
  const etcdctl = async (words: string): Promise<string> => {
    const { exitCode, output } = await etcd.exec([
      'etcdctl',
      '--command-timeout=30s',
      ...words.split(' '),
    ]);
    expect(exitCode, output).toBe(0);
    return output;
  };
  await etcdctl(`put leased 1 --lease=${(await etcdctl('lease grant 600')).split(' ')[1]}`);
  await etcdctl('user add root:secret');
  await etcdctl('auth enable');
  await etcdctl('--user=root:secret put guarded 1');
  await etcd.kill();
  const folder = request === '3.4.23' ? '/usr/bin' : '/usr/local/bin';
  await docker(['cp', '-L', `${etcd.containerId}:${folder}/etcd`, join(cwd, 'etcd')]);
}

test.for(['3.4.23', '3.5.35', '3.6.16', '3.7.5'])('etcd %s replays its log', async (version) => {
  using folder = temporaryFolder();
  const cwd = folder.path;
  await crashAfterDeletion(cwd, version);
  const rescue = async <T = Rescued>(...words: string[]): Promise<T> => {
    const { exitCode, stdout, stderr } = await drill(['rescue', 'm1', '--json', ...words], { cwd });
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    return JSON.parse(stdout) as T;
  };
  const contentOf = async ({ path }: Rescued) => (await verifiedAt(join(cwd, path))).summary;
  const whole = {
    revision: 27,
    keys: 3,
    leases: 1,
    leasedKeys: 1,
    authEnabled: true,
    alarms: [],
    compactRevision: 25,
    members: [{ name: 'default' }],
  };

  const local = ['--etcd-program', './etcd'];
  expect(await contentOf(await rescue('--to', 'own', ...local))).toMatchObject(whole);
  const { deletions } = await rescue<Deletions>('--to', 'backups', '--deletions', ...local);
  expect(deletions).toEqual([{ revision: 24, keys: 20, prefix: 'app/' }]);
  const past = await rescue('--to', 'backups', '--until', '23', ...local);
  expect(await contentOf(past)).toMatchObject({ revision: 23, keys: 20, authEnabled: false });
  expect(past.manifest.rescued?.isPointInTime).toBe(true);

  // Without its manifest, the point in time looks like the newest backup.
  rmSync(join(cwd, `${past.path}.json`));
  rmSync(join(cwd, 'm1/member/snap/db'));
  const guessed = await drill(['rescue', 'm1', '--json', '--to', 'backups'], { cwd });
  const fromBackup = JSON.parse(guessed.stdout) as Rescued;
  const ofThatMinor = expect.stringContaining(version.replace(/\d+$/, ''));
  expect(fromBackup.doubts).toEqual([{ code: 'other-release', version: ofThatMinor }]);
  expect(await contentOf(fromBackup)).toMatchObject(whole);
  expect(fromBackup.manifest.rescued?.database).toMatch(
    version === '3.4.23' ? /-r2(?:3)?\.db$/ : /-r2\.db$/,
  );
  expect(await contentOf(await rescue('--to', 'log-alone', ...local))).toMatchObject(whole);
});
