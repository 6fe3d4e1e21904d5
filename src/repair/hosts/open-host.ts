import {
  whyContainerNotReturn,
  whyUnitNotReturn,
} from '../../cluster/external/control/why-not-return.ts';
import { describeMember } from '../../cluster/external/describe/describe-member.ts';
import type { Container, MemberDescription } from '../../cluster/external/describe/description.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { sidecarImage } from '../../cluster/external/sidecar-engine.ts';
import { openHostShell } from '../../cluster/external/ssh.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import type { Announce } from '../../docker/engine.ts';
import { DrillError } from '../../lib/errors.ts';
import { type Shell, sshShell } from '../shell.ts';
import { containerHost, whyNoVolume } from './container.ts';
import type { Host } from './host.ts';
import { findControlPlane, kubeadmHost } from './kubeadm.ts';
import { statefulPodHost } from './stateful-pod.ts';
import { systemdHost } from './systemd.ts';

export interface Opening {
  /** Gets the connections. */
  readonly opened: AsyncDisposableStack;
  readonly announce: Announce;
  /** The user says that no operator of Kubernetes acts on the members. */
  readonly isOperatorPaused: boolean;
}

/** Finds out how the member at a place of a cluster file runs. Changes nothing. */
export async function openHost(
  place: MemberLocation,
  { opened, announce, isOperatorPaused }: Opening,
): Promise<Host> {
  if (place.host === undefined) {
    const member = await describeMember(place);
    if (member.runner.kind === 'stateful-pod')
      return statefulPodHost(member, member.runner, isOperatorPaused);
    if (member.runner.kind !== 'container')
      throw new Error('A member without a host is no container');
    return inContainer(member, member.runner, { opened, announce });
  }
  const session = opened.use(await openHostShell(place.host));
  const member = await describeMember(place, session);
  if (member.runner.kind === 'unit')
    requireReturn(member, await whyUnitNotReturn(session, member.runner, member.invocation));
  const shell = sshShell(place.host, session);
  const hasControlPlane =
    member.runner.kind === 'static-pod' && (await findControlPlane(member.runner, shell));
  return onHost(member, shell, hasControlPlane);
}

export function onHost(member: MemberDescription, shell: Shell, hasControlPlane = false): Host {
  const { runner } = member;
  if (!('host' in runner)) throw new Error(`${member.name} is not reached by the shell of a host`);
  return runner.kind === 'unit'
    ? systemdHost(member, runner, shell)
    : kubeadmHost(member, runner, shell, hasControlPlane);
}

async function inContainer(
  member: MemberDescription,
  runner: Container,
  { opened, announce }: Pick<Opening, 'opened' | 'announce'>,
): Promise<Host> {
  const whyNot = whyNoVolume(member, runner);
  if (whyNot !== undefined) throw new DrillError(whyNot);
  const engine = await connectEngine({ env: process.env });
  requireReturn(member, await whyContainerNotReturn(engine, runner, member.invocation));
  return containerHost(member, runner, await sidecarImage(engine, announce), opened);
}

function requireReturn({ name }: MemberDescription, whyNot: string | undefined): void {
  if (whyNot === undefined) return;
  throw new DrillError(
    `Cannot repair ${name}: ${whyNot}. To go on, stop and start the members yourself: restore each with \`--member\` instead of \`--on\`, or replace one with \`etcdctl member remove\` and \`member add\`.`,
  );
}
