import { rm } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { manifestPath } from '../../src/backup/take/manifest.ts';
import { openClient } from '../../src/etcd/client.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('says that a backup is of another cluster', { timeout: 60_000 }, async () => {
  using folder = temporaryFolder();
  const flags = ['--initial-cluster-token=other'];
  await using one = await startSingleEtcd();
  await using other = await startSingleEtcd({ flags });
  const { stdout } = await drill(['backup', '--to', folder.path, '--endpoints', one.address]);
  const [, path = ''] = /^saved (\S+)/.exec(stdout) ?? [];
  const recover = ({ address }: typeof one) =>
    drill(['recover', '--prefix', '/', '--from', path, '--endpoints', address]);
  expect((await recover(other)).stderr).toMatch(
    /the backup is of cluster \w+, and this is cluster/,
  );
  expect((await recover(one)).stderr).not.toContain('the backup is of cluster');
  await rm(manifestPath(path));
  expect((await recover(other)).stderr).toContain('none of the members in the backup');
  expect((await recover(one)).stderr).toBe('');
  const listed = await drill(['recover', '--prefix', '/', '--yes', '--endpoints', one.address]);
  expect(listed.stderr).toContain('nothing was written');
  const binary = await drill(['recover', '--prefix', '/\uFFFD', '--endpoints', one.address]);
  expect(binary.stderr).toContain('bytes that are not UTF-8');
});

test('writes deleted keys back, and touches nothing else', { timeout: 60_000 }, async () => {
  using folder = temporaryFolder();
  await using etcd = await startSingleEtcd();
  await using client = openClient({ member: 'm1', address: etcd.address });
  const put = async (key: string, value: string): Promise<void> => {
    const { status } = await client.perform({ kind: 'put', key, value }, { deadlineMs: 5000 });
    expect(status).toBe('ok');
  };
  const served = async (): Promise<string[]> => {
    const range = { kind: 'range', key: '/', end: '0' } as const;
    const outcome = await client.perform(range, { deadlineMs: 5000 });
    if (outcome.status !== 'ok' || outcome.result.kind !== 'range') throw new Error('no answer');
    return outcome.result.kvs.map(({ key, value }) => `${key}=${value}`);
  };
  // As `etcdctl` is set up.
  const env = { ETCDCTL_ENDPOINTS: `http://${etcd.address},` };
  const recover = (...words: string[]) =>
    drill(['recover', '--prefix', '/app/', ...words], { env });
  await put('/app/a', '1');
  await put('/app/b', '1');
  await put('/other/a', '1');
  const backup = await drill(['backup', '--to', folder.path], { env });
  const [, path = ''] = /^saved (\S+)/.exec(backup.stdout) ?? [];
  const remove = { kind: 'delete', key: '/app/', end: '/app0' } as const;
  await client.perform(remove, { deadlineMs: 5000 });
  await put('/other/a', '2');
  await put('/app/b', 'new');

  const listed = await recover();
  expect(listed.stdout).toContain('revision 5: 2 keys deleted, /app/a … /app/b');
  expect(listed.stdout).toContain('recover --prefix /app/ --revision 4');
  const named = await recover('--endpoints', etcd.address, '--revision', '4');
  // Copied to another shell, it must not write to another cluster.
  expect(named.stdout).toContain(
    `recover --prefix /app/ --revision 4 --yes --endpoints ${etcd.address}`,
  );
  const shown = await recover('--revision', '4');
  expect(shown.stdout).toContain('1 deleted, 1 changed, 0 new\n  - /app/a\n  ~ /app/b');
  expect(await served()).toEqual(['/app/b=new', '/other/a=2']);
  expect(await recover('--revision', '4', '--yes')).toMatchObject({ exitCode: 0 });
  expect(await served()).toEqual(['/app/a=1', '/app/b=new', '/other/a=2']);

  await client.perform(remove, { deadlineMs: 5000 });
  await client.perform({ kind: 'compact', revision: 9 }, { deadlineMs: 5000 });
  expect((await recover('--revision', '4')).stderr).toContain(
    'take the keys from a backup with `--from FILE`.',
  );
  expect(await recover('--from', path, '--yes')).toMatchObject({ exitCode: 0 });
  expect(await served()).toEqual(['/app/a=1', '/app/b=1', '/other/a=2']);
});

// github.com/etcd-io/etcd/issues/13705
test('finds what was deleted below many prefixes', { timeout: 60_000 }, async () => {
  await using etcd = await startSingleEtcd();
  const etcdctl = (...words: string[]) => etcd.exec(['etcdctl', ...words]);
  for (const key of ['key space', 'locks/a', '/app/a', 'zebra']) await etcdctl('put', key, 'v');
  // A space instead of a quotation mark: everything between "key" and "space".
  await etcdctl('del', 'key', 'space');
  const recover = (...words: string[]) =>
    drill(['recover', '--prefix', '', ...words, '--endpoints', etcd.address]);
  expect((await recover()).stdout).toMatch(
    /^In all keys, between .*\n {2}revision 6: 2 keys deleted, key space … locks\/a\n[^]*--prefix '' --revision 5/,
  );
  expect((await recover('--revision', '5')).stdout).toContain('Since revision 5: 2 deleted');
  expect((await recover('--revision', '5', '--yes')).stdout).toContain('wrote 2 of 2 keys back');
});

test.for(['/registry', '/clusters/prod'])(
  'warns of a namespace in %s that is being deleted, or gone',
  { timeout: 60_000 },
  async (root) => {
    await using etcd = await startSingleEtcd();
    await using client = openClient({ member: 'm1', address: etcd.address });
    const [namespace, key] = [`${root}/namespaces/shop`, `${root}/secrets/shop/a`];
    const marked = '{"apiVersion":"v1","metadata":{"deletionTimestamp":"2027-01-01T00:00:00Z"}}';
    const options = { deadlineMs: 5000 };
    await client.perform({ kind: 'put', key: namespace, value: '{}' }, options);
    await client.perform({ kind: 'put', key, value: '{"apiVersion":"v1"}' }, options);
    await client.perform({ kind: 'put', key: namespace, value: marked }, options);
    await client.perform({ kind: 'delete', key }, options);
    const recover = () =>
      drill([
        'recover',
        '--prefix',
        `${root}/secrets/`,
        '--revision',
        '3',
        '--endpoints',
        etcd.address,
      ]);
    expect((await recover()).stdout).toContain(`still deleting the namespace ${namespace}`);
    await client.perform({ kind: 'delete', key: namespace }, options);
    expect((await recover()).stdout).not.toContain('namespace');
    await client.perform({ kind: 'put', key: `${root}/namespaces/default`, value: '{}' }, options);
    expect((await recover()).stdout).toContain(`The namespace ${namespace} is gone`);
  },
);
