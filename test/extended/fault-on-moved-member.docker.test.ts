import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { docker } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

test('a fault is inconclusive if Docker starts the member again at another port', async () => {
  const name = `drill-moved-${process.pid}`;
  const label = 'label=io.etcd-drill.version=3.7.3';
  const [image = ''] = (await docker(['images', '-q', '--filter', label])).split('\n');
  await using made = new AsyncDisposableStack();
  await docker(['network', 'create', name]);
  made.defer(async () => void (await docker(['network', 'rm', name])));
  made.defer(async () => void (await docker(['rm', '-fv', name])));
  const words = [
    `run -d --name ${name} --network ${name} -p 127.0.0.1::2379 ${image} etcd --name m1 --data-dir /tmp/etcd`,
    `--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${name}:2379`,
  ];
  await docker(words.join(' ').split(' '));
  await until('etcd to be healthy', 30_000, () =>
    docker(['exec', name, 'etcdctl', 'endpoint', 'health']),
  );
  using folder = temporaryFolder();
  const file = join(folder.path, 'staging.yaml');
  const endpoint = `http://${(await docker(['port', name, '2379/tcp'])).trim()}`;
  writeFileSync(file, JSON.stringify({ members: [{ endpoint, container: name }] }));

  const kill = 'fault inject kill --target m1 --for 1s --yes --without-backup --allow-quorum-loss';
  const { exitCode, stderr } = await drill([...kill.split(' '), '--on', file]);
  expect(stderr).toMatch(/Docker started m1 again at \S+ instead of/);
  expect(exitCode).toBe(2);
}, 300_000);
