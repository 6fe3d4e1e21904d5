import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { ClusterState } from '../../src/diagnosis/state.ts';
import { drill, endingWithReasons, startRun } from '../fixtures/drill.ts';
import { type KubeadmCluster, startKubeadmCluster } from '../fixtures/kubeadm/cluster.ts';
import { awaitApiServers, startExternalEtcd } from '../fixtures/kubeadm/external-etcd.ts';
import { runOn } from '../fixtures/kubeadm/nodes.ts';
import { pauseImage, pipeFiles, withEtcdutl } from '../fixtures/kubeadm/parts.ts';
import { writeObjects } from '../fixtures/kubeadm/write-objects.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { undoWords } from '../fixtures/undo-words.ts';
import { until } from '../fixtures/until.ts';

const folder = temporaryFolder();
const on = ['--on', 'prod.yaml'];
const restore = ['restore', 'backups', ...on];
let cluster: KubeadmCluster;

beforeAll(async () => {
  cluster = await startKubeadmCluster('kubeadm');
  expect(await attach()).toMatchObject({ exitCode: 0 });
}, 1_800_000);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
}, 120_000);

const attach = (file = 'prod.yaml') =>
  drill(['attach', '--hosts', cluster.names.join(), '--save', file], options());
const options = () => ({ env: cluster.env, cwd: folder.path });

async function perform(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await drill(words, options());
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

test.each(['kill', 'partition'])('%s passes, with the elections in the logs', async (name) => {
  await using run = await startRun(
    [name, '--short', ...on, '--yes', '--without-backup'],
    options(),
  );
  const { exitCode, stdout } = await run.ended;
  expect(exitCode, endingWithReasons(stdout)).toBe(0);
  const statuses = run.json().verdicts.map(({ assertion, status }) => [assertion, status]);
  expect(Object.fromEntries(statuses)).toMatchObject({
    'one-leader-per-term': 'held',
    elects: 'held',
  });
  const outages = run
    .json()
    .verdicts.filter(({ assertion }) => assertion === 'probe-available')
    .map(({ counts }) => counts['outages']);
  // Each API server uses the etcd on its own host.
  expect(outages).toHaveLength(cluster.names.length);
  expect(outages.some(Boolean)).toBe(true);
  for (const host of cluster.names) expect(run.read(`logs/${host}.log`)).toMatch(/^\{"level":/m);
});

test('a longer outage of the members names the parts that restarted', async () => {
  await using run = await startRun(
    [
      'pause',
      '--set',
      'target=majority',
      '--set',
      'hold=20s',
      '--allow-quorum-loss',
      ...on,
      '--yes',
      '--without-backup',
    ],
    options(),
  );
  const { stdout } = await run.ended;
  expect(run.json().headline, stdout).toMatch(/restarted: .*kube-controller-manager/);
});

/** The objects of a kind in the default namespace, as each API server lists them. */
async function listed(kind: string): Promise<string[][]> {
  const lists = cluster.names.map(async (host) => {
    const server = await cluster.serverOf(host);
    const names = 'jsonpath={.items[*].metadata.name}';
    return (await cluster.kubectl('get', kind, '--server', server, '-o', names)).split(' ');
  });
  return Promise.all(lists);
}

const everywhere = (...names: string[]) => cluster.names.map(() => names);

/** Leaves the Secret `saved` only in a backup, and `later` only in the cluster. */
async function backUpAndChange(): Promise<void> {
  rmSync(join(folder.path, 'backups'), { recursive: true, force: true });
  await cluster.kubectl('delete', 'secrets', '--all');
  await cluster.kubectl('create', 'secret', 'generic', 'saved', '--from-literal=password=first');
  await perform('backup', ...on, '--to', 'backups');
  await cluster.kubectl('delete', 'secret', 'saved');
  await cluster.kubectl('create', 'secret', 'generic', 'later');
}

/** It takes API servers, the controller manager, the scheduler and kubelets. */
async function scale(replicas: number): Promise<void> {
  await cluster.kubectl('scale', 'deployment/web', `--replicas=${replicas}`);
  const ready = `--for=jsonpath={.status.readyReplicas}=${replicas}`;
  await cluster.kubectl('wait', 'deployment/web', ready, '--timeout=180s');
}

const damages = {
  empty: 'rm -r /var/lib/etcd/*',
  damaged: 'dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4k count=16 conv=notrunc',
};

/** Ends when etcd has started on what is left. */
async function damage(host: string, how: keyof typeof damages): Promise<void> {
  const logs = () => runOn(host, 'ls /var/log/pods/kube-system_etcd-*/etcd');
  const before = await logs();
  await runOn(host, `pid=$(pgrep -x etcd); kill -STOP $pid; ${damages[how]}; kill -KILL $pid`);
  await until(`a start on ${host}`, 180_000, async () => (await logs()) !== before || undefined);
}

/** A process of the same name, such as an etcd for events. */
const startOtherEtcd = `cp /bin/sleep /run/etcd
systemd-run --unit other-etcd -E ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2479 /run/etcd infinity`;

const manifestsOf = (host: string) => runOn(host, 'cd /etc/kubernetes/manifests; cksum $(ls -A)');

test('two of three members lose their disks: attach finds them, and one command restores', async () => {
  const [first = '', second = ''] = cluster.names;
  await cluster.kubectl('delete', 'deployment', 'web', '--ignore-not-found');
  await cluster.kubectl('create', 'deployment', 'web', `--image=${pauseImage}`);
  await backUpAndChange();
  const manifests = await Promise.all(cluster.names.map(manifestsOf));
  // By its manifest, the first one founds an empty cluster. The second one cannot join that.
  await Promise.all([first, second].map((host) => damage(host, 'empty')));
  rmSync(join(folder.path, 'prod.yaml'));
  const { stdout, stderr } = await attach();
  expect(stdout, stderr).toContain('prod.yaml');
  const diagnosis = await drill(['diagnose', '--quick', ...on], options());
  expect(diagnosis.exitCode).toBe(1);
  expect(diagnosis.stdout.replaceAll(/\s+/g, ' ')).toContain('Exit code 1: discovery failed');

  await perform(...restore, '--yes');
  expect(await listed('secrets')).toEqual(everywhere('saved'));
  const password = await cluster.kubectl('get', 'secret/saved', '-o=jsonpath={.data.password}');
  expect(atob(password)).toBe('first');
  await scale(3);
  expect(await Promise.all(cluster.names.map(manifestsOf))).toEqual(manifests);
});

const onEveryHost = (script: string) =>
  Promise.all(cluster.names.map((host) => runOn(host, script)));

const imageOfEtcd = () =>
  runOn(cluster.names[0] ?? '', "sed -n 's/ *image: //p' /etc/kubernetes/manifests/etcd.yaml");

test('a restore over the running cluster, and its undo', async () => {
  await backUpAndChange();
  const output = await perform(...restore, '--yes');
  // The image has no etcdutl, and its etcdctl restores only up to 3.5.
  expect(/this\s+machine\s+runs\s+etcdutl/.test(output), output).toBe(
    !/:3\.[45]\./.test(await imageOfEtcd()),
  );
  expect((await onEveryHost('ctr -n k8s.io containers ls -q')).join()).not.toContain('drill-');
  expect(output).toMatch(/with the same hash.*Start the control plane.*Compare with the backup/s);
  expect(await listed('secrets')).toEqual(everywhere('saved'));
  await perform(...restore, ...undoWords(output), '--yes');
  expect(await listed('secrets')).toEqual(everywhere('later'));
});

test('the printed script restores as it is, with the etcdutl of the hosts', async () => {
  await backUpAndChange();
  onTestFinished(async () => void (await onEveryHost('rm -f /usr/local/bin/etcdutl')));
  const install = `tar -x -C /usr/local/bin --transform 's,.*/,,' --wildcards '*/etcdutl'`;
  for (const host of cluster.names)
    await pipeFiles(withEtcdutl(await imageOfEtcd()), `docker exec -i ${host} ${install}`);
  writeFileSync(join(folder.path, 'restore.sh'), await perform(...restore, '--script'));
  // `perform` returns the commands of drill without the path of this clone.
  const env = { ...cluster.env, PATH: `${process.cwd()}:${cluster.env['PATH']}` };
  await execa('sh', ['restore.sh'], { cwd: folder.path, env });
  expect(await listed('secrets')).toEqual(everywhere('saved'));
});

test.each([
  ['empty', 0],
  ['damaged', 1],
] as const)('replace repairs a member whose data is %s, and loses no write', async (how, index) => {
  const host = cluster.names[index] ?? '';
  const manifests = await manifestsOf(host);
  await using writer = await writeObjects(cluster, cluster.names[2] ?? '');
  await damage(host, how);
  await runOn(host, startOtherEtcd);
  await perform('replace', host, ...on, '--yes');
  await runOn(host, 'systemctl is-active other-etcd; systemctl stop other-etcd');
  const written = await writer.stop();
  expect(written.length).toBeGreaterThan(20);
  const lists = await listed('configmaps');
  expect(lists).toEqual(everywhere(...(lists[2] ?? [])));
  expect(lists[index]).toEqual(expect.arrayContaining([...written]));
  expect(await manifestsOf(host)).toBe(manifests);
});

test.each(['kube-apiserver.yaml', 'etcd.yaml'])(
  'a copy of %s among the manifests is named before anything stops',
  async (name) => {
    const host = cluster.names[1] ?? '';
    const manifest = `/etc/kubernetes/manifests/${name}`;
    await awaitApiServers(cluster);
    await backUpAndChange();
    // Not the processes: the kubelet itself restarts a pod whose manifest is copied.
    const state = () => onEveryHost('ls -A /etc/kubernetes/manifests /var/lib/etcd');
    onTestFinished(async () => void (await runOn(host, `rm ${manifest}.bak`)));
    await runOn(host, `cp ${manifest} ${manifest}.bak`);
    const before = await state();
    for (const words of [restore, ['replace', host, ...on]]) {
      const { exitCode, stdout, stderr } = await drill([...words, '--yes'], options());
      expect(exitCode, stdout + stderr).toBe(3);
      expect(stdout + stderr).toContain(`${name}.bak`);
    }
    expect(await state()).toEqual(before);
  },
);

test('an external etcd 3.5 is diagnosed, restored with its etcdctl, undone and replaced', async () => {
  const [first = '', second = ''] = cluster.names;
  await using etcd = await startExternalEtcd(cluster, 'deb:trixie');
  const external = ['--on', 'external.yaml'];
  const keys = () =>
    Promise.all(
      cluster.names.map(async (host) =>
        (await etcd.etcdctl(host, 'get key --print-value-only')).trim(),
      ),
    );
  const manifests = await Promise.all(cluster.names.map(manifestsOf));
  expect(await attach('external.yaml')).toMatchObject({ exitCode: 0 });
  await etcd.etcdctl(first, 'put key saved');
  await perform('backup', ...external, '--to', 'external');
  await etcd.etcdctl(first, 'put key later');

  await drill(['diagnose', '--quick', ...external, '--save', 'state.json'], options());
  const state: ClusterState = JSON.parse(readFileSync(join(folder.path, 'state.json'), 'utf8'));
  expect
    .soft(state.members.map(({ metrics }) => metrics.value?.quotaBytes))
    .toEqual(cluster.names.map(() => 2 ** 31));

  const output = await perform('restore', 'external', ...external, '--yes');
  expect(output).not.toMatch(/control plane|this\s+machine\s+runs/);
  expect(await keys()).toEqual(['saved', 'saved', 'saved']);
  await perform('restore', ...external, ...undoWords(output), '--yes');
  expect(await keys()).toEqual(['later', 'later', 'later']);
  await perform('replace', second, ...external, '--yes');
  expect(await keys()).toEqual(['later', 'later', 'later']);
  expect(await Promise.all(cluster.names.map(manifestsOf))).toEqual(manifests);
});

test('pods of the fixture have volumes and names', async () => {
  const text = `apiVersion: v1
kind: Service
metadata: { name: store }
spec: { clusterIP: None, selector: { app: store } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: store }
spec:
  serviceName: store
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      containers: [{ name: store, image: ${pauseImage}, volumeMounts: [{ name: data, mountPath: /data }] }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`;
  await execa('kubectl', ['apply', '-f', '-'], { ...options(), input: text });
  const lookUp = ['/busybox', 'nslookup', '-type=a', 'store-0.store.default.svc.cluster.local'];
  const answer = await until('the name of the pod', 180_000, () =>
    cluster.kubectl('exec', 'store-0', '--', ...lookUp),
  );
  expect(answer).toContain(
    await cluster.kubectl('get', 'pod/store-0', '-o=jsonpath={.status.podIP}'),
  );
});
