import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseClusterFile } from '../../src/cluster/external/cluster-file.ts';
import { drill } from '../fixtures/drill.ts';
import { startFakePods } from '../fixtures/fake-pods.ts';
import { written } from '../fixtures/snapshots.ts';

test('pods that run without answering are saved, but replace no file', async () => {
  await using pods = await startFakePods();
  const attach = (file: string) =>
    drill(['attach', 'k8s:shop/etcd', '--context', pods.context, '--save', file]);
  const file = join(pods.folder, 'new.yaml');
  const old = written(pods.folder, 'members: [{ pod: etcd-0 }]', 'old.yaml');
  const [saved, kept] = await Promise.all([attach(file), attach(old)]);
  expect(saved).toMatchObject({
    exitCode: 3,
    stdout: `Saved the 3 members that were found to ${file}.`,
  });
  expect(saved.stderr).toContain('No member answers');
  expect(parseClusterFile(file).members).toEqual(
    [0, 1, 2].map((each) => ({ pod: `etcd-${each}` })),
  );
  expect(kept.stdout).toBe(
    `${old} exists, and was left as it is. To save the 3 members that were found, choose another name.`,
  );
  expect(readFileSync(old, 'utf8')).toBe('members: [{ pod: etcd-0 }]');
});
