import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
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
  expect(limited).toContain('This user lacks the role root, so it cannot take backups.');
  expect(limited).toContain('As a user with the role root, take a backup');
  expect(await attach('root')).not.toContain('role root');
});

test('containers whose binary is not called etcd, and whose ports change at every start', async () => {
  const engine = await connectEngine({ env: process.env });
  const { reference } = await resolveEtcdImage({ engine, announce: (_, task) => task() });
  await using stack = new AsyncDisposableStack();
  const network = stack.adopt(
    await docker(['network', 'create', `drill-renamed-${process.pid}`]),
    async (id) => void (await docker(['network', 'rm', id])),
  );
  using folder = temporaryFolder();
  const link = join(folder.path, 'store');
  symlinkSync('/usr/local/bin/etcd', link);
  const names = ['m1', 'm2', 'm3'];
  const members = [];
  for (const name of names) {
    const words = [
      `create --network ${network} --network-alias ${name} -p 127.0.0.1::2379`,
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
  const file = join(folder.path, 'cluster.yaml');
  writeFileSync(file, JSON.stringify({ members }));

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
