import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { withStorageVersion } from '../fixtures/docker/storage-version.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test('checks a cluster without changing it', async () => {
  await using etcd = await startSingleEtcd({ request: '3.5.16' });
  const check = (...words: string[]) =>
    drill(['upgrade', 'check', '--endpoints', etcd.address, ...words]);

  expect(await check('--to', '3.5.35')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(
      /^Safe to change to 3\.5\.35, as far as checked: every member is healthy, and the cluster version is 3\.5\.0\.\nNo client can write while .*\nNot checked: whether the members would start again, and find their data.*\nKnown flaws: etcd 3\.5\.35\n[^]*issues\/18667$/m,
    ),
  });
  expect(await check('--to', '3.6.16')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining(
      [
        'Not safe to change to 3.6.16:',
        '  promoted-learners: members that were added and removed again, if there were any, can come back after an upgrade from 3.5.16 to 3.6.16 and cost the quorum.',
        '    First: Upgrade every member to 3.5.37, then restart each one again.',
        '  v2-data: the store of the v2 API may have data, with which 3.6.16 does not start.',
        '    First: Run `etcdutl check v2store --data-dir DIR` of etcd 3.5 (3.5.32 or later) on the host of each member. If it finds data in WAL records, restart the member without `--enable-v2`, but with `--snapshot-count=100` (in place of `ETCD_SNAPSHOT_COUNT`, if that is set) until it has written a snapshot, which takes 100 writes. If it finds keys in the store, start all members with `--enable-v2`, and run this command again: it says how to remove them. Then confirm with `--v2store-checked`.',
        'No client can write while the only voter restarts.',
        'Not checked: the variables and configuration files of the members, which etcd does not report. 3.6.16 does not start with `--auto-compaction-mode=`, `--discovery-fallback=proxy`, `--enable-v2`, `--experimental-corrupt-check-time=-*`, `--experimental-enable-v2v3`, `--proxy`, `--proxy-*`, `--v2-deprecation=not-yet`, and ignores them as `ETCD_…` variables, but not those with a value. `--on` checks this.',
      ].join('\n'),
    ),
  });
  expect(await check('--to', '3.6')).toMatchObject({
    exitCode: 3,
    stderr: 'drill: `--to 3.6`: expected a full etcd version, for example 3.6.16.',
  });
  await etcd.kill();
  const silent = await check('--to', '3.5.35');
  expect(silent).toMatchObject({ exitCode: 3, stdout: '' });
  expect(silent.stderr).toMatch(
    /^drill: No member answers: (\S+) \(.*connect ECONNREFUSED \1.*\)\. Check that etcd is running, and that it serves clients on this port/,
  );
}, 60_000);

test('sees a full database before 3.6, too', { timeout: 60_000 }, async () => {
  await using etcd = await startSingleEtcd({
    request: '3.5.16',
    flags: ['--quota-backend-bytes=22000'],
  });
  const words = ['upgrade', 'check', '--endpoints', etcd.address, '--to', '3.5.36'];
  expect(await drill(words)).toMatchObject({
    exitCode: 1,
    // A new database has five or six pages, depending on which writes share its first commits.
    stdout: expect.stringMatching(/the database of \S+ uses \d+% of its quota of 21\.5 KiB/),
  });
});

test('sees keys of the v2 API, which block 3.6', { timeout: 60_000 }, async () => {
  await using etcd = await startSingleEtcd({ request: '3.5.16', flags: ['--enable-v2'] });
  const check = (to: string, ...words: string[]) =>
    drill(['upgrade', 'check', '--endpoints', `http://${etcd.address},`, '--to', to, ...words]);
  // Versions are written with and without `v`.
  const served = await check('v3.6.16', '--v2store-checked');
  expect(served.stdout).toContain('v2-data: the store of the v2 API is in use');
  const put = { method: 'PUT', body: new URLSearchParams({ value: 'bar' }) };
  expect((await fetch(`http://${etcd.address}/v2/keys/foo`, put)).status).toBe(201);
  const blocked = await check('3.6.16');
  expect(blocked.stdout).toContain('v2-data: the store of the v2 API has keys');
  expect(blocked.exitCode).toBe(1);
});

test(
  'does not need `/version`, which k3s and RKE2 serve on another port',
  { timeout: 60_000 },
  async () => {
    const flags = ['--listen-client-http-urls=http://127.0.0.1:2381'];
    await using etcd = await startSingleEtcd({ request: '3.7.5', flags });
    const { stdout } = await drill([
      'upgrade',
      'check',
      '--endpoints',
      etcd.address,
      '--to',
      '3.7.4',
    ]);
    expect(stdout).toContain(
      'Safe to change to 3.7.4, as far as checked: every member is healthy, and the cluster version is 3.7.0.',
    );
  },
);

test('asks every member that the cluster lists', { timeout: 60_000, tags: ['long'] }, async () => {
  const { stdout: started } = await drill(['up', '--members', '2']);
  const [, run = ''] = /down (\S+)/.exec(started) ?? [];
  const [, first = ''] = /--endpoints ([^,]+),/.exec(started) ?? [];
  try {
    await using client = openClient({ member: 'm1', address: first });
    await withStorageVersion(client);
    const check = () => drill(['upgrade', 'check', '--endpoints', first, '--to', '3.7.4']);
    expect((await check()).exitCode).toBe(0);
    await docker(['pause', `drill-${run}-m2`]);
    const { exitCode, stdout } = await check();
    expect(exitCode).not.toBe(0);
    expect(stdout).not.toContain('Safe');
  } finally {
    await drill(['down', run]);
  }
});

test(
  'tries the settings of a member on the new release',
  { tags: ['long'], timeout: 120_000 },
  async () => {
    using folder = temporaryFolder();
    const flags = ['--initial-cluster-token=s3cret', '--log-package-levels=etcdserver=INFO'];
    await using etcd = await startSingleEtcd({ request: '3.4.23', flags });
    const member = `{ endpoint: 'http://${etcd.address}', container: '${etcd.containerId}' }`;
    const file = written(folder.path, `members: [${member}]`, 'cluster.yaml');
    const check = (to: string) => drill(['upgrade', 'check', '--on', file, '--to', to]);

    expect((await check('3.4.23')).stdout).toContain('3.4.23 started with their settings');
    const refused = await check('3.5.16');
    expect(refused.exitCode).toBe(1);
    expect(refused.stdout).toContain(
      [
        '  refused-start: 3.5.16 does not start with the settings of default: flag provided but not defined: -log-package-levels.',
        '    First: Correct that setting, and run this command again: etcd names only the first one. Addresses, paths and texts in its message are stand-ins.',
      ].join('\n'),
    );
    expect(refused.stdout + refused.stderr).not.toContain('s3cret');
  },
);
