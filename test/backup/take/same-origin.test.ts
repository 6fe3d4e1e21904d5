import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { revisions } from '../../../src/backup/snapshot/revisions.ts';
import { openSnapshotFile } from '../../../src/backup/snapshot/snapshot-file.ts';
import { hasSameOrigin } from '../../../src/backup/take/same-origin.ts';
import { manifest } from '../../fixtures/rehearsal.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

async function backup(folder: string, name: string) {
  const bytes = gunzipSync(readFileSync(`test/golden-snapshots/origins/${name}.db.gz`));
  const path = written(folder, bytes, name);
  const { revision, members } = await openSnapshot(path);
  const member = { id: members[0]?.id ?? '', name: 'default' };
  const listed = [{ name: 'default', peerUrls: [] }];
  return { path, manifest: { ...manifest, revision, member, members: listed } };
}

test.each([
  ['first', 'first', true],
  ['first', 'later', true],
  ['first', 'rewritten', true],
  ['later', 'rewritten', true],
  ['leased', 'replaced', true],
  ['first', 'replaced', false],
  ['other-data', 'later', false],
  ['other-address', 'first', false],
])('%s is an earlier backup of the cluster of %s: %s', async (older, taken, isSame) => {
  using folder = temporaryFolder();
  const [before, now] = [await backup(folder.path, older), await backup(folder.path, taken)];
  expect(await hasSameOrigin(before, now)).toBe(isSame);
});

test('an unreadable file is of no known cluster', async () => {
  using folder = temporaryFolder();
  const taken = await backup(folder.path, 'first');
  expect(await hasSameOrigin({ ...taken, path: written(folder.path, 'text') }, taken)).toBe(false);
});

test('revisions can be read from any one on', () => {
  using folder = temporaryFolder();
  using file = openSnapshotFile(written(folder.path, goldenSnapshot()));
  const upTo = (last?: number) => Array.from(revisions(file, last), ({ revision }) => revision);
  for (let last = 1; last < 12; last += 1)
    expect(upTo(last)).toEqual(upTo().filter((revision) => revision <= last));
});
