import { globSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { freePort } from '../fixtures/free-port.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('the backups after a rescue and two restores continue their folder', async () => {
  using folder = temporaryFolder();
  const backups = join(folder.path, 'backups');
  const files = () => globSync(`${backups}/*.db`).toSorted();
  const peer = `http://127.0.0.1:${await freePort()}`;
  const flags = [
    '--name=m1',
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=m1=${peer}`,
  ];
  const dataOf = (life: number): string => join(folder.path, `data-${life}`);
  const succeeds = async (...words: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await drill(words);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  };
  const write = async (address: string, key: string): Promise<void> => {
    await using client = openClient({ member: 'm1', address });
    const outcome = await client.perform({ kind: 'put', key, value: key }, { deadlineMs: 5000 });
    expect(outcome.status).toBe('ok');
  };
  {
    mkdirSync(dataOf(0));
    await using etcd = await startSingleEtcd({ flags, dataDir: dataOf(0) });
    for (const key of ['a', 'b', 'c']) await write(etcd.address, key);
  }
  await succeeds('rescue', dataOf(0), '--to', backups);

  for (const life of [1, 2]) {
    const member = `m1=${peer}=${dataOf(life)}`;
    await succeeds('restore', files().at(-1) ?? '', '--member', member, '--yes');
    await using etcd = await startSingleEtcd({ flags, dataDir: dataOf(life) });
    await write(etcd.address, `life-${life}`);
    const keep = life === 2 ? ['--keep-last', '2'] : [];
    await succeeds('backup', '--endpoints', etcd.address, '--to', backups, ...keep);
    expect(files()).toHaveLength(2);
    expect(await succeeds('backup', 'verify', backups)).toContain(`${files().at(-1)} is intact`);
  }
}, 180_000);
