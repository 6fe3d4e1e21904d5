import { execSync, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fillFolders, refuseOccupied } from '../../../src/backup/restore/member-folders.ts';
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
  const filled = fillFolders([{ name: 'm1', peerUrls: [], dataDir, walDir }], async (staging) => {
    mkdirSync(join(walDir, staging, 'restored.wal'), { recursive: true });
    mkdirSync(join(dataDir, 'member'));
  });
  await expect(filled).rejects.toThrow('its etcd was probably started, and serves no keys');
  expect([readdirSync(folder.path), readdirSync(dataDir)]).toEqual([['data'], ['member']]);
});

const memberIn = (dataDir: string) => [{ name: 'm1', peerUrls: [], dataDir }];

/** Restores a database with this content, and runs `meanwhile` before it is put in place. */
const restore = (dataDir: string, content: string, meanwhile?: () => Promise<void>) =>
  fillFolders(memberIn(dataDir), async (staging) => {
    mkdirSync(join(dataDir, staging, 'member'), { recursive: true });
    writeFileSync(join(dataDir, staging, 'member/db'), content);
    await meanwhile?.();
  });

test('refuses a second restore into a folder, and lets the first one finish', async () => {
  using folder = temporaryFolder();
  const dataDir = join(folder.path, 'data');
  await restore(dataDir, 'first', () =>
    expect(restore(dataDir, 'second')).rejects.toMatchObject({
      code: 3,
      message: `Another restore is writing to the data directory ${dataDir} of m1. Wait until it has ended, or stop it and run the command again.`,
    }),
  );
  await expect(restore(dataDir, 'third')).rejects.toThrow('is not empty');
  expect(readdirSync(dataDir)).toEqual(['member']);
  expect(readFileSync(join(dataDir, 'member/db'), 'utf8')).toBe('first');
});

test('restores after `kill -9`, and takes nothing from a tool that is still running', async () => {
  using folder = temporaryFolder();
  const dataDir = join(folder.path, 'data');
  const module = new URL('../../../src/backup/restore/member-folders.ts', import.meta.url).href;
  const script = `import { writeSync } from 'node:fs';
    import { fillFolders } from '${module}';
    await fillFolders(${JSON.stringify(memberIn(dataDir))}, async (staging) => {
      writeSync(1, staging);
      process.kill(process.pid, 'SIGKILL');
    });`;
  const killed = spawnSync(process.execPath, ['--input-type=module', '-e', script]);
  expect(killed.signal).toBe('SIGKILL');
  await restore(dataDir, 'second', async () => {
    mkdirSync(join(dataDir, String(killed.stdout), 'member/stale'), { recursive: true });
  });
  expect(readdirSync(dataDir)).toEqual(['member']);
  expect(readdirSync(join(dataDir, 'member'))).not.toContain('stale');
});

test('creates missing parents, and removes them again if the restore fails', async () => {
  using folder = temporaryFolder();
  const dataDir = join(folder.path, 'srv/etcd/m1');
  const fail = () => Promise.reject(new Error('no space'));
  await expect(restore(dataDir, 'data', fail)).rejects.toThrow('no space');
  expect(readdirSync(folder.path)).toEqual([]);
  await restore(dataDir, 'data');
  expect(readdirSync(dataDir)).toEqual(['member']);
  expect(statSync(dataDir).mode & 0o777).toBe(0o700);
});

test('Git takes none of the restored files, finished or not', async () => {
  using folder = temporaryFolder();
  const git = (words: string) => execSync(`git ${words}`, { cwd: folder.path, encoding: 'utf8' });
  git('init --quiet');
  const [dataDir, walDir] = [join(folder.path, 'data'), join(folder.path, 'wal')];
  await fillFolders([{ name: 'm1', peerUrls: [], dataDir, walDir }], async (staging) => {
    for (const path of [join(dataDir, staging, 'member'), join(walDir, staging)]) {
      mkdirSync(path, { recursive: true });
      writeFileSync(join(path, 'secret'), '');
    }
    expect(git('add --all --dry-run')).toBe('');
  });
  expect(git('add --all --dry-run')).toBe('');
  expect([dataDir, walDir].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o700]);
});
