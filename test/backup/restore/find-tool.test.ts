import { chmodSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { findTool } from '../../../src/backup/restore/find-tool.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const { PATH } = process.env;
afterEach(() => {
  process.env['PATH'] = PATH;
});

/** What drill chooses if these programs are in PATH, and no Docker Engine answers. */
async function chosen(versions: Readonly<Record<string, string>>, usual?: string) {
  using folder = temporaryFolder();
  for (const [name, version] of Object.entries(versions))
    chmodSync(written(folder.path, `#!/bin/sh\necho "${name} version: ${version}"\n`, name), 0o755);
  process.env['PATH'] = `${folder.path}:/bin`;
  return await findTool({ usual, announce: (_, task) => task() });
}

test('prefers the program of the minor version that wrote the backup', async () => {
  expect(await chosen({ etcdutl: '3.5.30' }, '3.5.35')).toMatchObject({ version: '3.5.30' });
  expect(await chosen({ etcdutl: '3.7.3' })).toMatchObject({ version: '3.7.3' });
});

test('refuses an older version, and names the flag that downgrades', async () => {
  await expect(chosen({ etcdctl: '3.4.23' }, '3.6.16')).rejects.toThrow(
    'The cluster ran etcd 3.6, but drill found only etcdctl 3.4.23, which would downgrade it. Name the `etcdutl` of your etcd with `--etcdutl FILE`. To downgrade, add `--etcdutl etcdctl`.',
  );
});

test('uses a newer version only if there is no image', async () => {
  expect(await chosen({ etcdutl: '3.7.3' }, '3.5.35')).toMatchObject({ version: '3.7.3' });
});

test('looks for an image if the only program cannot restore', async () => {
  await expect(chosen({ etcdctl: '3.6.16' })).rejects.toThrow(
    /etcdctl 3\.6\.16, which cannot restore snapshots[^]*DOCKER_HOST=/,
  );
});
