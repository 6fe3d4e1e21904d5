import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultsOnHost } from '../../../src/cluster/external/list-faults.ts';
import { faultKinds } from '../../../src/faults/registry.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

test('lists every kind of fault', async () => {
  const { stdout } = await drillHere(['fault', 'list', '--json']);
  const names = (JSON.parse(stdout) as { name: string }[]).map(({ name }) => name);
  expect(names).toEqual(faultKinds.map(({ name }) => name));
});

test('lists the faults on the members in a cluster file', async () => {
  using folder = temporaryFolder();
  const file = join(folder.path, 'staging.yaml');
  writeFileSync(file, 'members: [{ endpoint: "http://127.0.0.1:1" }]');
  expect(await drillHere(['fault', 'list', '--on', file])).toEqual({
    exitCode: 0,
    stdout: `no leased fault is active on ${file}`,
    stderr: 'drill: Not checked: of 127.0.0.1:1, only the client port is known.',
  });
});

test('does not list what starts a member again as a fault', () => {
  const printed = 'runner up Start etcd1\nh1a2b3c f1 Cut off etcd1 from etcd2\n';
  expect(faultsOnHost(printed)).toEqual([
    { owner: 'h1a2b3c', fault: 'f1', title: 'Cut off etcd1 from etcd2' },
  ]);
});
