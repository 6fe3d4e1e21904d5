import { execa } from 'execa';
import { expect, test } from 'vitest';
import { withMember } from '../fixtures/docker/restore-hosts.ts';
import { startStagingHosts } from '../fixtures/docker/staging-hosts.ts';
import { drill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test("a script that drill writes without SSH restores Debian's etcd", async () => {
  using folder = temporaryFolder();
  await using hosts = await startStagingHosts('assumed');
  const put = (key: string) =>
    withMember(hosts, 0, (client) =>
      client.perform({ kind: 'put', key, value: 'v' }, { deadlineMs: 10_000 }),
    );
  const withSsh = { env: hosts.env, cwd: folder.path };
  await put('saved');
  await drill(['attach', '--hosts', hosts.names.join(','), '--save', 'prod.yaml'], withSsh);
  await drill(['backup', '--on', 'prod.yaml', '--to', 'backups'], withSsh);
  await put('later');

  const flags = ['--script', '--data-dir', '/var/lib/etcd/default', '--bump-revision', '0'];
  const printed = await drill(['restore', 'backups', ...flags], { cwd: folder.path });
  expect(printed.exitCode, printed.stderr).toBe(0);
  await execa('sh', ['-c', printed.stdout], { env: { ...hosts.env, SUDO: '' } });
  for (const index of hosts.names.keys())
    expect(await withMember(hosts, index, keysIn)).toEqual(['saved']);
});
