import { setTimeout as pause } from 'node:timers/promises';
import { docker } from '../test/fixtures/docker/docker.ts';
import type { Hosts } from '../test/fixtures/docker/hosts.ts';
import { startStagingHosts } from '../test/fixtures/docker/staging-hosts.ts';
import { drill, startRun } from '../test/fixtures/drill.ts';
import { startKubeadmCluster } from '../test/fixtures/kubeadm/cluster.ts';
import { temporaryFolder } from '../test/fixtures/snapshots.ts';
import { until } from '../test/fixtures/until.ts';
import { awaitState, stateOf } from './host-state.ts';
import { openResults } from './results.ts';

/**
 * `npm run soak:hosts [count] [pods]`: kills the runners of 40 runs on hosts with `kill -9`, half of them after the SSH
 * connection was cut, and checks that the hosts are as before within 10 s. Run it again to continue. With `pods`, etcd
 * runs in the static pods of a real Kubernetes, whose kubelet gets another 30 s.
 */
const count = Number(process.argv[2] ?? 40);
const inPods = process.argv[3] === 'pods';
const drills = ['partition', 'kill', 'pause', inPods ? 'kill' : 'disk-full', 'latency'];

interface HostKill {
  readonly drill: string;
  readonly isCut: boolean;
  readonly revertedMs: number;
  /** What was not as before in time. */
  readonly left: string;
}

const { results: kills, add, stopped } = openResults<HostKill>(inPods ? 'soak-pods' : 'soak-hosts');

async function killOnce(hosts: Hosts, file: string, number: number): Promise<HostKill> {
  const name = drills[number % drills.length] ?? '';
  const isCut = number % 2 === 1;
  const before = await stateOf(hosts);
  const flags = ['--set', 'hold=60s', '--on', file, '--yes', '--without-backup'];
  await using run = await startRun([name, ...flags], { env: hosts.env });
  await run.event('fault.proved', 60_000);
  const ssh = ['INPUT', '-p', 'tcp', '--dport', '22', '-j', 'DROP'];
  const filter = (action: string) =>
    Promise.all(hosts.names.map((host) => docker(['exec', host, 'iptables', action, ...ssh])));
  if (isCut) await filter('-I');
  run.signal('SIGKILL');
  const { revertedMs, left } = await awaitState(hosts, before, inPods ? 40_000 : 10_000);
  if (isCut) await filter('-D');
  return { drill: name, isCut, revertedMs, left };
}

using folder = temporaryFolder();
await using hosts = await (inPods ? startKubeadmCluster : startStagingHosts)('soak');
const file = `${folder.path}/hosts.yaml`;
await until('the cluster to be found', 60_000, async () => {
  const words = ['attach', '--hosts', hosts.names.join(','), '--save', file];
  return (await drill(words, { env: hosts.env })).exitCode === 0 || undefined;
});
while (!stopped() && kills.length < count) {
  const kill = await killOnce(hosts, file, kills.length);
  if (stopped()) break; // Ctrl-C also ended the run
  add(kill);
  const { drill: name, isCut, revertedMs, left } = kill;
  process.stderr.write(
    `${kills.length}: ${name}${isCut ? ', SSH cut' : ''}: ${left === '' ? 'as before' : `not as before: ${left}`} after ${revertedMs} ms\n`,
  );
  await pause(11_000); // until the lock of the cluster ends
}
const traces = await until('no trace of drill on the hosts', 60_000, async () => {
  const script = 'ls -d /run/drill; systemctl list-units --plain --no-legend "drill*"; true';
  const found = hosts.names.map((host) => docker(['exec', host, 'sh', '-c', script]));
  return (await Promise.all(found)).every((text) => text.trim() === '') || undefined;
}).catch(() => false);
const slowest = Math.max(...kills.map(({ revertedMs }) => revertedMs));
const failed = kills.filter(({ left }) => left !== '').length;
process.stdout.write(
  `${kills.length} of ${count} killed, ${failed} not as before; the slowest was reverted after ${slowest} ms; ${traces ? 'no traces left' : 'traces left on the hosts'}\n`,
);
process.exitCode = failed > 0 || !traces || kills.length < count ? 1 : 0;
