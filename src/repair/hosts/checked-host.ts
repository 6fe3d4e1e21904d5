import { whyContainerNotReturn } from '../../cluster/external/control/why-not-return.ts';
import { describeMember, NotInstalled } from '../../cluster/external/describe/describe-member.ts';
import type {
  Container,
  MemberDescription,
  StatefulPod,
} from '../../cluster/external/describe/description.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { execWords, withoutToolbox } from '../../cluster/external/pods/ephemeral.ts';
import { findToolbox } from '../../cluster/external/sidecar-engine.ts';
import { needsShell } from '../../diagnosis/state/repairs.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';
import { sentenceCase } from '../../lib/format.ts';
import { programShell, type Shell } from '../shell.ts';
import { command, runCommand } from '../step.ts';
import { volumeCheckOf, whyNoVolume } from './container.ts';
import type { HostToCheck } from './host.ts';
import { toolOfRunningPod } from './kubeadm.ts';
import { openHost } from './open-host.ts';
import { whyNotRepair } from './stateful-pod.ts';

/** A check cannot run, which says nothing about a repair. */
export class NotChecked extends DrillError {}

/** A `Host` as far as it works without a new container: its commands run in that of the running etcd. */
export interface CheckedHost extends HostToCheck {
  /** Why a repair would not even open this host, with what to do. */
  readonly unfit?: string | undefined;
  /** The same if the image with drill's shell is missing. */
  readonly withoutToolbox?: string | undefined;
}

/** Starts no container and builds no image. Throws `NotChecked` or `Unreachable` if the member cannot be read, or the refusal of a repair. */
export async function openCheckedHost(
  place: MemberLocation,
  opened: AsyncDisposableStack,
): Promise<CheckedHost> {
  if (place.host !== undefined) return overSsh(place, opened);
  try {
    const member = await describeMember(place);
    const { runner } = member;
    if (runner.kind === 'container') return await inContainer(member, runner);
    if (runner.kind === 'stateful-pod') return await inPod(member, runner);
    throw new Error('A member without a host is no container');
  } catch (error) {
    throw notChecked(ifForUser(error));
  }
}

const notChecked = (cause: DrillError) => new NotChecked(cause.message, undefined, cause);

async function overSsh(place: MemberLocation, opened: AsyncDisposableStack): Promise<CheckedHost> {
  const host = await openHost(place, {
    opened,
    announce: (_title, work) => work(),
    isOperatorPaused: false,
  }).catch((error: unknown) => {
    throw error instanceof NotInstalled ? notChecked(error) : error;
  });
  const { member, files } = host;
  if (member.runner.kind === 'unit') return host;
  return { ...host, tool: member.isRunning ? toolOfRunningPod(member, files) : refuseStopped };
}

function refuseStopped(): never {
  throw new NotChecked(withoutTools);
}

const withoutTools = 'drill cannot run the tools beside etcd';

async function inContainer(member: MemberDescription, runner: Container): Promise<CheckedHost> {
  const engine = await connectEngine({ env: process.env });
  const inside = besideEtcd(member, ['docker', 'exec', '-i', runner.container]);
  const whyNot = whyNoVolume(member, runner);
  const unfit = whyNot ?? sentence(await whyContainerNotReturn(engine, runner, member.invocation));
  const hasToolbox = (await findToolbox(engine)) !== undefined;
  return {
    ...inside,
    checks: whyNot === undefined ? [volumeCheckOf(member, inside.files)] : [],
    unfit,
    withoutToolbox: hasToolbox ? undefined : buildToolbox,
  };
}

const buildToolbox =
  'The toolbox image of this drill is missing, and building it needs the network. Run `drill setup` now, and after each upgrade of drill.';

async function inPod(member: MemberDescription, { etcd }: StatefulPod): Promise<CheckedHost> {
  const { where, container } = etcd;
  return {
    ...besideEtcd(member, execWords(where, container.name)),
    checks: [],
    // An operator is paused only for the repair.
    unfit: sentence(await whyNotRepair(etcd, true, { runInImage: leaveHookUnread })),
    withoutToolbox: where.toolbox === undefined ? sentence(withoutToolbox) : undefined,
  };
}

function leaveHookUnread(): never {
  throw new NotChecked(
    'drill cannot read the script of the `preStop` hook in the container of etcd',
  );
}

const sentence = (clause: string | undefined): string | undefined =>
  clause && `${sentenceCase(clause)}.`;

/** `exec` are the words that run a program in the container of the member. */
function besideEtcd(member: MemberDescription, exec: readonly [string, ...string[]]) {
  const here = programShell(member.name, ['sh']);
  const tool: HostToCheck['tool'] = (words) =>
    command(here, [`${[...exec, ...words].map(quoted).join(' ')} </dev/null`]);
  return { member, files: shellOfImage(member, exec), tool: whileEtcdAnswers(member, tool) };
}

/** The image of etcd may lack a shell or its usual programs, or mount the volume elsewhere than drill's containers do. */
function shellOfImage(member: MemberDescription, exec: readonly [string, ...string[]]): Shell {
  const shell = programShell(member.name, [...exec, 'sh']);
  const isFit = command(shell, [
    'for program in awk df dirname du grep readlink sed stat; do command -v $program; done',
    `cd ${quoted(member.dataFolder)}`,
  ]);
  let probe: Promise<string> | undefined;
  return {
    ...shell,
    async run({ script, ...rest }) {
      await (probe ??= runCommand(isFit).catch(orNotChecked(needsShell)));
      // A repair has the `flock` of the toolbox.
      return shell.run({ ...rest, script: `flock() { :; }\n${script}` });
    },
  };
}

/** Only if etcd itself can be run this way does a failure show that a tool is missing. */
const whileEtcdAnswers =
  ({ program }: MemberDescription, tool: HostToCheck['tool']): HostToCheck['tool'] =>
  (words) => {
    const asked = tool(words);
    if (words[0] !== program) return asked;
    const run: Shell['run'] = (request) =>
      asked.shell.run(request).catch(orNotChecked(withoutTools));
    return { ...asked, shell: { ...asked.shell, run } };
  };

const orNotChecked =
  (why: string) =>
  (error: unknown): never => {
    throw new NotChecked(why, undefined, ifForUser(error));
  };
