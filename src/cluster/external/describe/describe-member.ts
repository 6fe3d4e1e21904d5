import { connectEngine } from '../../../docker/connect-engine.ts';
import { type EtcdInvocation, urlsIn } from '../../../etcd/settings.ts';
import { DrillError } from '../../../lib/errors.ts';
import type { Session } from '../../session.ts';
import type { MemberLocation } from '../identify-members.ts';
import { openHostShell } from '../ssh.ts';
import { describeContainer } from './describe-container.ts';
import { describePods } from './describe-pods.ts';
import { describeStatefulPod } from './describe-stateful-pod.ts';
import { describeUnits } from './describe-units.ts';
import { type MemberDescription, runsAs } from './description.ts';
import { readProcesses } from './read-processes.ts';

/** Its host has no unit or static pod for it, as with k3s, or after a new installation. */
export class NotInstalled extends DrillError {}

/** Describes the member at a place of a cluster file, whether or not it runs. Changes nothing. */
export async function describeMember(
  { host, container, pod, target }: MemberLocation,
  shell?: Session,
): Promise<MemberDescription> {
  if (pod !== undefined) return describeStatefulPod(pod);
  if (host !== undefined) {
    await using own = shell ? undefined : await openHostShell(host);
    const found = await describeHostMembers(shell ?? (own as Session), host);
    return chooseMember(found, host, found.length > 1 ? portOf(target.address) : undefined);
  }
  if (container !== undefined)
    return describeContainer(await connectEngine({ env: process.env }), container);
  throw new DrillError(
    `drill knows only the client port of ${target.address}. Add its \`host\` or \`container\` to the cluster file, or write that again with \`drill attach --save\`.`,
  );
}

/** Every etcd that a systemd unit or a static pod of a host would start. k3s and RKE2 are not among them. */
export async function describeHostMembers(
  shell: Session,
  host: string,
): Promise<MemberDescription[]> {
  const run = (script: string): Promise<string> => shell.must(script, 30_000);
  const processes = await readProcesses(run);
  return [
    ...(await describeUnits(run, host, processes)),
    ...(await describePods(run, host, processes)),
  ];
}

/**
 * The member that `which` names by its unit or client port. Of several, one that runs wins, but not over a static pod:
 * Debian starts a unit when somebody installs etcd for its tools, and that keeps the pod from its port.
 */
export function chooseMember(
  found: readonly MemberDescription[],
  host: string,
  which: string | undefined,
): MemberDescription {
  const fits = found.filter(
    ({ runner, invocation }) =>
      which === undefined ||
      portsOf(invocation).includes(which) ||
      (runner.kind === 'unit' && [which, `${which}.service`].includes(runner.unit)),
  );
  const running = fits.filter(({ isRunning }) => isRunning);
  const pods = fits.filter(({ runner }) => runner.kind === 'static-pod');
  const [only, another] = running.length > 0 ? new Set([...running, ...pods]) : fits;
  if (only !== undefined && another === undefined) return only;
  if (found.length === 0)
    throw new NotInstalled(
      `No systemd unit or static pod on ${host} starts etcd. Install the member there, or name another host. For k3s and RKE2, use their own procedure.`,
    );
  const list = found.map((each) => `${runsAs(each)} (port ${portsOf(each.invocation)[0]})`);
  const turnOff =
    pods.length > 1
      ? 'Move each copy of a manifest out of its folder, because the kubelet runs copies, too'
      : 'Turn off a unit that is not in use with `systemctl mask --now UNIT`';
  throw new DrillError(
    `drill cannot tell which etcd on ${host} is the member: ${list.join(', ')}. ${turnOff}, or name the member's client port or unit, as in \`ssh:${host}/2379\`.`,
  );
}

export function portsOf(invocation: EtcdInvocation): string[] {
  const urls = urlsIn(invocation, 'listen-client-urls');
  return urls.length === 0 ? ['2379'] : urls.map(portOf);
}

const portOf = (address: string): string => address.split(':').at(-1) ?? '';
