import { expect, test } from 'vitest';
import { readManifest } from '../../src/backup/take/manifest.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startMembers } from '../fixtures/docker/members.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

test(
  'the backup of a survivor names a member that was restarted without a quorum',
  { timeout: 180_000 },
  async () => {
    await using started = await startMembers({ members: 5 }, { name: 'survivor' });
    using folder = temporaryFolder();
    const { member } = started.cluster;
    const [survivor, restarted] = [member('m4'), member('m5')];
    await docker(['kill', ...['m1', 'm2', 'm3', 'm5'].map((name) => member(name).etcdContainer)]);
    await docker(['start', restarted.etcdContainer]);
    await until('m4 to lose its leader', 30_000, async () => {
      const { leader } = await survivor.admin.status();
      return leader === undefined || undefined;
    });

    const endpoints = [survivor, restarted].map(({ client }) => client.target.address).join(',');
    const flags = ['--from-survivor', '--endpoints', endpoints, '--to', folder.path];
    const { exitCode, stdout, stderr } = await drill(['backup', ...flags]);
    expect(exitCode, stderr).toBe(2);
    const [, file = ''] = /^saved (\S+)/.exec(stdout) ?? [];
    expect(await readManifest(file)).toMatchObject({
      member: { name: 'm4' },
      silentMembers: ['m1', 'm2', 'm3', 'm5'],
    });
  },
);
