import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { HostEtcd } from '../../../src/cluster/external/host-process.ts';
import { serviceOf, startsCommand } from '../../../src/cluster/external/host-service.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const command = ['etcd', '--name=cp-1', '--data-dir=/var/lib/etcd'];

test.for([
  [
    'spec:\n  containers:\n  - command:\n    - etcd\n    - --name=cp-1\n    - "--data-dir=/var/lib/etcd"\n',
    true,
  ],
  ['{"spec":{"containers":[{"args":["--name=cp-1","--data-dir=/var/lib/etcd"]}]}}', true],
  // The etcd for events, beside the other one.
  ['{"spec":{"containers":[{"args":["--name=cp-1","--data-dir=/var/lib/etcd-events"]}]}}', false],
  ['not: [a manifest', false],
  ['', false],
] as const)('the manifest %j starts this etcd: %s', ([manifest, starts]) => {
  expect(startsCommand(manifest, command)).toBe(starts);
});

test('a static pod is stopped by hiding its manifest, which comes back unless there is a new one', () => {
  using temporary = temporaryFolder();
  const folder = join(temporary.path, "Ann's pods");
  const manifest = join(folder, 'my etcd.json');
  mkdirSync(folder);
  writeFileSync(manifest, 'old');
  const etcd = { manifests: [manifest] } as unknown as HostEtcd;
  const service = serviceOf(etcd);
  if (!service) throw new Error('nothing runs this etcd');
  const sh = (script: string) => execFileSync('sh', ['-c', script]);

  sh(service.stop);
  expect(readdirSync(folder)).toEqual(['.stopped-by-drill.my etcd.json']);
  sh(service.start);
  sh(service.revive);
  expect(readdirSync(folder)).toEqual(['my etcd.json']);

  sh(service.stop);
  writeFileSync(manifest, 'new');
  sh(service.revive);
  expect(readdirSync(folder)).toEqual(['my etcd.json']);
  expect(readFileSync(manifest, 'utf8')).toBe('new');

  // Hiding one of two copies would not stop the pod.
  expect(serviceOf({ ...etcd, manifests: [manifest, `${manifest}~`] })).toBeUndefined();
});
