import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { docker } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const name = `drill-moved-${process.pid}`;

/** Starts one member at a port that Docker chooses. `replace` makes a new container with the same data and address. */
async function startMember(folder: string) {
  const label = 'label=io.etcd-drill.version=3.7.5';
  const [image = ''] = (await docker(['images', '-q', '--filter', label])).split('\n');
  onTestFinished(async () => {
    await docker(['rm', '-fv', name]);
    await docker(['volume', 'rm', name]);
    await docker(['network', 'rm', name]);
  });
  await docker(['network', 'create', name]);
  const run = (address: string) => {
    const words = [
      `run -d --name ${name} --network ${name} --user 0 -v ${name}:/data -p ${address}:2379 ${image} etcd --name m1`,
      `--data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${name}:2379`,
    ];
    return docker(words.join(' ').split(' '));
  };
  await run('127.0.0.1:');
  await until('etcd to be healthy', 30_000, () =>
    docker(['exec', name, 'etcdctl', 'endpoint', 'health']),
  );
  const file = join(folder, 'staging.yaml');
  const address = (await docker(['port', name, '2379/tcp'])).trim();
  const member = { endpoint: `http://${address}`, container: name };
  writeFileSync(file, JSON.stringify({ members: [member] }));
  const replace = async () => {
    for (const verb of ['stop', 'rm']) await docker([verb, name]);
    await run(address);
  };
  return { file, replace };
}

test('a fault is inconclusive if Docker starts the member again at another port', async () => {
  using folder = temporaryFolder();
  const { file } = await startMember(folder.path);
  const kill = 'fault inject kill --target m1 --for 1s --yes --without-backup --allow-quorum-loss';
  const { exitCode, stderr } = await drill([...kill.split(' '), '--on', file]);
  expect(stderr).toMatch(/Docker started m1 again at \S+ instead of/);
  expect(exitCode).toBe(2);
}, 300_000);

test('a container that somebody replaces is no failed cleanup', async () => {
  using folder = temporaryFolder();
  const { file, replace } = await startMember(folder.path);
  const words = 'run steady-state --set hold=20s --yes --without-backup'.split(' ');
  const running = drill([...words, '--on', file, '--output', folder.path]);
  const isInUse = (journal: string) => readFileSync(journal, 'utf8').includes('"id":"use"');
  await until('the load', 60_000, async () =>
    globSync(`${folder.path}/*/journal.jsonl`).find(isInUse),
  );
  await replace();
  const { exitCode, stdout, stderr } = await running;
  expect(stdout + stderr).toContain('Somebody replaced the container of m1');
  expect(exitCode, stdout).toBe(2);
}, 300_000);
