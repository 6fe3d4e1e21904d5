import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { drill, endingWithReasons, startDrill, startRun } from '../fixtures/drill.ts';
import { type KubeadmCluster, startKubeadmCluster } from '../fixtures/kubeadm/cluster.ts';
import {
  deployEtcd,
  type EtcdInPods,
  loadEtcdImages,
  toolboxImage,
} from '../fixtures/kubeadm/deploy-etcd.ts';
import {
  type Ingredients,
  pods,
  rootPassword,
  type Shape,
} from '../fixtures/kubeadm/etcd-shapes.ts';
import { loadImages, runOn } from '../fixtures/kubeadm/nodes.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { undoWords } from '../fixtures/undo-words.ts';
import { until } from '../fixtures/until.ts';

const on = ['--on', 'my pods.yaml'];
const agreed = [...on, '--yes', '--without-backup'];
let cluster: KubeadmCluster;
let images: Ingredients['images'];
let etcd: EtcdInPods;
let folder: ReturnType<typeof temporaryFolder>;

beforeAll(async () => {
  cluster = await startKubeadmCluster('pods');
  images = await loadEtcdImages(cluster);
}, 1_800_000);

afterAll(() => cluster?.[Symbol.asyncDispose](), 120_000);

const options = (env = {}) => ({ env: { ...cluster.env, ...env }, cwd: folder.path });

async function exits(code: number, ...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await drill(words, options());
  expect(exitCode, stdout + stderr).toBe(code);
  return stdout + stderr;
}

const perform = (...words: string[]): Promise<string> => exits(0, ...words);

const ephemeralContainers = (): Promise<string> =>
  etcd.kubectl('get', 'pods', '-o', 'jsonpath={.items[*].spec.ephemeralContainers[*].name}');

const valueOn = (pod: string, key: string): Promise<string> =>
  etcd.etcdctl(pod, 'get', key, '--print-value-only');

const create = (namespace: string, ...items: object[]) =>
  execa('kubectl', ['-n', namespace, 'create', '-f', '-'], {
    env: cluster.env,
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });

async function findings(): Promise<{ code: string; member?: string; commands?: string[] }[]> {
  const { stdout } = await drill(['diagnose', '--quick', '--json', ...on], options());
  return JSON.parse(stdout).findings;
}

const namesLost = (pod: string) =>
  until(`diagnose to name ${pod}`, 180_000, async () =>
    (await findings()).find(({ code, member }) => code === 'lost-data' && member === pod),
  );

/** The tests that every shape must pass. */
function withShape(shape: Shape): void {
  beforeAll(async () => {
    folder = temporaryFolder();
    etcd = await deployEtcd(cluster, shape, shape, images);
    await etcd.etcdctl('etcd-0', 'put', '/shop/cart', 'three apples');
    await perform(
      'attach',
      `k8s:${shape}/etcd`,
      '--toolbox',
      toolboxImage,
      '--save',
      'my pods.yaml',
    );
  }, 600_000);

  afterAll(async () => {
    await etcd?.[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  }, 300_000);

  test('diagnose and backup pass, and add no container', async () => {
    expect(parse(readFileSync(join(folder.path, 'my pods.yaml'), 'utf8'))).toEqual({
      kubernetes: {
        context: 'kubernetes-admin@kubernetes',
        namespace: shape,
        toolbox: toolboxImage,
      },
      members: pods.map((pod) => ({ pod })),
    });
    expect(await perform('diagnose', '--quick', '--verbose', ...on)).toContain('✓ no-fsync');
    expect(await perform('backup', ...on, '--to', 'backups')).toContain('1 key at revision');
    expect(await ephemeralContainers()).toBe('');
  });

  test.each(['partition', 'kill', 'drain'])('%s passes', async (name) => {
    await using run = await startRun([name, '--short', ...agreed], options());
    const { exitCode, stdout } = await run.ended;
    expect(exitCode, endingWithReasons(stdout)).toBe(0);
    const held = run
      .json()
      .verdicts.flatMap(({ assertion, status }) => (status === 'held' ? assertion : []));
    expect(held).toEqual(
      expect.arrayContaining(name === 'drain' ? ['durable'] : ['durable', 'elects']),
    );
    const logs = pods.map((pod) => `logs/${pod}.log`);
    for (const file of ['journal.jsonl', 'report.html', ...logs])
      expect(run.read(file)).not.toContain('pa$$');
  });
}

async function replacesEmptied(pod: string): Promise<void> {
  await etcd.loseVolume(pod);
  await replaces(pod);
}

async function replaces(pod: string): Promise<void> {
  expect((await namesLost(pod)).commands).toEqual([`drill replace ${pod} --on 'my pods.yaml'`]);
  await perform('replace', pod, ...on, '--yes');
  expect(await valueOn(pod, '/shop/cart')).toBe('three apples');
  await perform('diagnose', '--quick', ...on);
}

/** Changes the container of the pods from this number on. */
async function rollOut(fields: object, partition: number): Promise<void> {
  const template = { spec: { containers: [{ name: 'etcd', ...fields }] } };
  const spec = { template, updateStrategy: { rollingUpdate: { partition } } };
  await etcd.kubectl('patch', 'statefulset', 'etcd', '-p', JSON.stringify({ spec }));
  await etcd.kubectl('rollout', 'status', 'statefulset/etcd');
  for (const pod of pods) await until(pod, 120_000, () => etcd.etcdctl(pod, 'endpoint', 'health'));
}

describe('with TLS and flags, without a shell', () => {
  withShape('tls');

  test.each(['latency', 'packet-loss'])('%s passes', async (name) => {
    await perform('run', name, '--short', ...agreed);
  });

  test('a label finds the same pods', async () => {
    const said = await perform('attach', 'k8s:tls', '--label', 'app=etcd');
    for (const pod of pods) expect(said).toContain(`${pod}.peers.tls.svc:2379`);
    expect(said).toContain('`--toolbox IMAGE`');
  });

  test('`--on` takes the StatefulSet without a file', async () =>
    expect(await perform('backup', '--on', 'k8s:tls/etcd', '--to', 'direct')).toMatch(/^saved /));

  test('the rules are gone within 10 s after `kill -9`, and nothing of drill is left here', async () => {
    const rules = async (): Promise<string> => {
      const script = `for pid in $(pgrep -f '^etcd .*--name=etcd-'); do nsenter -t $pid -n iptables-save; done`;
      return (await Promise.all(cluster.names.map((host) => runOn(host, script)))).join();
    };
    using temporary = temporaryFolder();
    const words = ['partition', '--set', 'hold=5m', ...agreed];
    await using run = await startRun(words, options({ TMPDIR: temporary.path }));
    await run.event('fault.proved', 180_000);
    expect(await rules()).toContain('DRILL_');
    run.signal('SIGKILL');
    await until(
      'the rules to go',
      10_000,
      async () => !(await rules()).includes('DRILL_') || undefined,
    );
    expect(readdirSync(temporary.path).filter((name) => name.startsWith('etcd-drill'))).toEqual([]);
    expect((await execa('pgrep', ['-f', temporary.path], { reject: false })).stdout).toBe('');
  });

  test('`stop` needs a confirmation, and `fault heal` starts what a killed drill has stopped', async () => {
    const stop = ['fault', 'inject', 'stop', '--target', 'etcd-1', '--for', '5m', ...agreed];
    expect(await exits(3, ...stop)).toContain('`--allow-stop`');
    await using stopping = startDrill([...stop, '--allow-stop'], options());
    await until('the stop', 180_000, () => stopping.says('verified') || undefined);
    stopping.signal('SIGKILL');
    expect(await perform('fault', 'list', ...on)).toContain('Stop etcd-1');
    expect(await perform('fault', 'heal', '--all', ...on)).toContain('etcd-1: started');
    await until('etcd-1', 120_000, () => etcd.etcdctl('etcd-1', 'endpoint', 'health'));
  });

  test('a disruption budget holds an eviction back', async () => {
    const allow = (count: number) =>
      etcd.kubectl('patch', 'pdb', 'etcd', '-p', `{"spec":{"maxUnavailable":${count}}}`);
    const uid = () => etcd.kubectl('get', 'pod', 'etcd-2', '-o', 'jsonpath={.metadata.uid}');
    await allow(0);
    const before = await uid();
    const words = ['fault', 'inject', 'evict', '--target', 'etcd-2', '--for', '1s', ...agreed];
    await using evicting = startDrill(words, options());
    await until('the eviction', 180_000, () => evicting.says('Evict etcd-2') || undefined);
    await expect(
      until('the end', 8000, () => evicting.says('injected') || undefined),
    ).rejects.toThrow();
    expect(await uid()).toBe(before);
    await allow(1);
    expect(await evicting.ended).toMatchObject({ exitCode: 0 });
    expect(await uid()).not.toBe(before);
  });

  test('a broken forward makes a run inconclusive', async () => {
    await using run = await startRun(['steady-state', ...on], options());
    await run.event('load.started', 120_000);
    // Forwards pass through the kubelet, and pods outlive it.
    await runOn(cluster.names[1] ?? '', 'systemctl restart kubelet');
    const { exitCode, stdout } = await run.ended;
    expect(exitCode, endingWithReasons(stdout)).toBe(2);
    expect(stdout).toContain('lost its way to the pod etcd-1');
  });

  test('attach says what Pod Security and missing rights exclude, and its Role is enough', async () => {
    await etcd.kubectl('create', 'serviceaccount', 'reader');
    const reads = '--resource=statefulsets,pods,pods/log,secrets,configmaps';
    await etcd.kubectl('create', 'role', 'reads', '--verb=get', reads);
    const bind = (role: string) =>
      etcd.kubectl('create', 'rolebinding', role, `--role=${role}`, '--serviceaccount=tls:reader');
    await bind('reads');
    const kubeconfig = parse(await etcd.kubectl('config', 'view', '--raw'));
    const token = await etcd.kubectl('create', 'token', 'reader');
    const credential = {
      apiVersion: 'client.authentication.k8s.io/v1',
      kind: 'ExecCredential',
      status: { token },
    };
    const plugin = { apiVersion: credential.apiVersion, interactiveMode: 'Never', command: 'echo' };
    kubeconfig.users.push({
      name: 'reader',
      user: { exec: { ...plugin, args: [JSON.stringify(credential)] } },
    });
    kubeconfig.contexts.push({
      name: 'my reader',
      context: { cluster: 'kubernetes', user: 'reader' },
    });
    const KUBECONFIG = join(folder.path, 'kubeconfig');
    writeFileSync(KUBECONFIG, stringify(kubeconfig));
    const words = ['attach', 'k8s:tls/etcd', '--context', 'my reader', '--toolbox', toolboxImage];
    const attach = async (): Promise<string> => {
      const { stdout, stderr } = await drill(words, options({ KUBECONFIG }));
      return stdout + stderr;
    };
    const grant = async (said: string): Promise<void> => {
      const input = said.slice(said.indexOf('apiVersion'));
      await execa('kubectl', ['apply', '-f', '-'], { env: cluster.env, input });
      await bind(parse(input).metadata.name);
    };

    await grant(await attach());
    const limited = await attach();
    expect(limited).toContain('Faults  none');
    await grant(limited);
    expect(await attach()).toContain(
      'Faults  partition, delay, loss, reset, flapping, evict, kill, stop',
    );
    await perform('fault', 'inject', 'delay', '--target', 'etcd-0', '--for', '1s', ...agreed);
    await cluster.kubectl(
      'label',
      'namespace',
      'tls',
      'pod-security.kubernetes.io/enforce=baseline',
    );
    const guarded = await attach();
    await cluster.kubectl('label', 'namespace', 'tls', 'pod-security.kubernetes.io/enforce-');
    expect(guarded).toContain('Faults  evict, kill\n');
    expect(guarded).toContain('NET_ADMIN');
    expect(guarded).toContain('lists the container of a network fault');
  });

  test('a restore needs a paused operator, and its undo brings the newer data back', async () => {
    const uid = await etcd.kubectl(
      'get',
      'secret',
      'certificates',
      '-o',
      'jsonpath={.metadata.uid}',
    );
    const owner = { apiVersion: 'v1', kind: 'Secret', name: 'certificates', uid, controller: true };
    const patch = JSON.stringify({ metadata: { ownerReferences: [owner] } });
    await etcd.kubectl('patch', 'statefulset', 'etcd', '-p', patch);
    await etcd.etcdctl('etcd-0', 'put', '/shop/cart', 'two pears');
    for (const repair of [
      ['restore', 'backups'],
      ['replace', 'etcd-0'],
    ])
      expect(await exits(3, ...repair, ...on, '--yes')).toContain('`--operator-paused`');
    const output = await perform('restore', 'backups', ...on, '--yes', '--operator-paused');
    expect(await valueOn('etcd-2', '/shop/cart')).toBe('three apples');
    await perform('restore', ...undoWords(output), ...on, '--yes', '--operator-paused');
    expect(await valueOn('etcd-2', '/shop/cart')).toBe('two pears');
  });
});

describe('with a password and a start script', () => {
  withShape('password');

  test('`recover` and `upgrade check` reach the members', async () => {
    const { header } = JSON.parse(await etcd.etcdctl('etcd-0', 'get', '/shop/cart', '-w', 'json'));
    await etcd.etcdctl('etcd-0', 'del', '/shop/cart');
    await perform(
      'recover',
      '--prefix',
      '/shop/',
      '--revision',
      `${header.revision}`,
      ...on,
      '--yes',
    );
    expect(await valueOn('etcd-1', '/shop/cart')).toBe('three apples');
    expect(await exits(1, 'upgrade', 'check', '--to', '3.4.37', ...on)).toContain('3.4.37');
  });

  test('`--secret` names another login', async () => {
    await etcd.etcdctl('etcd-0', 'user', 'add', 'ops:sesame');
    await etcd.etcdctl('etcd-0', 'user', 'grant-role', 'ops', 'root');
    const secret = (name: string, password: string) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name },
      stringData: { username: 'ops', password },
    });
    await create('password', secret('ops', 'sesame'), secret('outdated', 'barley'));
    await perform('attach', 'k8s:password/etcd', '--secret', 'ops', '--save', 'ops.yaml');
    await perform('backup', '--on', 'ops.yaml', '--to', 'by ops');
    const said = await exits(3, 'attach', 'k8s:password/etcd', '--secret', 'outdated');
    expect(said).toContain('ops');
    expect(said).not.toContain('barley');
  });

  test('a game day stops a member, while a probe uses the forwards', async () => {
    const probe = {
      run: 'for url in $(echo $DRILL_ENDPOINTS | tr , " "); do curl -fsm 2 $url/readyz && exit; done; false',
    };
    writeFileSync(
      join(folder.path, 'app.yaml'),
      stringify({ probes: { ready: { ...probe, every: '1s' } } }),
    );
    await perform('run', 'steady-state', '--short', '--app', 'app.yaml', ...on);
    const plan = {
      name: 'Pods',
      cluster: 'my pods.yaml',
      backup: false,
      allowStop: true,
      hypothesis: [{ check: 'writes', maxGap: '10s' }],
      stages: [{ fault: 'stop', target: 'follower', for: '3s' }],
    };
    writeFileSync(join(folder.path, 'day.yaml'), stringify(plan));
    await perform('gameday', 'run', 'day.yaml');
  });

  test('the CronJob of the example takes a backup with its service account', async () => {
    const { stdout } = await execa('npm', ['run', '--silent', 'image']);
    const image = stdout.split('\n').at(-1) ?? '';
    for (const host of cluster.names) await loadImages(host, [image]);
    const text = readFileSync('examples/kubernetes/nightly-backup.yaml', 'utf8');
    const items = parseAllDocuments(text.replace('[etcd]', '[login]')).map((each) => each.toJS());
    const [container] = items.at(-1).spec.jobTemplate.spec.template.spec.containers;
    // This cluster has no proxy for services.
    const { hostname, port } = new URL(await cluster.serverOf(cluster.names[0] ?? ''));
    container.env.push(
      { name: 'KUBERNETES_SERVICE_HOST', value: hostname },
      { name: 'KUBERNETES_SERVICE_PORT', value: port },
    );
    container.image = image;
    await create('password', ...items);
    const asJob = ['--subresource=portforward', '--as=system:serviceaccount:password:drill'];
    const mayReach = (pod: string) => etcd.kubectl('auth', 'can-i', 'get', `pods/${pod}`, ...asJob);
    // After the StatefulSet has grown to seven members, but no other pod.
    expect(await mayReach('etcd-6')).toBe('yes');
    await expect(mayReach('shop-0')).rejects.toMatchObject({ stdout: 'no' });
    await etcd.kubectl('create', 'job', 'tonight', '--from=cronjob/etcd-backup');
    const phase = await until('the job', 180_000, async () => {
      const phases = await etcd.kubectl(
        'get',
        'pods',
        '-l',
        'job-name=tonight',
        '-o',
        'jsonpath={..phase}',
      );
      return /Succeeded|Failed/.exec(phases)?.[0];
    });
    const log = await etcd.kubectl('logs', 'job/tonight');
    expect(phase, log).toBe('Succeeded');
    expect(log).toContain('saved /backups/etcd/');
    expect(log).not.toContain(rootPassword);
  });

  test('a pod with an emptied volume is named and replaced', () => replacesEmptied('etcd-2'));

  test('after two lost volumes, rescue and restore bring back a write that no backup has', async () => {
    await etcd.etcdctl('etcd-0', 'put', '/shop/order', 'paid');
    for (const pod of ['etcd-1', 'etcd-2']) await etcd.loseVolume(pod);
    await until('diagnose to give up the majority', 180_000, async () =>
      (await findings()).find(({ code }) => code === 'majority-lost'),
    );
    // One log cannot show that nothing is missing.
    const [, saved = ''] =
      /^saved (.+)$/m.exec(await exits(2, 'rescue', ...on, '--to', 'backups')) ?? [];
    await perform('restore', saved, ...on, '--yes');
    for (const pod of pods) expect(await valueOn(pod, '/shop/order')).toBe('paid');
  });
});

describe('with a script that tries etcd first, and a hook that does nothing', () => {
  withShape('guarded');

  const onHostOf = (pod: number, script: string): Promise<string> =>
    runOn(cluster.names[pod] ?? '', `cd /srv/volumes/guarded; ${script}`);

  test('a pod whose script hangs on an emptied volume is named and replaced', async () => {
    await etcd.loseVolume('etcd-2');
    await until('the script to hang', 120_000, async () => {
      const log = await etcd.kubectl('logs', 'etcd-2');
      return (log.includes('is healthy') && !log.includes('"level":"info"')) || undefined;
    });
    await replaces('etcd-2');
  });

  test('the old data of a running member outlives its removal, and its data folder', async () => {
    expect(await perform('replace', 'etcd-1', ...on, '--yes')).toMatch(
      /✓ Stop etcd-1.*✓ Remove etcd-1.*old data is in \/store\/data\.drill\/member\.replaced-/s,
    );
    expect(await onHostOf(1, 'ls -A data')).toBe('member');
    expect(await onHostOf(1, 'ls data.drill/member.replaced-*/wal')).toContain('.wal');
  });
});

describe('with configuration files, parts of volumes and ordered pods', () => {
  withShape('file');

  test('a pod with an emptied volume is named and replaced', () => replacesEmptied('etcd-0'));

  test('a restore that was killed while all pods were stopped is finished by the same command', async () => {
    await etcd.etcdctl('etcd-0', 'del', '/shop/cart');
    const restore = ['restore', 'backups', ...on, '--yes'];
    await using killed = startDrill(restore, options());
    await until('all pods to be stopped', 180_000, async () => {
      const set = await etcd.kubectl('get', 'pods', '-o', 'jsonpath={..spec.containers[0].image}');
      return set.split('#stopped-by-drill').length > pods.length || undefined;
    });
    killed.signal('SIGKILL');
    await killed.ended;
    expect(await perform('fault', 'heal', '--all', ...on)).not.toContain(': started');
    await perform(...restore);
    for (const pod of pods) expect(await valueOn(pod, '/shop/cart')).toBe('three apples');
  });

  test('a policy against the stop excludes it, and the repairs', async () => {
    const metadata = { name: 'valid-images' };
    const apiVersion = 'admissionregistration.k8s.io/v1';
    const rule = {
      apiGroups: [''],
      apiVersions: ['v1'],
      operations: ['UPDATE'],
      resources: ['pods'],
    };
    const validations = [{ expression: "object.spec.containers.all(c, !c.image.contains('#'))" }];
    const policy = { matchConstraints: { resourceRules: [rule] }, validations };
    const binding = { policyName: metadata.name, validationActions: ['Deny'] };
    const objects = [
      { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata, spec: policy },
      { apiVersion, kind: 'ValidatingAdmissionPolicyBinding', metadata, spec: binding },
    ];
    await create('file', ...objects);
    try {
      await until('the policy to apply', 60_000, async () => {
        const said = await perform('attach', 'k8s:file/etcd');
        return said.includes('Faults  evict, kill\n') || undefined;
      });
      expect(await exits(3, 'replace', 'etcd-2', ...on, '--yes')).toContain('a policy in file');
    } finally {
      for (const { kind } of objects) await cluster.kubectl('delete', kind, metadata.name);
    }
  });

  test('attach names the cause if etcd listens only on the address of its pod', async () => {
    const urls = ['listen', 'advertise'].map((kind) => `--${kind}-client-urls=http://$(IP):2379`);
    const env = [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
    await create('file', {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'alone', labels: { app: 'alone' } },
      spec: { containers: [{ name: 'etcd', image: images.bare, command: ['etcd', ...urls], env }] },
    });
    await etcd.kubectl('wait', '--for=condition=Ready', '--timeout=2m', 'pod/alone');
    expect(await exits(3, 'attach', 'k8s:file', '--label', 'app=alone')).toContain('Add 127.0.0.1');
    await etcd.kubectl('delete', 'pod', 'alone');
  });

  test('ordered pods that wait for a quorum are not killed together', async () => {
    const readinessProbe = { httpGet: { path: '/readyz', port: 4001 }, periodSeconds: 2 };
    await rollOut({ readinessProbe }, 0);
    const words = ['fault', 'inject', 'kill', '--target', 'etcd-0,etcd-1', '--for', '1s'];
    expect(await exits(3, ...words, ...agreed)).toContain('one member at a time');
  });

  test('a pod with a hook that may remove its member is not touched', async () => {
    const lifecycle = { preStop: { exec: { command: ['/opt/prestop.sh'] } } };
    await rollOut({ lifecycle }, 2);
    for (const words of [
      ['run', 'kill', ...agreed],
      ['run', 'drain', ...agreed],
      ['replace', 'etcd-2', ...on, '--yes'],
    ])
      expect(await exits(3, ...words)).toContain('`preStop`');
  });
});
