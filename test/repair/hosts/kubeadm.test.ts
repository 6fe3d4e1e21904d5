import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { MemberDescription } from '../../../src/cluster/external/describe/description.ts';
import type { HostEtcd } from '../../../src/cluster/external/host-process.ts';
import { serviceOf } from '../../../src/cluster/external/host-service.ts';
import { kubeadmHost } from '../../../src/repair/hosts/kubeadm.ts';
import { sshShell } from '../../../src/repair/shell.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

/** A host on which nothing runs: its programs for processes and units find none. */
function hostIn(root: string) {
  const folder = join(root, "Ann's pods");
  const manifest = join(folder, 'etcd.yaml');
  mkdirSync(folder);
  writeFileSync(manifest, 'pod');
  for (const program of ['pgrep', 'ctr', 'systemctl'])
    writeFileSync(join(root, program), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const env = { PATH: `${root}:${process.env['PATH']}` };
  const runner = { kind: 'static-pod', host: 'cp', manifest, text: '', image: '' } as const;
  const fault = serviceOf({ manifests: [manifest] } as unknown as HostEtcd);
  if (!fault) throw new Error('nothing runs this etcd');
  return {
    folder,
    fault,
    repair: kubeadmHost({ dataFolder: root } as MemberDescription, runner, sshShell('cp')),
    sh: (script: string) => execFileSync('sh', ['-ec', script], { env }),
  };
}

test('reverting faults starts no static pod that a repair has stopped', () => {
  using root = temporaryFolder();
  const { folder, fault, repair, sh } = hostIn(root.path);
  sh(repair.stop.script);
  sh(fault.revive);
  expect(readdirSync(folder)).not.toContain('etcd.yaml');
  sh(repair.start.script);
  expect(readdirSync(folder)).toEqual(['etcd.yaml']);
});

test('a fault is reverted after somebody has ended a repair by hand', () => {
  using root = temporaryFolder();
  const { folder, fault, repair, sh } = hostIn(root.path);
  sh(repair.stop.script);
  renameSync(join(folder, '.stopped-by-drill.etcd.yaml'), join(folder, 'etcd.yaml'));
  sh(fault.stop);
  sh(fault.start);
  expect(readdirSync(folder)).toEqual(['etcd.yaml']);
});
