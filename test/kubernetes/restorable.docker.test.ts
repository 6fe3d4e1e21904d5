import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import { drill } from '../fixtures/drill.ts';
import { type KubeadmCluster, startKubeadmCluster } from '../fixtures/kubeadm/cluster.ts';
import { deployEtcd, loadEtcdImages, toolboxImage } from '../fixtures/kubeadm/deploy-etcd.ts';
import { runOn } from '../fixtures/kubeadm/nodes.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
let cluster: KubeadmCluster;

beforeAll(async () => {
  cluster = await startKubeadmCluster('restorable');
}, 1_800_000);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
}, 120_000);

const run = (...words: string[]) => drill(words, { env: cluster.env, cwd: folder.path });

async function succeed(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await run(...words);
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

/** What the rule says. Without `--quick`, slow checks have the time of the watch. */
async function restorable(file: string, ...flags: string[]) {
  const { stdout, stderr } = await run('diagnose', '--on', file, '--json', ...flags);
  expect(stdout, stderr).not.toBe('');
  const { findings, passed, unseen } = JSON.parse(stdout) as Diagnosis;
  return [...findings, ...passed, ...unseen].filter(({ rule }) => rule === 'restorable');
}

test('on kubeadm, the rule names an image without etcdutl, and a stray manifest', async () => {
  const [first, host = '', third] = cluster.names;
  await succeed('attach', '--hosts', cluster.names.join(), '--save', 'hosts.yaml');
  // It is no whole pod, so the kubelet starts nothing.
  const stray = '/etc/kubernetes/manifests/kube-apiserver.yaml.bak';
  await runOn(host, `echo '    component: kube-apiserver' >${stray}`);
  const found = await restorable('hosts.yaml', '--quick').finally(() => runOn(host, `rm ${stray}`));
  expect(found).toMatchObject([
    { code: 'tools', member: first, remedy: expect.stringContaining('nor the host has etcdutl') },
    { code: 'host', member: host, remedy: expect.stringContaining(stray) },
    { code: 'tools', member: host },
    { code: 'tools', member: third },
  ]);
});

test('in pods, the rule adds no container, and misses the toolbox; with that, `--stage-only` works', async () => {
  await using etcd = await deployEtcd(cluster, 'ready', 'password', await loadEtcdImages(cluster));
  await succeed('attach', 'k8s:ready/etcd', '--save', 'pods.yaml');
  expect(await restorable('pods.yaml')).toMatchObject([{ code: 'toolbox' }]);
  const added = 'jsonpath={.items[*].spec.ephemeralContainers[*].name}';
  expect(await etcd.kubectl('get', 'pods', '-o', added)).toBe('');
  await succeed('attach', 'k8s:ready/etcd', '--toolbox', toolboxImage, '--save', 'pods.yaml');
  await succeed('backup', '--on', 'pods.yaml', '--to', 'of-pods');
  await succeed('restore', 'of-pods', '--on', 'pods.yaml', '--stage-only', '--yes');
});
