import { expect, test } from 'vitest';
import { drill, drillHere } from '../fixtures/drill.ts';
import { manifest } from '../fixtures/rehearsal.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';
import { verifiedAt } from '../fixtures/verified-at.ts';

test('an error shows terminal codes in a name as text', async () => {
  const { stderr } = await drillHere(['attach', 'a\u001B[2J\r.yaml']);
  expect(stderr).toContain('Cannot read a␛[2J␍.yaml: ');
  expect(stderr).not.toContain('\u001B');
});

test('`backup verify` shows terminal codes in the name of a member as text', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, goldenSnapshot());
  const { sizeBytes, sha256, revision, keys, version, members } = (await verifiedAt(path)).summary;
  const matching = {
    ...manifest,
    sizeBytes,
    sha256,
    revision,
    keys,
    acknowledgedRevision: revision,
    storageVersion: version,
    member: { id: members[0]?.id, name: 'm\u001B[2J' },
    members: members.map(({ name, peerUrls }) => ({ name, peerUrls })),
  };
  written(folder.path, JSON.stringify(matching), 'backup.db.json');
  expect((await drillHere(['backup', 'verify', path])).stdout).toContain('from m␛[2J of cluster');
});

test('an error of the file system is no bug in drill', async () => {
  using folder = temporaryFolder();
  written(folder.path, '', 'drills');
  expect(await drill(['init'], { cwd: folder.path })).toMatchObject({
    exitCode: 3,
    stderr: "drill: EEXIST: file already exists, mkdir 'drills'",
  });
});
