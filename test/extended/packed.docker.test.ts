import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { withStorageVersion } from '../fixtures/docker/storage-version.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test(
  'every command reads a packed backup, in its folder and from a pipe',
  { timeout: 600_000 },
  async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    const env = { PATH: `${process.cwd()}:${process.env['PATH']}`, TMPDIR: join(cwd, 'tmp') };
    const run = async (script: string) => (await execa('sh', ['-ec', script], { cwd, env })).stdout;
    const piped = 'cat "my backups"/*.gz | drill';
    for (const name of ['m1', 'tmp']) mkdirSync(join(cwd, name));
    {
      await using etcd = await startSingleEtcd({ flags: ['--name=m1'], dataDir: join(cwd, 'm1') });
      await using client = openClient({ member: 'm1', address: etcd.address });
      const endpoints = `--endpoints ${etcd.address}`;
      await client.perform({ kind: 'put', key: 'saved', value: '1' }, { deadlineMs: 5000 });
      await withStorageVersion(client);
      await run(`drill backup ${endpoints} --to "my backups"; gzip "my backups"/*.db`);
      expect(await run('drill backup verify "my backups" --max-age 1h')).toContain(
        '.db.gz is intact',
      );
      expect(
        await run(`drill diagnose ${endpoints} --quick --verbose --backup "my backups" || true`),
      ).toContain('the newest backup is of 2');

      await client.perform({ kind: 'delete', key: 'saved' }, { deadlineMs: 5000 });
      await run(`${piped} recover ${endpoints} --prefix '' --from - --yes`);
      expect(await keysIn(client)).toEqual(['saved']);
      await etcd.kill();
    }

    rmSync(join(cwd, 'm1/member/snap/db'));
    expect(await run('drill rescue m1 --to "my backups" --json')).toMatch(
      /"database": ".*\.db\.gz"/,
    );
    expect(await run(`${piped} rescue m1 --to other --backup - --json`)).toContain(
      '"database": "/dev/stdin"',
    );

    await run(
      `${piped} restore - --member m1=http://127.0.0.1:1=${cwd}/restored --new-addresses --yes`,
    );
    await using etcd = await startSingleEtcd({
      flags: ['--name=m1'],
      dataDir: join(cwd, 'restored'),
    });
    expect(await run(`${piped} restore verify - --endpoints ${etcd.address}`)).toMatch(/^verified/);
    expect(readdirSync(env.TMPDIR)).toEqual([]);
  },
);
