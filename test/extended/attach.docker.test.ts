import { readFileSync } from 'node:fs';
import { globSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFailed, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { eventsOf } from '../../src/record/journal/recorded-run.ts';
import { readRun } from '../../src/record/journal/read.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { freePort } from '../fixtures/free-port.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

test('tells a user without the role root that it cannot take backups', async () => {
  await using etcd = await startSingleEtcd();
  for (const words of ['user add root:secret', 'user add ada:secret', 'auth enable'])
    expect((await etcd.exec(['etcdctl', ...words.split(' ')])).exitCode).toBe(0);
  using folder = temporaryFolder();
  const attach = async (user: string): Promise<string> => {
    const flags = ['--endpoints', etcd.address, '--user', user, '--save', join(folder.path, user)];
    const { exitCode, stdout, stderr } = await drill(['attach', ...flags], {
      env: { ETCDCTL_PASSWORD: 'secret' },
    });
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };

  const limited = await attach('ada');
  expect(limited).toContain('not logged in with the role root, so it cannot take backups');
  expect(limited).toContain('As a user with the role root, take a backup');
  expect(await attach('root')).not.toContain('role root');
  const file = join(folder.path, 'by-variable');
  await drill(['attach', '--endpoints', etcd.address, '--save', file], {
    env: { ETCDCTL_USER: 'root:secret' },
  });
  expect(readFileSync(file, 'utf8')).toMatch(/^user: root$/m);
});

/** Three containers whose binary is not called etcd. `portOf` gives a port to publish; Docker chooses if it is empty. */
async function startMembers(
  stack: AsyncDisposableStack,
  folder: { path: string },
  portOf: () => Promise<number | ''>,
) {
  const engine = await connectEngine({ env: process.env });
  const { reference } = await resolveEtcdImage({ engine, announce: (_, task) => task() });
  const network = stack.adopt(
    await docker(['network', 'create', `drill-renamed-${process.pid}`]),
    async (id) => void (await docker(['network', 'rm', id])),
  );
  const link = join(folder.path, 'store');
  symlinkSync('/usr/local/bin/etcd', link);
  const names = ['m1', 'm2', 'm3'];
  // Its address is free afterwards, and Docker gives it to the next container that starts.
  const first = stack.adopt(
    await docker([
      'run',
      '--detach',
      '--network',
      network,
      '--entrypoint',
      'etcd',
      reference,
      '--data-dir=/tmp/data',
    ]),
    async (id) => void (await docker(['rm', '--force', '--volumes', id])),
  );
  const members = [];
  for (const name of names) {
    const words = [
      `create --network ${network} --network-alias ${name} -p 127.0.0.1:${await portOf()}:2379`,
      `--entrypoint /store ${reference} --name ${name} --data-dir /tmp/data`,
      `--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${name}:2379`,
      `--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${name}:2380`,
      `--initial-cluster ${names.map((each) => `${each}=http://${each}:2380`).join()}`,
    ];
    const container = stack.adopt(
      await docker(words.join(' ').split(' ')),
      async (id) => void (await docker(['rm', '--force', '--volumes', id])),
    );
    await docker(['cp', link, `${container}:/store`]);
    await docker(['start', container]);
    members.push({ container, endpoint: `http://${await docker(['port', container, '2379'])}` });
  }
  for (const { container } of members)
    await until('a healthy member', 30_000, () =>
      docker(['exec', container, 'etcdctl', 'endpoint', 'health']),
    );
  await docker(['kill', first]);
  const file = join(folder.path, 'cluster.yaml');
  writeFileSync(file, JSON.stringify({ members }));
  return { file, containers: members.map(({ container }) => container) };
}

test('containers whose binary is not called etcd, and whose ports change at every start', async () => {
  using folder = temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const { file } = await startMembers(stack, folder, async () => '');
  const words = 'fault inject pause --target m1 --for 2s --yes --without-backup'.split(' ');
  const { exitCode, stdout, stderr } = await drill([...words, '--on', file]);
  expect(stdout, stderr).toContain('m1 answers no request');
  expect(exitCode, stderr).toBe(0);

  const kill = 'run kill --set hold=5s --yes --without-backup'.split(' ');
  const killed = await drill([...kill, '--on', file, '--output', folder.path]);
  expect(killed.stdout, killed.stderr).toMatch(
    /Docker started m\d again at 127\.0\.0\.1:\d+ instead of/,
  );
  expect(killed.exitCode).toBe(2);
});

test('a partition follows a container that drill started again at another address', async () => {
  using folder = temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const { file, containers } = await startMembers(stack, folder, freePort);
  const addresses = () =>
    docker([
      'inspect',
      '--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
      ...containers,
    ]);
  const scenario = join(folder.path, 'moved.mts');
  writeFileSync(
    scenario,
    `import { kill, partition, scenario, sound } from 'etcd-drill';
export default scenario(
  { summary: 'Kill, then cut', external: [kill, partition], assertions: sound() },
  async ({ cluster, load }) => {
    const moved = cluster.except(await cluster.leader()).slice(0, 1);
    for (const fault of [kill(moved), partition(moved, cluster.except(...moved))]) {
      const active = await cluster.inject(fault);
      await load.run('3s');
      await active.heal();
      await cluster.converges({ within: '30s' });
    }
  },
);`,
  );
  const before = await addresses();
  const flags = ['--on', file, '--yes', '--without-backup', '--output', folder.path];
  const { exitCode, stdout, stderr } = await drill(['run', scenario, ...flags]);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(await addresses()).not.toBe(before);
});

test.for([
  ['partition', 'restart -t 0'],
  ['partition', 'kill'],
  ['flapping', 'kill'],
  ['pause', 'restart -t 1'],
] as const)('%s is reverted although somebody runs `docker %s`', async ([fault, verb]) => {
  using folder = temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const { file, containers } = await startMembers(stack, folder, freePort);
  const words = `fault inject ${fault} --target m1 --for 5m --yes --without-backup`;
  await using started = startDrill([...words.split(' '), '--on', file]);
  onTestFailed(async () => console.error(await started.ended));
  await until('a verified fault', 60_000, () => started.says('  verified:') || undefined);
  await docker([...verb.split(' '), containers[0] ?? '']);
  if (verb === 'kill') {
    await until('the revert', 30_000, () => started.says('  reverted:') || undefined);
    await docker(['start', containers[0] ?? '']);
  }
  const { exitCode, stdout, stderr } = await started.ended;
  expect(stdout, stderr).toMatch(/reverted:.*healthy: m1, m2 and m3/s);
  expect(stdout).not.toContain('is not as before');
  expect(exitCode, stdout + stderr).toBe(2);
});

test('a member that somebody restarts counts as up before it can vote', async () => {
  using folder = temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const { file, containers } = await startMembers(stack, folder, freePort);
  const words = 'run steady-state --set hold=15s --yes --without-backup'.split(' ');
  await using started = startDrill([...words, '--on', file, '--output', folder.path]);
  await until('the load', 60_000, () => started.says('Attach to the cluster') || undefined);
  await docker(['restart', '--signal=KILL', containers[0] ?? '']);
  await started.ended;
  const run = await readRun(dirname(globSync(join(folder.path, '*/journal.jsonl'))[0] ?? ''));
  const [exit, start] = eventsOf(run, 'member.state').filter(({ detail }) => detail);
  expect([exit?.state, start?.state]).toEqual(['exited', 'running']);
  const inspected = await docker(['inspect', '--format={{.State.StartedAt}}', containers[0] ?? '']);
  const [first] = eventsOf(run, 'run.started');
  const startedMs = Date.parse(inspected) - Date.parse(first?.startedAt ?? '') + (first?.t ?? 0);
  // An election takes two heartbeats at least.
  expect(start?.t).toBeLessThan(startedMs + 200);
});
