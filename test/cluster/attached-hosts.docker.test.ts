/** @module-tag long */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { etcdOf } from '../fixtures/docker/members.ts';
import { drill, endingWithReasons, startRun } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const names = ['rack1', 'rack2', 'rack3'];
const folder = temporaryFolder();
const env = { PATH: `${folder.path}/bin:${process.env['PATH']}` };
const file = join(folder.path, 'racks.yaml');

/**
 * Machines without systemd, each of two containers: etcd, and a shell in its network and process namespaces. `ssh` is a
 * program that reaches them through Docker; `test/extended/staging-hosts` uses the real one.
 */
beforeAll(async () => {
  const engine = await connectEngine({ env: process.env });
  const toolbox = await ensureToolbox({ engine, announce: (_title, work) => work() });
  // Not any image of this version: other tests make some, and remove them.
  const { reference } = await etcdOf(engine, 'go:3.7.5');
  await docker(['network', 'create', '--subnet', '10.87.65.0/24', 'racks']);
  const addressOf = (name: string): string => `10.87.65.${names.indexOf(name) + 2}`;
  const peers = names.map((name) => `${name}=http://${addressOf(name)}:2380`).join(',');
  for (const name of names) {
    const address = addressOf(name);
    const etcd = [
      `run -d --name ${name} --network racks --ip ${address} --entrypoint etcd ${reference} --name ${name}`,
      `--data-dir /tmp/etcd --initial-cluster ${peers}`,
      `--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${address}:2379`,
      `--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${address}:2380`,
    ];
    await docker(etcd.join(' ').split(' '));
    const shell = [
      `run -d --name ${name}-shell --network container:${name} --pid container:${name}`,
      `--cap-add NET_ADMIN --cap-add SYS_PTRACE --security-opt apparmor=unconfined`,
      `${toolbox} sleep infinity`,
    ];
    await docker(shell.join(' ').split(' '));
  }
  mkdirSync(join(folder.path, 'bin'));
  const ssh = 'while [ "$1" != -- ]; do shift; done\nexec docker exec -i "$2-shell" sh -c "$3"';
  writeFileSync(join(folder.path, 'bin/ssh'), `#!/bin/sh\n${ssh}\n`, { mode: 0o755 });
});
afterAll(async () => {
  await docker(['rm', '-fv', ...names.map((name) => `${name}-shell`), ...names]);
  await docker(['network', 'rm', 'racks']);
  folder[Symbol.dispose]();
});

test('drills members on hosts through ssh, and leaves nothing there', async () => {
  const find = ['attach', `ssh:${names.join()}`, '--save', file];
  const { stdout } = await until('the cluster to be found', 60_000, async () => {
    const found = await drill(find, { env });
    return found.exitCode === 0 ? found : undefined;
  });
  expect(stdout).toMatch(/rack1.* etcd 3\.7\.5 +etcd on rack1/);
  expect(stdout).toContain('kill and stop are not possible on rack1, rack2 and rack3');

  const backup = await drill(['backup', '--on', `ssh:${names.join()}`, '--to', folder.path], {
    env,
  });
  expect(backup).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^saved /) });

  const flags = ['--short', '--on', file, '--yes', '--without-backup'];
  const refused = await drill(['run', 'kill', ...flags], { env });
  expect(refused.exitCode).toBe(3);
  expect(refused.stderr).toContain('no permanent systemd unit and no static pod has its command');

  await using run = await startRun(['partition', ...flags], { env });
  const ended = await run.ended;
  expect(passedUnlessStalled(run.json()), endingWithReasons(ended.stdout)).toBe(true);
  for (const name of names) {
    const left = 'iptables -S | grep DRILL; ls -d /run/drill; pgrep -f [d]rill/holder; true';
    const { length } = (await docker(['exec', `${name}-shell`, 'sh', '-c', left])).trim();
    expect(length).toBe(0);
  }
});
