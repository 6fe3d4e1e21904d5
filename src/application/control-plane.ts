import { openHostShell } from '../cluster/external/ssh.ts';
import { quoted } from '../lib/advice.ts';
import { type Probe, probeOf } from './application.ts';

/** A member on a host that drill reaches through SSH. */
interface OnHost {
  readonly name: string;
  readonly host: string;
}

/** The parts of Kubernetes that depend on etcd. */
const parts = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** By the command line: in its 15 characters, the name of a process also fits Calico's `kube-controllers`. */
const pidsOf = (part: string): string => `$(pgrep -f '^([^ ]*/)?${part}( |$)')`;

/** A probe for the API server beside a member, or why there is none. Undefined if its host runs no API server. */
export async function apiServerProbe({ name, host }: OnHost): Promise<Probe | string | undefined> {
  await using shell = await openHostShell(host);
  const { stdout } = await shell.run(
    `for pid in ${pidsOf('kube-apiserver')}; do tr '\\0' '\\n' </proc/$pid/cmdline; done`,
  );
  if (stdout === '') return undefined;
  const flag = (wanted: string) => new RegExp(`^--${wanted}=(.+)$`, 'm').exec(stdout)?.[1];
  const address = flag('advertise-address') ?? '127.0.0.1';
  // The address in a kubeconfig is that of the load balancer, which would hide this server.
  const server = `https://${address.includes(':') ? `[${address}]` : address}:${flag('secure-port') ?? 6443}`;
  const commands = [
    `curl -fsSk --noproxy '*' ${quoted(`${server}/readyz`)}`,
    `kubectl --kubeconfig /etc/kubernetes/admin.conf --server ${quoted(server)} get --raw /readyz`,
  ];
  for (const run of commands) {
    if ((await shell.run(`timeout 8 ${run}`)).code !== 0) continue;
    // The kubelet delays the restart of a server that has failed its own probes.
    const fields = { run, every: '500ms', backWithin: '2m' };
    return { ...probeOf(`apiserver-${name}`, fields, '/'), host };
  }
  return `The API server on ${host} is not probed, because neither curl nor kubectl got an answer from ${server}/readyz.`;
}

/** The process ids of each part that runs on a host. */
export async function runningParts(host: string): Promise<ReadonlyMap<string, string>> {
  await using shell = await openHostShell(host);
  const printed = await shell.must(parts.map((part) => `echo ${pidsOf(part)}`).join('; '));
  const pids = printed.split('\n');
  return new Map(parts.flatMap((part, index) => (pids[index] ? [[part, pids[index]]] : [])));
}
