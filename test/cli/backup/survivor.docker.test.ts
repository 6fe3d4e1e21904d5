import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { docker } from '../../fixtures/docker/docker.ts';
import { drill } from '../../fixtures/drill.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';
import { until } from '../../fixtures/until.ts';

test(
  'a member that has lost its cluster can be backed up, and its raw database read',
  {
    timeout: 90_000,
  },
  async () => {
    using folder = temporaryFolder();
    const { stdout: started } = await drill(['up', '--members', '2']);
    const [, run = ''] = /down (\S+)/.exec(started) ?? [];
    const [, endpoints = ''] = /--endpoints (\S+)/.exec(started) ?? [];
    const backUp = (...words: string[]) =>
      drill(['backup', '--endpoints', endpoints, '--to', folder.path, ...words]);
    try {
      expect((await backUp('--from-survivor')).stderr).toContain(
        'has a leader, so nothing needs to be missing',
      );
      await docker(['kill', `drill-${run}-m2`]);
      const saved = await until('a member without a leader', 30_000, async () => {
        const end = await backUp('--from-survivor');
        return end.exitCode === 0 ? end.stdout : undefined;
      });
      expect(saved).toContain(
        'the latest acknowledged writes may be missing, because no leader confirmed the data of this member',
      );
      expect((await backUp()).stderr).toContain(
        'back up the one that is left with `--from-survivor`',
      );
      const [backup = ''] = readdirSync(folder.path).filter((name) => name.endsWith('.db'));
      expect((await drill(['backup', 'verify', join(folder.path, backup)])).exitCode).toBe(0);

      await docker(['kill', `drill-${run}-m1`]);
      const raw = join(folder.path, 'db');
      await docker(['cp', `drill-${run}-m1:/data/etcd/member/snap/db`, raw]);
      expect((await drill(['backup', 'verify', raw])).stderr).toContain('`--skip-hash-check`');
      const read = await drill(['backup', 'verify', raw, '--skip-hash-check']);
      expect(read).toMatchObject({ exitCode: 0 });
      expect(read.stdout).toContain('it has no checksum, so damaged values go unnoticed');
    } finally {
      await drill(['down', run]);
    }
  },
);
