import { chmodSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { drill, drillHere } from '../../fixtures/drill.ts';
import { withoutPrivileges } from '../../fixtures/without-privileges.ts';
import { manifest } from '../../fixtures/rehearsal.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';
import { verifiedAt } from '../../fixtures/verified-at.ts';

async function backup(folder: string, hoursOld: number, suffix = '', more = {}): Promise<string> {
  const takenAt = new Date(Date.now() - hoursOld * 3_600_000).toISOString();
  const file = `etcd-${takenAt.replaceAll(/\W/g, '')}-r10.db`;
  const path = written(
    folder,
    suffix ? gzipSync(goldenSnapshot()) : goldenSnapshot(),
    file + suffix,
  );
  const { sizeBytes, sha256, revision, keys, members, version } = (await verifiedAt(path)).summary;
  const own = {
    ...manifest,
    file,
    takenAt,
    sizeBytes,
    sha256,
    revision,
    keys,
    storageVersion: version,
    acknowledgedRevision: revision,
    member: { id: members[0]?.id, name: members[0]?.name },
    members: members.map(({ name, peerUrls }) => ({ name, peerUrls })),
  };
  written(folder, JSON.stringify({ ...own, ...more }), `${file}.json`);
  return path;
}

test.for(['', '.gz'])('a folder means its newest backup, named .db%s', async (suffix) => {
  using folder = temporaryFolder();
  await backup(folder.path, 49);
  const newest = await backup(folder.path, 25, suffix);
  expect(await drillHere(['backup', 'verify', folder.path, '--max-age', '26h'])).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining(`${newest} is intact`),
  });
});

test('`backup verify` takes a newest backup that has lost most keys, and says so', async () => {
  using folder = temporaryFolder();
  const full = await backup(folder.path, 3, '', { keys: 5000 });
  await backup(folder.path, 2);
  const newest = await backup(folder.path, 1);
  expect(await drillHere(['backup', 'verify', folder.path])).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining(`${newest} is intact`),
    stderr: expect.stringContaining(`has only 191 keys. An earlier one is ${basename(full)}`),
  });
});

const rescued = { logs: [], lastEntry: 1, doubts: [] };

test.for([['backup', 'verify'], ['rehearse']])(
  '%s fails for an old backup, and cannot tell without an age',
  async (command) => {
    using folder = temporaryFolder();
    const output = command[0] === 'rehearse' ? ['--output', folder.path] : [];
    const end = async (...words: string[]) => {
      const { exitCode, stderr } = await drillHere([
        ...command,
        ...words,
        ...output,
        '--max-age',
        '1d',
      ]);
      return `${exitCode} ${stderr.split('\n').at(-1)}`;
    };
    const old = await backup(folder.path, 25);
    expect(await end(folder.path)).toBe(
      `1 drill: ${old} is 25 hours old (limit 1d). Check that backups are still taken.`,
    );
    const moved = join(folder.path, 'manifest');
    renameSync(`${old}.json`, moved);
    expect(await end(old)).toMatch(/^2 .*it has no manifest/);
    expect(await end(old, '--manifest', moved)).toMatch(/^1 .*25 hours old/);
    expect(await end(old, '--manifest', `${moved}x`)).toMatch(/^3 .*Could not read the manifest/);
    expect(await end(await backup(folder.path, -1))).toMatch(/^2 .*lies in the future/);
    expect(await end(await backup(folder.path, 1, '', { rescued }))).toMatch(/^2 .*was rescued/);
  },
);

test('a manifest that this user may not read is not called invalid', async () => {
  using folder = temporaryFolder();
  await backup(folder.path, 2);
  chmodSync(`${await backup(folder.path, 1)}.json`, 0);
  expect(await drill(['backup', 'verify', folder.path], withoutPrivileges)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringMatching(
      /^drill: Could not read the manifest .*EACCES.*\. Check the path and its permissions\.$/,
    ) as string,
  });
});
