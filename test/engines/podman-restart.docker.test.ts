import { join } from 'node:path';
import { expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { startPodman } from '../fixtures/docker/daemon.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { silently } from '../fixtures/docker/members.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const names = ['m1', 'm2', 'm3'];
const addressOf = (name: string): string => `10.231.9.1${name.at(-1)}`;

test('a cut does not stay on a member that Podman restarts in its old network', async () => {
  const engine = await connectEngine({ env: process.env });
  const { reference } = await resolveEtcdImage({ engine, announce: silently });
  using folder = temporaryFolder();
  await using podman = await startPodman();
  await using undo = new AsyncDisposableStack();
  const command = (line: string) => docker(line.split(/\s+/), podman.env);
  await command('network create --subnet 10.231.9.0/24 staging');
  undo.defer(async () => void (await command('network rm staging')));
  const cluster = names.map((name) => `${name}=http://${addressOf(name)}:2380`).join();
  for (const name of names) {
    const url = `http://${addressOf(name)}`;
    await command(`run -d --name ${name} --label app=etcd --network staging --ip ${addressOf(name)}
      --restart always --entrypoint etcd ${reference} --name ${name} --initial-cluster ${cluster}
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls ${url}:2379
      --listen-peer-urls ${url}:2380 --initial-advertise-peer-urls ${url}:2380`);
    undo.defer(async () => void (await command(`rm -fv ${name}`)));
  }
  await until('a leader', 60_000, () => command('exec m1 etcdctl endpoint health --cluster'));
  const file = join(folder.path, 'staging.yaml');
  await drill(['attach', '--label', 'app=etcd', '--save', file], podman);

  const words = 'fault inject partition --target m1 --for 15s --yes --without-backup --on';
  await using cut = startDrill([...words.split(' '), file], podman);
  await until('the cut', 60_000, () => cut.says('packets dropped') || undefined);
  process.kill(Number(await command('inspect m1 --format {{.State.Pid}}')), 'SIGKILL');
  const { stdout } = await cut.ended;
  expect(stdout).toContain('healthy: m1, m2 and m3');
  expect(stdout).not.toContain('is not as before');
});
