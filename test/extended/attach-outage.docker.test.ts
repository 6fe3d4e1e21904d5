import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { locateContainer } from '../../src/cluster/external/target-now.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { openHost } from '../../src/repair/hosts/open-host.ts';
import { type ComposeProject, startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startDrill } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const project = `outage-${process.pid}`;
const announce = <T>(_title: string, work: () => Promise<T>): Promise<T> => work();
const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

/** Fails if drill hangs. */
async function drill(...words: string[]) {
  await using started = startDrill(words, { cwd: folder.path, env: { DRILL_PASSWORD: 'secret' } });
  await until(`drill ${words[0]} to end`, 60_000, () => !started.running() || undefined);
  return await started.ended;
}

const containersIn = (file: string): string[] =>
  (
    parse(readFileSync(join(folder.path, file), 'utf8')) as { members: { container: string }[] }
  ).members.map(({ container }) => container);

async function runContainer(name: string, label: string, ...words: string[]): Promise<void> {
  onTestFinished(async () => void (await docker(['rm', '-fv', name])));
  await docker(['run', '-d', '--name', name, '--label', label, ...words]);
}

test('without the certificates of a cluster, `attach` says what `--endpoints` says', async () => {
  const engine = await connectEngine({ env: process.env });
  const { reference } = await resolveEtcdImage({ engine, announce, request: undefined });
  const [name, label] = [`${project}-tls`, `test=${project}-tls`];
  const urls = ['listen', 'advertise'].map((kind) => `--${kind}-client-urls=https://0.0.0.0:2379`);
  await runContainer(name, label, '--entrypoint=etcd', reference, '--auto-tls', ...urls);
  const { address } = await locateContainer(name);
  const expected = await until('etcd to listen', 60_000, async () => {
    const { stderr } = await drill('attach', '--endpoints', `https://${address}`);
    return stderr.includes('--cacert') ? stderr : undefined;
  });
  expect(await drill('attach', '--label', label)).toMatchObject({ exitCode: 3, stderr: expected });
});

test('a container is found while its script keeps failing before etcd', async () => {
  const engine = await connectEngine({ env: process.env });
  const image = await ensureToolbox({ engine, announce });
  const label = `test=${project}-loop`;
  const script = '[ -z "$FAIL" ] && cp /bin/sleep /tmp/etcd && exec /tmp/etcd 600';
  const mount = `--volume=${written(folder.path, script, 'start.sh')}:/start.sh:ro`;
  const names = [`${project}-a`, `${project}-b`] as const;
  const words = [mount, '--restart=always', '--entrypoint=sh', image, '/start.sh'];
  await runContainer(names[0], label, ...words);
  await runContainer(names[1], label, '--env=FAIL=1', ...words);
  await runContainer(`${project}-other`, label, '--entrypoint=sleep', image, '600');
  await drill('attach', '--label', label, '--save', 'loop.yaml');
  expect(containersIn('loop.yaml')).toEqual(names);
});

test.for([
  [
    'a task of Swarm',
    ['--volume=/data', '--label=com.docker.swarm.task.id=1'],
    'Swarm would replace its container',
  ],
  ['a container with --rm', ['--volume=/data', '--rm'], 'Create it again without that flag'],
  [
    'a volume in memory',
    ['--mount=dst=/data,volume-opt=type=tmpfs,volume-opt=device=tmpfs'],
    'Keep it mounted in a container that is not a member',
  ],
] as const)('%s is not repaired', async ([, flags, why]) => {
  const engine = await connectEngine({ env: process.env });
  const { reference } = await resolveEtcdImage({ engine, announce, request: undefined });
  const container = `${project}-guarded`;
  onTestFinished(async () => void (await docker(['rm', '-fv', container])));
  const words = [...flags, '--entrypoint=etcd', reference, '--data-dir=/data'];
  await docker(['create', '--name', container, ...words]);
  const place = { container, target: { member: 'm1', address: 'm1.invalid:2379' } };
  const opening = { opened: new AsyncDisposableStack(), announce, isOperatorPaused: false };
  await expect(openHost(place, opening)).rejects.toThrow(`${why}. To go on,`);
});

describe('on a cluster of Compose', () => {
  let cluster: ComposeProject;
  const attach = (file: string, ...more: string[]) =>
    drill('attach', `compose:${project}`, '--save', file, ...more);
  beforeAll(async () => {
    cluster = await startComposeProject(project);
    return () => cluster[Symbol.asyncDispose]();
  }, 300_000);

  test('a frozen container is diagnosed, and saved with the others', async () => {
    const frozen = cluster.containerOf('etcd3');
    const all = cluster.names.map((name) => cluster.containerOf(name));
    written(
      folder.path,
      JSON.stringify({ members: all.map((container) => ({ container })) }),
      'a.yaml',
    );
    await docker(['pause', frozen]);
    onTestFinished(async () => void (await docker(['unpause', frozen])));
    const diagnosed = await drill('diagnose', '--on', 'a.yaml', '--quick');
    expect(diagnosed.exitCode).toBe(1);
    expect(diagnosed.stdout).toContain('etcd3 is not healthy');
    await attach('frozen.yaml');
    expect(containersIn('frozen.yaml')).toEqual(all);
  });

  test('with authentication and no quorum, `diagnose` says why members are down', async () => {
    const etcdctl = (...words: string[]) =>
      docker(['exec', cluster.containerOf('etcd1'), 'etcdctl', ...words]);
    await cluster.targetOf('etcd3');
    await etcdctl('user', 'add', 'root:secret');
    await etcdctl('user', 'grant-role', 'root', 'root');
    await etcdctl('auth', 'enable');
    const [frozen, killed] = [cluster.containerOf('etcd2'), cluster.containerOf('etcd3')];
    const members = cluster.names.map((name) => ({ container: cluster.containerOf(name) }));
    written(folder.path, JSON.stringify({ members, user: 'root' }), 'auth.yaml');
    const diagnose = async (): Promise<string> => {
      const { exitCode, stdout, stderr } = await drill('diagnose', '--on', 'auth.yaml', '--quick');
      expect(exitCode, stderr).toBe(1);
      return stdout;
    };
    await docker(['pause', frozen, killed]);
    onTestFinished(async () => void (await docker(['unpause', frozen])));
    expect(await diagnose()).toContain(`etcd2 runs (container ${frozen}), but does not answer`);
    await docker(['kill', killed]);
    expect(await diagnose()).toContain(`etcd3 is down (container ${killed})`);
  });
});
