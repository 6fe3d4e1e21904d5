import type Docker from 'dockerode';
import { beginDisposable } from '../../lib/begin.ts';
import { memberAt } from '../../etcd/find-members.ts';
import { isGone, unlessDone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { warnLost } from '../leases/lease.ts';
import type { DiskTarget } from '../member-disk.ts';
import type { Member } from '../member.ts';
import { openMemberLog, outputOf } from '../member-log.ts';
import { createMember } from '../started/create-member.ts';
import type { Sandbox } from '../started/sandbox.ts';
import type { Attachment, ContainerAttachment, MemberAttachment } from './attachment.ts';
import { dataFolderOf } from '../../etcd/settings.ts';
import { clientListenersOf } from './client-listeners.ts';
import { inspectMember, reach } from './find-containers.ts';
import { guardStop } from './guard-faults.ts';
import { invocationOf } from './read-invocation.ts';
import type { IdentifiedMember } from './identify-members.ts';
import { joinMember, type JoinedSidecar, type SidecarContext } from './joined-sidecar.ts';
import { clearNetwork, keptNetwork } from './kept-network.ts';
import { findOwnDisk } from './own-disk.ts';
import { peerAddressOf, peerUrlOf } from './peer-address.ts';
import { markStopped } from './stop-marks.ts';
import type { SurveyedMember } from './survey.ts';
import { withoutRequests } from './without-requests.ts';

/** If the binary has another name, use PID 1: it exits with the container, and `pause` then freezes the whole container. */
const findProcessName = 'pgrep -x etcd >/dev/null && echo etcd || cat /proc/1/comm';

/** Attaches to a member in a container that drill did not start. */
export async function attachContainer(
  found: SurveyedMember,
  id: string,
  attachment: MemberAttachment & ContainerAttachment,
): Promise<Member> {
  const { engine, undo, logFolder, nowMs, write, tools, guardian, quorum, starts } = attachment;
  const { name, info, status, target } = found;
  const inspected = await inspectMember(engine, id);
  const etcd = engine.docker.getContainer(inspected.Id);
  await requireSame(found, reach(inspected, engine, found.invocation).address, id);
  const context = { ...attachment, onLost: warnLost(attachment) };
  // Covers unplanned exits too, such as on a full disk.
  undo.defer(`leave ${name} running`, async () => {
    const now = await etcd.inspect().catch(async (error: unknown) => {
      if (!isGone(error)) throw error;
      // Throws unless there is a new one.
      await engine.docker.getContainer(inspected.Name.slice(1)).inspect();
      const message = `Somebody replaced the container of ${name} during the run. drill did not follow the new one.`;
      write({ type: 'warning', t: nowMs(), message });
    });
    if (now?.State.Paused) await unlessDone(etcd.unpause());
    if (now && !now.State.Running && !now.State.Restarting) await unlessDone(etcd.start());
    guardian.release(etcd.id);
  });
  await guardian.hold(etcd.id);
  let sidecar = await joinMember(name, etcd, 'net', context);
  undo.defer(`disconnect from the sidecar of ${name}`, async () => sidecar[Symbol.asyncDispose]());
  const disk = await joinDisk(found, inspected, etcd, context);
  const memberLog = await beginDisposable(undo, `close the log of ${name}`, () =>
    openMemberLog(name, logFolder, nowMs, write, withoutRequests),
  );
  await memberLog.follow(outputOf(etcd));
  const networks = Object.entries(inspected.NetworkSettings.Networks);
  let address = await peerAddressOf(sidecar.session, peerUrlOf(info), networks[0]?.[1].IPAddress);
  const [network = ''] = networks.find(([, { IPAddress }]) => IPAddress === address) ?? [];
  let last = inspected;
  const rejoin = async (): Promise<void> => {
    await sidecar[Symbol.asyncDispose]();
    sidecar = await joinMember(name, etcd, 'net', context);
    const now = await inspectMember(engine, id);
    if (keptNetwork(last, now)) await sidecar.session.must(clearNetwork);
    last = now;
    address = now.NetworkSettings.Networks[network]?.IPAddress || address;
    const moved = whyMoved(found, inspected, now, engine);
    if (moved) attachment.fail(new DrillError(moved, exitCode.inconclusive));
  };
  const pod = podOf(found, inspected.Name.slice(1), {
    address: () => address,
    foreign: {
      clientListeners: clientListenersOf(found.invocation ?? invocationOf(inspected)),
      processName: (await sidecar.session.must(findProcessName)).trim(),
    },
    tools,
    disk,
    rejoin,
    sidecar: () => sidecar,
  });
  const refuse = (): Promise<never> =>
    Promise.reject(
      new DrillError(`drill does not change the settings of ${name}, because it did not start it.`),
    );
  const guard = guardStop(found, quorum);
  const mark = (): Promise<void> => markStopped(engine, attachment.identity, etcd);
  const member = await beginDisposable(undo, `disconnect from ${name}`, () =>
    createMember(
      pod,
      { reference: inspected.Config.Image, version: status.version, source: 'attached' },
      {
        engine,
        nowMs,
        write,
        log: memberLog,
        guardian: { hold: () => guard.hold().then(mark), release: guard.release },
        starts,
        plan: refuse,
        security: { root: target, application: target },
        newAccess: refuse,
      },
      { container: etcd, state: 'running' },
    ),
  );
  const { pause } = member;
  return Object.assign(member, { pause: () => mark().then(pause) });
}

/** Opens a shell with access to a member's data, if it is on a separate file system. */
async function joinDisk(
  { name: member, lacks, invocation }: SurveyedMember,
  inspected: Docker.ContainerInspectInfo,
  etcd: Docker.Container,
  context: Attachment & SidecarContext,
): Promise<DiskTarget | undefined> {
  if ((lacks.disk ?? lacks.start) !== undefined) return undefined;
  const { name, session } = await beginDisposable(
    context.undo,
    `disconnect from the disk of ${member}`,
    () => joinMember(member, etcd, 'disk', context),
  );
  const disk = await findOwnDisk(session, dataFolderOf(invocation ?? invocationOf(inspected)));
  return 'path' in disk ? { container: name, session, image: '', path: disk.path } : undefined;
}

/** Docker may choose another address or port at every start. Then drill would take a healthy member for a dead one. */
function whyMoved(
  { name, target: { address: from }, invocation }: SurveyedMember,
  before: Docker.ContainerInspectInfo,
  now: Docker.ContainerInspectInfo,
  engine: Engine,
): string | undefined {
  if (!now.State.Running) return undefined;
  const waysTo = (info: Docker.ContainerInspectInfo): string[] => [
    reach(info, engine, invocation).address,
    ...Object.values(info.NetworkSettings.Ports).map((bound) =>
      from.replace(/\d+$/, bound?.[0]?.HostPort ?? ''),
    ),
  ];
  const to = waysTo(now)[waysTo(before).indexOf(from)];
  return to !== undefined && to !== from
    ? `Docker started ${name} again at ${to} instead of ${from}, so drill cannot observe it. Publish its client port on a fixed port, or give it a fixed address. Then run \`drill attach --save\` again.`
    : undefined;
}

/** Otherwise a fault would hit another member than the one that the checks expect. */
async function requireSame(
  { name, info, target, listed }: IdentifiedMember,
  address: string,
  container: string,
): Promise<void> {
  const id = await memberAt({ ...target, address });
  if (id === info.id) return;
  const other = listed.find((each) => each.id === id)?.name || id;
  throw new DrillError(
    `The endpoint ${target.address} is ${name}, but the container ${container} runs ${other}. Correct the cluster file, or write it again with \`drill attach --save\`.`,
  );
}

function podOf(
  { name, info, target }: IdentifiedMember,
  etcdName: string,
  {
    address,
    disk,
    sidecar,
    ...rest
  }: Pick<Sandbox, 'foreign' | 'tools' | 'rejoin'> & {
    /** Docker may choose another one at every start. */
    readonly address: () => string;
    readonly disk: DiskTarget | undefined;
    /** The current one. */
    readonly sidecar: () => JoinedSidecar;
  },
): Sandbox {
  return {
    ...rest,
    name,
    peerUrl: peerUrlOf(info),
    clientAddress: target.address,
    get address() {
      return address();
    },
    get sidecar() {
      return sidecar().container;
    },
    get sidecarName() {
      return sidecar().name;
    },
    get session() {
      return sidecar().session;
    },
    etcdName,
    volumes: { data: '' },
    ...(disk && { disk }),
    [Symbol.asyncDispose]: async () => undefined,
  };
}
