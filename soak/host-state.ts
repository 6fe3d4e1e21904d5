import { setTimeout as pause } from 'node:timers/promises';
import { docker } from '../test/fixtures/docker/docker.ts';
import type { Hosts } from '../test/fixtures/docker/hosts.ts';

/** Everything that a fault changes on a host: rules, the state of etcd, its manifest, and the space on its disk. */
const state = `for table in filter raw mangle; do iptables -t $table -S; done | grep -v 'dport 22 ' # the cut of SSH
tc qdisc show | sed 's/ refcnt [0-9]*//'
ps -C etcd -o comm=,stat= | sed 's/T.*/paused/; s/[SRD].*/runs/'
ls -A /etc/kubernetes/manifests 2>/dev/null
df /var/lib/etcd | awk 'NR > 1 { print ($5 + 0 > 90) ? "disk full" : "space left" }'`;

export const stateOf = async ({ names }: Hosts): Promise<string> =>
  (await Promise.all(names.map((host) => docker(['exec', host, 'sh', '-c', state])))).join('\n');

/** Waits until the hosts are as before. */
export async function awaitState(
  hosts: Hosts,
  before: string,
  withinMs = 10_000,
): Promise<{ readonly revertedMs: number; readonly left: string }> {
  const sinceMs = performance.now();
  for (;;) {
    const now = await stateOf(hosts);
    const revertedMs = Math.round(performance.now() - sinceMs);
    if (now === before) return { revertedMs, left: '' };
    if (revertedMs > withinMs) return { revertedMs, left: now };
    await pause(100);
  }
}
