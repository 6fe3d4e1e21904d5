import { rm } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { manifestPath } from '../../src/backup/take/manifest.ts';
import { openClient } from '../../src/etcd/client.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { type SingleEtcd, startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

async function keysOf(etcd: SingleEtcd): Promise<string[]> {
  const { output } = await etcd.exec(['etcdctl', 'get', '--prefix', '/', '--keys-only']);
  return output.split(/\s+/).filter(Boolean);
}

test(
  'writes the backup of another cluster back only if that is confirmed',
  { timeout: 60_000 },
  async () => {
    using folder = temporaryFolder();
    const flags = ['--initial-cluster-token=other'];
    await using one = await startSingleEtcd();
    await using other = await startSingleEtcd({ flags });
    await one.exec(['etcdctl', 'put', '/a', 'v']);
    const { stdout } = await drill(['backup', '--to', folder.path, '--endpoints', one.address]);
    const [, path = ''] = /^saved (\S+)/.exec(stdout) ?? [];
    const recover = ({ address }: typeof one, ...words: string[]) =>
      drill(['recover', '--prefix', '/', '--from', path, '--endpoints', address, ...words]);
    expect(await recover(other)).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('Warning: The backup is of cluster') as string,
    });
    expect(await recover(other, '--yes')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(
        /Nothing was written\. The backup is of cluster \w+, and this is cluster \w+\. If this cluster was restored from that one, or should get its keys, add `--other-cluster`\.$/,
      ) as string,
    });
    expect(await recover(one, '--yes')).toMatchObject({ exitCode: 0, stderr: '' });
    await rm(manifestPath(path));
    expect(await recover(other, '--yes')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('none of its members belong to this one') as string,
    });
    expect(await recover(one, '--yes')).toMatchObject({ exitCode: 0, stderr: '' });
    const both = `${other.address},${one.address}`;
    expect(await recover({ ...other, address: both }, '--yes', '--other-cluster')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(
        /Nothing was written: the endpoints belong to 2 clusters: .*\. Name the members of one cluster in `--endpoints`\.$/,
      ) as string,
    });
    expect(await keysOf(other)).toEqual([]);
    expect(await recover(other, '--yes', '--other-cluster')).toMatchObject({
      exitCode: 0,
      stderr: '',
    });
    expect(await keysOf(other)).toEqual(['/a']);
    const listed = await drill(['recover', '--prefix', '/', '--yes', '--endpoints', one.address]);
    expect(listed.stderr).toContain('Nothing was written');
    expect(listed.exitCode).toBe(3);
    const binary = await drill(['recover', '--prefix', '/\uFFFD', '--endpoints', one.address]);
    expect(binary.stderr).toContain('bytes that are not UTF-8');
  },
);

test(
  'writes a backup back through a proxy only if that is confirmed',
  { tags: ['long'], timeout: 60_000 },
  async () => {
    using folder = temporaryFolder();
    await using etcd = await startSingleEtcd();
    await etcd.exec(['etcdctl', 'put', '/a', 'v']);
    const { stdout } = await drill(['backup', '--to', folder.path, '--endpoints', etcd.address]);
    const [, path = ''] = /^saved (\S+)/.exec(stdout) ?? [];
    await etcd.exec(['etcdctl', 'del', '/a']);
    const proxy = await startProxy(etcd);
    const words = ['recover', '--prefix', '/', '--from', path, '--endpoints', proxy, '--yes'];
    expect(await drill(words)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(
        `Nothing was written. ${proxy} is an \`etcd grpc-proxy\`. If it has a namespace, keys have other names than in the backup: name a member in \`--endpoints\` instead. If it has none, add \`--through-proxy\`.`,
      ) as string,
    });
    expect(await keysOf(etcd)).toEqual([]);
    expect(await drill([...words, '--through-proxy'])).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await keysOf(etcd)).toEqual(['/a']);
  },
);

/** Starts `etcd grpc-proxy` in the container of the member, and returns its address. */
async function startProxy({ containerId, exec }: SingleEtcd): Promise<string> {
  const start =
    'etcd grpc-proxy start --endpoints=127.0.0.1:2379 --listen-addr=0.0.0.0:23790 --data-dir=/tmp/proxy';
  await docker(['exec', '-d', containerId, ...start.split(' ')]);
  await until('the proxy', 30_000, async () => {
    const { exitCode } = await exec(['etcdctl', '--endpoints=127.0.0.1:23790', 'get', '/a']);
    return exitCode === 0 || undefined;
  });
  const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
  return `${(await docker(['inspect', '-f', format, containerId])).trim()}:23790`;
}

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
test(
  'finds what was deleted below many prefixes',
  { tags: ['long'], timeout: 60_000 },
  async () => {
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
  },
);

test.for(['/registry', '/clusters/prod'])(
  'writes nothing into a namespace in %s that is being deleted, and names one that is gone',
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
    const recover = (...words: string[]) =>
      drill([
        'recover',
        '--prefix',
        `${root}/secrets/`,
        '--revision',
        '3',
        '--endpoints',
        etcd.address,
        ...words,
      ]);
    expect(await recover('--yes')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining(
        `Left out: 1 object of ${namespace}, which Kubernetes is still deleting. Run this again when the namespace is gone, or after you have recovered it with \`--changed\`.`,
      ) as string,
    });
    expect(await keysOf(etcd)).toEqual([namespace]);
    await client.perform({ kind: 'delete', key: namespace }, options);
    expect((await recover()).stdout).not.toContain('namespace');
    await client.perform({ kind: 'put', key: `${root}/namespaces/default`, value: '{}' }, options);
    expect(await recover('--yes')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining(`The namespace ${namespace} is gone`) as string,
    });
    expect(await keysOf(etcd)).toContain(key);
  },
);
