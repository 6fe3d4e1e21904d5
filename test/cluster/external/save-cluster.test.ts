import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { saveCluster } from '../../../src/cluster/external/save-cluster.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const members = [{ target: { member: 'm1', address: '127.0.0.1:1' }, container: 'etcd-1' }];
const saved = 'members:\n  - endpoint: http://127.0.0.1:1\n    container: etcd-1\n';

test.for([
  ['the endpoint of a member', 'members: [{ endpoint: "127.0.0.1:1" }]'],
  ['its container at another port', 'members: [{ endpoint: "127.0.0.1:2", container: etcd-1 }]'],
  ['nothing', ''],
] as const)('replaces a file with %s', async ([, text]) => {
  using folder = temporaryFolder();
  const path = written(folder.path, text, 'a.yaml');
  await saveCluster(path, { places: members });
  expect(readFileSync(path, 'utf8')).toBe(saved);
});

test.for([
  ['another cluster', 'members: [{ endpoint: "127.0.0.1:2", container: other-1 }]'],
  ['something else', 'services: {}'],
] as const)('keeps a file with %s', async ([, text]) => {
  using folder = temporaryFolder();
  const path = written(folder.path, text, 'a.yaml');
  await expect(saveCluster(path, { places: members })).rejects.toThrow(
    `${path} exists, and is not a file of this cluster. Remove it, or choose another name for \`--save\`.`,
  );
  expect(readFileSync(path, 'utf8')).toBe(text);
});

test('leaves nothing behind on a full disk', async () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'a.yaml');
  symlinkSync('/dev/full', `${path}.tmp`);
  await expect(saveCluster(path, { places: members })).rejects.toMatchObject({
    code: 3,
    message: expect.stringMatching(/^Cannot write .*a\.yaml: .*no space left on device/) as string,
  });
  expect(readdirSync(folder.path)).toEqual([]);
});
