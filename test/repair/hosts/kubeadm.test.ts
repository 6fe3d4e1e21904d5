import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { MemberDescription } from '../../../src/cluster/external/describe/description.ts';
import type { HostEtcd } from '../../../src/cluster/external/host-process.ts';
import { serviceOf } from '../../../src/cluster/external/host-service.ts';
import { findControlPlane, kubeadmHost } from '../../../src/repair/hosts/kubeadm.ts';
import { assumedSite } from '../../../src/repair/restore/assumed-hosts.ts';
import { programShell, sshShell } from '../../../src/repair/shell.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** A host on which nothing runs: its programs for processes and units find none. */
function hostIn(root: string) {
  const folder = join(root, "Ann's pods");
  const manifest = join(folder, 'etcd.yaml');
  mkdirSync(folder);
  writeFileSync(manifest, 'pod');
  for (const program of ['pgrep', 'ctr', 'systemctl'])
    writeFileSync(join(root, program), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const env = { PATH: `${root}:${process.env['PATH']}` };
  const runner = { kind: 'static-pod', host: 'cp', manifest, text: '', image: 'etcd:1' } as const;
  const fault = serviceOf({ manifests: [manifest] } as unknown as HostEtcd);
  if (!fault) throw new Error('nothing runs this etcd');
  return {
    folder,
    fault,
    repair: kubeadmHost({ dataFolder: root } as MemberDescription, runner, sshShell('cp'), false),
    runner,
    /** Gives the host a program. */
    install: (program: string, script: string) =>
      writeFileSync(join(root, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 }),
    attempt: (script = '') =>
      spawnSync('sh', ['-ec', script], { env, encoding: 'utf8', timeout: 20_000 }),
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

test('a stop restarts a kubelet that would keep the pod, once the manifest is gone', () => {
  using root = temporaryFolder();
  const { folder, repair, install, attempt } = hostIn(root.path);
  install('ctr', 'echo sandbox');
  install('systemctl', `[ "$1" != restart ] || echo "restart with [$(ls "${folder}")]"`);
  expect(attempt(repair.stop.script)).toMatchObject({ status: 0, stdout: 'restart with []\n' });
});

test('a host has a control plane only with the manifest of an API server, even a stopped one', async () => {
  using root = temporaryFolder();
  const { folder, runner, repair } = hostIn(root.path);
  const find = () => findControlPlane(runner, programShell('cp', ['sh']));
  expect(await find()).toBe(false);
  expect(repair.controlPlane).toBeUndefined();
  const manifest = written(folder, 'pod', 'kube-apiserver.yaml');
  expect(await find()).toBe(true);
  renameSync(manifest, join(folder, '.stopped-by-drill.kube-apiserver.yaml'));
  expect(await find()).toBe(true);
});

test('only a host with a control plane needs kubectl and admin.conf', () => {
  using root = temporaryFolder();
  const { runner, repair, install, attempt } = hostIn(root.path);
  for (const program of ['pgrep', 'kubectl']) install(program, 'true');
  const check = ({ checks: [first] } = repair) =>
    attempt(first?.script.replaceAll('/etc/kubernetes', root.path));
  expect(check()).toMatchObject({ status: 0, stderr: '' });
  const stacked = kubeadmHost(repair.member, runner, sshShell('cp'), true);
  expect(check(stacked).stderr).toContain('admin.conf is missing');
  written(root.path, '', 'admin.conf');
  expect(check(stacked)).toMatchObject({ status: 0, stderr: '' });
});

test.each([
  ['kube-apiserver.yaml.bak', '  labels:\n    component: kube-apiserver\n', true],
  ['old copy~', '  - command:\r\n    - kube-scheduler\r\n', true],
  ['pod.json', '  "component": "kube-controller-manager",\n', true],
  ['kube-apiserver.yaml', '    component: kube-apiserver\n', false],
  ['.kube-apiserver.yaml.swp', '    component: kube-apiserver\n', false],
  ['kube-vip.yaml', '# component: kube-apiserver\n    - --log=/var/log/kube-apiserver\n', false],
])('whether the manifest %s holds up a repair', (name, text, isRefused) => {
  using root = temporaryFolder();
  const { folder, repair, install, attempt } = hostIn(root.path);
  install('pgrep', 'true');
  const file = written(folder, text, name);
  const refusal = `${file} is a manifest of the control plane, which the kubelet runs whatever its name, so drill could not stop it. Move it out of that folder.\n`;
  expect(attempt(repair.checks[0]?.script)).toMatchObject(
    isRefused ? { status: 1, stderr: refusal } : { status: 0, stderr: '' },
  );
});

test.each([
  [['kube-apiserver.yaml'], ''],
  [['.stopped-by-drill.kube-apiserver.yaml'], ''],
  [[], 'cp has no control plane'],
  [['kube-apiserver.yaml', 'etcd.yaml.bak'], 'etcd.yaml.bak also mounts the data of etcd'],
])('a script without SSH, on a host that also has %j', (files, refusal) => {
  using root = temporaryFolder();
  const { folder, attempt } = hostIn(root.path);
  for (const name of ['etcd.yaml', ...files])
    written(folder, name.startsWith('etcd') ? '      path: "/var/lib/etcd"\n' : 'pod', name);
  const server = { name: 'cp', host: 'cp', peerUrls: [], told: undefined };
  const { checks } = assumedSite(server, { unit: undefined, dataFolder: '/var/lib/etcd' }).host;
  const script = checks[0]?.script.replace('/etc/kubernetes/manifests', `"${folder}"`);
  expect(attempt(script)).toMatchObject({
    status: refusal ? 1 : 0,
    stderr: expect.stringContaining(refusal),
  });
});

test('etcdutl is that of the image, or else that of the host', () => {
  using root = temporaryFolder();
  const { repair, install, attempt } = hostIn(root.path);
  const { script } = repair.tool(['etcdutl', 'snapshot', 'a b']);
  expect(attempt(script.replace('command -v etcdutl', 'false')).stderr).toContain(
    'Neither the image of etcd nor the host has etcdutl',
  );
  install('etcdutl', 'echo "on the host: $2"');
  expect(attempt(script).stdout).toBe('on the host: a b\n');
  install('ctr', 'for word; do :; done; echo "in the image: $word"');
  expect(attempt(script).stdout).toBe('in the image: a b\n');
});
