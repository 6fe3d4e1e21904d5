import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { labels } from '../../src/docker/engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { docker, faultRules } from '../fixtures/docker/docker.ts';
import { silently } from '../fixtures/docker/members.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { freePort } from '../fixtures/free-port.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const names = ['m1', 'm2', 'm3'];
const command = (line: string) => docker(line.split(/\s+/));
const sidecarOfM1 = () =>
  command(`ps -q --filter label=${labels.kind}=guest --filter label=${labels.member}=m1`);

/** Members in the networks of other containers, as in pods, or in their own, which those borrow. */
async function startMembers(stack: AsyncDisposableStack, isBorrowed = true) {
  const context = { engine: await connectEngine({ env: process.env }), announce: silently };
  const [toolbox, { reference }] = [await ensureToolbox(context), await resolveEtcdImage(context)];
  const network = await command(`network create drill-borrowed-${process.pid}`);
  stack.defer(async () => void (await command(`network rm ${network}`)));
  const run = async (line: string) =>
    stack.adopt(
      await command(`run -d ${line}`),
      async (id) => void (await command(`rm -fv ${id}`)),
    );
  const members = [];
  for (const name of names) {
    const port = await freePort();
    const sleeps = `--cap-add NET_ADMIN --entrypoint sleep ${toolbox} 600`;
    const etcd = `${isBorrowed ? '' : '--init '}--entrypoint etcd ${reference}
      --name ${name} --initial-cluster ${names.map((each) => `${each}=http://${each}:2380`).join()}
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${name}:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${name}:2380`;
    const owner = await run(`--network ${network} --network-alias ${name}
      -p 127.0.0.1:${port}:2379 ${isBorrowed ? sleeps : etcd}`);
    const guest = await run(`--network container:${owner} ${isBorrowed ? etcd : sleeps}`);
    const [pause, container] = isBorrowed ? [owner, guest] : [guest, owner];
    members.push({ pause, container, endpoint: `http://127.0.0.1:${port}` });
  }
  return members;
}

test.for([
  ['restart -t 0', 'member'],
  ['kill', 'member'],
  ['kill', 'sidecar'],
])('no cut stays after `docker %s` of the %s', async ([verb, what]) => {
  using folder = temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const members = await startMembers(stack, what === 'member');
  const { pause, container } = members[0]!;
  await until('a leader', 60_000, () =>
    command(`exec ${container} etcdctl endpoint health --cluster`),
  );
  const file = join(folder.path, 'cluster.yaml');
  writeFileSync(file, JSON.stringify({ members }, ['members', 'container', 'endpoint']));

  const words = 'fault inject partition --target m1 --for 5m --yes --without-backup --on';
  await using cut = startDrill([...words.split(' '), file]);
  await until('the cut', 60_000, () => cut.says('  verified:') || undefined);
  expect(await faultRules(pause)).not.toEqual([]);
  await command(`${verb} ${what === 'member' ? container : await sidecarOfM1()}`);
  const { exitCode } = await cut.ended;
  // drill may say that it could not revert the cut. Then its advice must work.
  if (exitCode === 4) await drill(['fault', 'heal', '--all', '--on', file]);
  expect(await faultRules(pause)).toEqual([]);
});

test('a member that a killed sidecar left frozen is resumed', async () => {
  using folder = temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const members = await startMembers(stack, false);
  const health = () => command(`exec ${members[0]?.container} etcdctl endpoint health --cluster`);
  await until('a leader', 60_000, health);
  const file = join(folder.path, 'cluster.yaml');
  writeFileSync(file, JSON.stringify({ members }, ['members', 'container', 'endpoint']));

  const words = 'fault inject pause --target m1 --for 5m --yes --without-backup --on';
  await using paused = startDrill([...words.split(' '), file]);
  await until('the pause', 60_000, () => paused.says('  verified:') || undefined);
  await command(`kill ${await sidecarOfM1()}`);
  await paused.ended;
  await expect(health()).rejects.toThrow('deadline exceeded');
  expect((await drill(['fault', 'heal', '--all', '--on', file])).exitCode).toBe(0);
  await until('its health', 30_000, health);
});
