import type Docker from 'dockerode';
import { connectEngine } from '../../docker/connect-engine.ts';
import { docker } from '../../docker/docker-errors.ts';
import type { Announce } from '../../docker/engine.ts';
import { runOnce } from '../../docker/run-once.ts';
import { isAfterStart } from '../../diagnosis/edited.ts';
import { forgottenLearners } from '../../diagnosis/forgotten-learners.ts';
import { hiddenDowngrade } from '../../diagnosis/rules/known-flaws.ts';
import { readDowngrade } from '../../diagnosis/upgrade/read-downgrade.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { confined } from '../started/confined.ts';
import { findData } from './container-data.ts';
import { dataFolderOf, type EtcdInvocation } from '../../etcd/settings.ts';
import { namesEtcd } from './etcd-settings.ts';
import { remarksOn } from './data-files.ts';
import { readHostEtcd } from './host-etcd.ts';
import { isK3s, serviceOf } from './host-service.ts';
import { type IdentifiedMember, machineName } from './identify-members.ts';
import {
  type ContainerNetwork,
  isOutOfReach,
  type Lacks,
  lacksOfAddress,
  lacksOfFirewall,
  lacksOfHost,
  lacksOfSettings,
  whyOthersLoseNetwork,
  whyRemoved,
  whyWipedIfFull,
} from './limits.ts';
import { findHostDisk, findOwnDisk } from './own-disk.ts';
import { type PeerTraffic, peerTrafficOf, peerUrlOf, whyMissPeers } from './peer-address.ts';
import type { Right } from './pods/rights.ts';
import { surveyPod } from './pods/survey-pod.ts';
import { invocationOf, readInvocation } from './read-invocation.ts';
import { readStartFiles } from './read-process.ts';
import { sidecarImage } from './sidecar-engine.ts';
import { openHostShell } from './ssh.ts';

/** A member, how it runs, and what drill can do to it. */
export interface SurveyedMember extends IdentifiedMember {
  /** `etcd.service on etcd-1` */
  readonly runsAs: string;
  readonly lacks: Lacks;
  readonly invocation?: EtcdInvocation;
  /** Its unit or its start script has `--force-new-cluster`. */
  readonly isForcedNext?: boolean;
  /** Its configuration file has changed since its start, so it may run with other settings. */
  readonly isEdited?: boolean;
  readonly traffic?: PeerTraffic;
  readonly network?: ContainerNetwork;
  /** Of a member in a pod. */
  readonly missingRights?: readonly Right[];
  /** What people must know before they break it. */
  readonly notice?: string;
  /** What drill could not find out. */
  readonly warnings?: readonly string[];
}

/** Finds out what drill can do to each member. Changes nothing. */
export async function survey(
  members: readonly IdentifiedMember[],
  announce: Announce,
): Promise<SurveyedMember[]> {
  const surveyed = await allSettled(members.map((each) => surveyMember(each, members, announce)));
  const ids = await forgottenLearners(members);
  const doubtful = members.find(({ info }) => ids.includes(info.id));
  if (!doubtful) return await withDowngrade(withLacksOfPeers(surveyed));
  // Either answer may be wrong, and with it the quorum guard and the checks.
  const access = `the quorum is unknown, because etcd lists ${doubtful.name} as a voter and its metrics call it a learner. \`drill diagnose\` says what to do`;
  return surveyed.map((each) => ({
    ...each,
    // It must not be asked to lead.
    info: { ...each.info, isLearner: each.info.isLearner || ids.includes(each.info.id) },
    lacks: { access },
  }));
}

/** Members of 3.5 do not start while a downgrade is enabled. Exported for its test. */
export async function withDowngrade(members: SurveyedMember[]): Promise<SurveyedMember[]> {
  const isAffected = members.every(({ status }) => status.version.startsWith('3.5.'));
  if (!isAffected || members.every(({ lacks }) => isOutOfReach(lacks))) return members;
  const voter = members.find(({ info }) => !info.isLearner);
  const found = await readDowngrade({ clusterVersion: '3.5.0' }, voter?.target);
  const why =
    'no member starts again while a downgrade is enabled. `drill diagnose` says what to do';
  const unseen = `Not checked: ${hiddenDowngrade({})}. \`drill diagnose\` checks that, if its etcd user has the role root.`;
  return members.map((each) => ({
    ...each,
    ...(found.downgradesTo && { lacks: { ...each.lacks, stop: why, start: why } }),
    ...(found.isDowngradeUnknown &&
      each === voter && { warnings: [...(each.warnings ?? []), unseen] }),
  }));
}

/** Adds what shows only when the members are compared. */
export function withLacksOfPeers(surveyed: readonly SurveyedMember[]): SurveyedMember[] {
  return surveyed.map((member) => {
    const others = member.listed
      .filter(({ id }) => id !== member.info.id)
      .map(({ id }) => surveyed.find(({ info }) => info.id === id)?.traffic);
    const address = member.traffic && whyMissPeers(member.traffic, others);
    const stop = member.network && whyOthersLoseNetwork(member.network, surveyed);
    const lacks = {
      ...(address && { address }),
      ...(stop && { stop, start: stop }),
      ...member.lacks,
    };
    return { ...member, lacks };
  });
}

async function surveyMember(
  member: IdentifiedMember,
  members: readonly IdentifiedMember[],
  announce: Announce,
): Promise<SurveyedMember> {
  const { host, info, listed } = member;
  const isShared = members.filter((other) => other.host === host).length > 1;
  if (host !== undefined && isShared) {
    const lacks = { access: `${host} runs more than one member` };
    return { ...member, runsAs: host, lacks };
  }
  if (machineName(member) === undefined) {
    const lacks = { access: 'drill knows only its client port' };
    return { ...member, runsAs: 'client port only', lacks };
  }
  const surveyed = await surveyMachine(member, members, announce);
  const lacks = {
    ...surveyed.lacks,
    ...lacksOfAddress(info, listed),
    ...(surveyed.invocation &&
      lacksOfSettings(surveyed.invocation, listed.length, surveyed.isForcedNext)),
  };
  return { ...member, ...surveyed, lacks };
}

type Survey = Omit<SurveyedMember, keyof IdentifiedMember>;

function surveyMachine(
  member: IdentifiedMember,
  members: readonly IdentifiedMember[],
  announce: Announce,
): Promise<Survey> {
  const { host, container = '', pod } = member;
  if (pod !== undefined) return surveyPod(pod);
  if (host !== undefined) return surveyHost(member, host);
  return surveyContainer(container, member, members, announce);
}

const editedFile = (name: string): string =>
  `The configuration file of ${name} seems to have changed since its start. drill judges by the timeouts in that file, and a restart applies it. Check that it is as intended.`;

const doubted = (name: string, doubt?: string) =>
  doubt && `Check that ${name} would come back from a restart: ${doubt}.`;

async function surveyHost({ name, info, target }: IdentifiedMember, host: string): Promise<Survey> {
  await using session = await openHostShell(host);
  const etcd = await readHostEtcd(session, host, info, target);
  const disk = await findHostDisk(session, etcd);
  const traffic = await peerTrafficOf(session, peerUrlOf(info));
  // k3s and start scripts may write that file after their own start.
  const isEdited =
    etcd.changes?.isDirect === true &&
    isAfterStart(etcd.invocation.fileChangedAtMs, etcd.startedAtMs);
  return {
    runsAs: `${serviceOf(etcd)?.name ?? etcd.processName} on ${host}`,
    invocation: etcd.invocation,
    isForcedNext: etcd.changes?.forcedBy !== undefined,
    ...(isEdited && { isEdited }),
    warnings: [
      etcd.changes?.isEdited &&
        `The unit of ${name} seems to have changed since its start, and a restart applies that. Check that it is as intended.`,
      isEdited && editedFile(name),
      doubted(name, remarksOn(etcd.files).doubt),
    ].flatMap((each) => each || []),
    traffic,
    lacks: {
      ...(await lacksOfFirewall(session)),
      ...lacksOfHost(etcd, 'path' in disk ? undefined : disk.unfit),
    },
    ...(isK3s(etcd) && {
      notice: `${name} runs inside k3s: whatever stops or pauses it also stops the API server there.`,
    }),
  };
}

async function surveyContainer(
  id: string,
  member: IdentifiedMember,
  members: readonly IdentifiedMember[],
  announce: Announce,
): Promise<Survey> {
  const engine = await connectEngine({ env: process.env });
  const container = engine.docker.getContainer(id);
  const info = await docker(engine, `find the container ${id}`, () => container.inspect());
  const name = info.Name.slice(1);
  const image = await sidecarImage(engine, announce);
  const runWith = async (more: Docker.HostConfig, script: string) => {
    const hostConfig = {
      ...confined,
      ...more,
      VolumesFrom: [`${info.Id}:ro`],
      // It counts the files of etcd, whoever owns them.
      CapAdd: ['DAC_OVERRIDE'],
      ...(info.State.Running && { NetworkMode: `container:${info.Id}` }),
    };
    const { status, output } = await docker(engine, `examine the container ${name}`, () =>
      runOnce(engine, { image, command: ['sh', '-c', script], hostConfig }),
    );
    return { code: status, stdout: output, stderr: output };
  };
  const run = (script: string) => runWith({}, script);
  const invocation = await readInvocation(engine, info);
  const folder = dataFolderOf(invocation);
  const [disk, traffic, data, hasNamesake] = await allSettled([
    findOwnDisk({ run }, folder),
    peerTrafficOf({ run }, peerUrlOf(member.info)),
    findData(engine, info, invocation, members, member.target),
    info.State.Running
      ? runWith({ PidMode: `container:${info.Id}` }, ownsEveryEtcd(info)).then(
          ({ code }) => code !== 0,
        )
      : Promise.resolve(false),
  ]);
  const namesake = 'its container shares its processes with another etcd';
  const lost = whyRemoved(info) ?? data.lost ?? (hasNamesake ? namesake : undefined);
  const unfit = 'unfit' in disk ? disk.unfit : whyWipedIfFull(info);
  const startedAtMs = Date.parse(info.State.StartedAt);
  const isEdited = namesEtcd([info.Path]) && isAfterStart(invocation.fileChangedAtMs, startedAtMs);
  const scripts = await readStartFiles(container, invocationOf(info).command);
  return {
    runsAs: `container ${name}`,
    invocation,
    isForcedNext: isAfterStart(scripts?.forcedAtMs, startedAtMs),
    ...(isEdited && { isEdited }),
    warnings: [
      isAfterStart(scripts?.changedAtMs, startedAtMs) &&
        `The start script of ${name} has changed since its start, and a restart applies that. Check that it is as intended.`,
      isEdited && editedFile(name),
      doubted(name, data.doubt),
      invocation.isGuess &&
        `drill cannot read the settings of etcd in ${name}, which ${info.Path} starts. It assumes etcd's defaults, unless the container has flags or variables. Check that \`--force-new-cluster\` is not set.`,
    ].flatMap((each) => each || []),
    traffic,
    network: { id: info.Id, name, mode: info.HostConfig.NetworkMode ?? '' },
    lacks: {
      // The sidecar ends with the member, but the rules of the host stay.
      ...(info.HostConfig.NetworkMode === 'host' && {
        network: 'it uses the network of its host, where the fault could outlive it',
      }),
      ...(hasNamesake && { name: namesake }),
      ...(unfit !== undefined && { disk: unfit }),
      ...(lost !== undefined && { stop: lost, start: lost }),
    },
    ...(engine.location.kind === 'beside' && {
      notice: `drill runs in a container, too: if that is killed, a member that ${name} runs may stay stopped.`,
    }),
  };
}

/** Fails if a process called etcd, which `pause` would signal, belongs to another container or to the host. */
function ownsEveryEtcd({ Id, HostConfig }: Docker.ContainerInspectInfo): string {
  const isGuest = /^(?:host|container:)/.test(HostConfig.PidMode ?? '');
  // Some engines leave the container id out of cgroup names. In a private PID namespace, PID 1 shows the right cgroup.
  const likeFirst = isGuest ? 'false' : '[ "$group" = "$(cat /proc/1/cgroup)" ]';
  return `for pid in $(pgrep -x etcd); do
  group=$(cat /proc/$pid/cgroup) || continue
  case $group in *${Id}*) ;; *) ${likeFirst} || exit 1 ;; esac
done`;
}
