import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readManifest } from '../../../src/backup/take/manifest.ts';
import { docker } from '../../fixtures/docker/docker.ts';
import { drill } from '../../fixtures/drill.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';
import { until } from '../../fixtures/until.ts';

const pathIn = ({ stdout }: { stdout: string }): string => /^saved (\S+)/.exec(stdout)?.[1] ?? '';

test(
  'a member that has lost its cluster can be backed up, with the names of the silent members, and its raw database read',
  { tags: ['long'], timeout: 90_000 },
  async () => {
    using folder = temporaryFolder();
    const { stdout: started } = await drill(['up', '--members', '4']);
    const [, run = ''] = /down (\S+)/.exec(started) ?? [];
    const [, endpoints = ''] = /--endpoints (\S+)/.exec(started) ?? [];
    const backUp = (...words: string[]) =>
      drill(['backup', '--endpoints', endpoints, '--to', folder.path, ...words]);
    try {
      expect((await backUp('--from-survivor')).stderr).toContain(
        'has a leader, so nothing needs to be missing',
      );
      const older = [pathIn(await backUp()), pathIn(await backUp())];
      await docker(['kill', `drill-${run}-m3`, `drill-${run}-m4`]);
      const saved = await until('a member without a leader', 30_000, async () => {
        const end = await backUp('--from-survivor', '--keep-last', '1');
        return end.stdout.startsWith('saved') ? end : undefined;
      });
      expect(saved.exitCode).toBe(2);
      expect(saved.stderr).toContain('Before you restore it, check the disks of m3 and m4');
      expect(older.map(existsSync)).toEqual([true, true]);
      expect(await readManifest(pathIn(saved))).toMatchObject({ silentMembers: ['m3', 'm4'] });
      expect(saved.stdout).toContain(
        'the latest acknowledged writes may be missing, because no leader confirmed the data of this member\n  m3 and m4 did not answer, and may have newer data on disk',
      );
      expect((await backUp()).stderr).toContain(
        'back up the one that is left with `--from-survivor`',
      );
      expect((await drill(['backup', 'verify', pathIn(saved)])).exitCode).toBe(0);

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
