import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { withStorageVersion } from '../fixtures/docker/storage-version.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';
import { startWebhook } from '../fixtures/webhook.ts';

const manual = readFileSync('docs/nightly.md', 'utf8');

function inManual(pattern: RegExp): string {
  const [, found] = pattern.exec(manual) ?? [];
  if (found === undefined) throw new Error(`docs/nightly.md has nothing like ${pattern}`);
  return found;
}

test('by the manual, a backup goes into restic, comes back through a pipe and passes a rehearsal', async () => {
  using folder = temporaryFolder();
  const root = folder.path;
  const [bin, metrics] = [join(root, 'bin'), join(root, 'var/lib/prometheus/node-exporter')];
  for (const each of [bin, metrics]) mkdirSync(each, { recursive: true });
  symlinkSync(resolve('drill'), join(bin, 'drill'));
  await using webhook = await startWebhook();
  const env = {
    PATH: `${bin}:${process.env['PATH']}`,
    TMPDIR: join(root, 'tmp'),
    DRILL_WEBHOOK: webhook.url,
    RESTIC_REPOSITORY: join(root, 'repository'),
    RESTIC_PASSWORD_FILE: written(root, 'a password', 'password'),
    RESTIC_CACHE_DIR: join(root, 'cache'),
  };
  mkdirSync(env.TMPDIR);
  const run = (script: string) =>
    execa('bash', ['-c', script.replaceAll(' /var/', ` ${root}/var/`)], { env, cwd: root });
  const metricsOf = (job: string) => readFileSync(join(metrics, `etcd-${job}.prom`), 'utf8');

  await run(inManual(/; (restic init)$/m));
  const backUp = inManual(/^ExecStart=(drill backup .*)/m);
  let address: string;
  {
    await using etcd = await startSingleEtcd({ flags: ['--name=m1'] });
    await using client = openClient({ member: 'm1', address: etcd.address });
    for (const key of ['a', 'b', 'c'])
      await client.perform({ kind: 'put', key, value: key }, { deadlineMs: 5000 });
    await withStorageVersion(client);
    ({ address } = etcd);
    await run(backUp.replace(/--on \S+/, `--endpoints ${address}`));
  }
  expect(metricsOf('backup')).toContain('drill_backup_revision{name="etcd-backup"} 4\n');
  await run(inManual(/^ExecStopPost=(.*)/m));
  rmSync(join(root, 'var/backups'), { recursive: true });

  const rehearse = inManual(/^(newest=[^`]*)```/m).replace('rehearse -', '$& --members 1');
  expect((await run(rehearse)).stdout).toContain('3 of 3 keys match');
  expect(metricsOf('rehearsal')).toContain('drill_rehearsal_revision{name="etcd-rehearsal"} 4\n');
  expect(metricsOf('rehearsal')).toContain('drill_rehearsal_exit_code{name="etcd-rehearsal"} 0\n');
  expect(readdirSync(env.TMPDIR)).toEqual([]);
  expect(webhook.told).toEqual([]);

  rmSync(env.RESTIC_REPOSITORY, { recursive: true });
  await expect(run(rehearse)).rejects.toMatchObject({ exitCode: 3 });
  expect(webhook.told).toEqual([
    { text: expect.stringContaining('Nothing came through the pipe') },
  ]);
});
