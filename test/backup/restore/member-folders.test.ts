import { execSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  fillFolders,
  refuseOccupied,
  unfinished,
} from '../../../src/backup/restore/member-folders.ts';
import { messageOf } from '../../../src/lib/errors.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

// github.com/openshift/openshift-docs/issues/17036
test('the recommended command empties a data directory, and leaves it in place', async () => {
  using folder = temporaryFolder();
  const dataDir = join(folder.path, "etcd's data");
  const check = async () => refuseOccupied([{ name: 'm1', peerUrls: [], dataDir }]);
  for (const old of [`${dataDir}.old`, `${dataDir}.old2`]) {
    mkdirSync(join(dataDir, 'member'), { recursive: true });
    writeFileSync(join(dataDir, '.env'), '');
    const [, command = 'false'] = /`(.*)`/.exec(await check().then(() => '', messageOf)) ?? [];
    execSync(command);
    expect([readdirSync(dataDir), readdirSync(old)]).toEqual([[], ['.env', 'member']]);
  }
});

test('puts nothing in place if etcd was started meanwhile', async () => {
  using folder = temporaryFolder();
  const [dataDir, walDir] = [join(folder.path, 'data'), join(folder.path, 'wal')];
  const filled = fillFolders([{ name: 'm1', peerUrls: [], dataDir, walDir }], async () => {
    mkdirSync(join(walDir, unfinished, 'restored.wal'), { recursive: true });
    mkdirSync(join(dataDir, 'member'));
  });
  await expect(filled).rejects.toThrow('its etcd was probably started, and serves no keys');
  expect([readdirSync(folder.path), readdirSync(dataDir)]).toEqual([['data'], ['member']]);
});
