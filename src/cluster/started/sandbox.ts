import type Docker from 'dockerode';
import type { Logger } from 'pino';
import type { Engine } from '../../docker/engine.ts';
import type { DiskTarget } from '../member-disk.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { createPlainVolume, createDisk, diskOf } from './disks.ts';
import type { MemberVolumes } from './etcd-container.ts';
import { keepLease } from '../leases/lease.ts';
import { type RunIdentity, nameOf } from './naming.ts';
import { type Session, openSession } from '../session.ts';
import { apiPort, reachSidecar, startSidecar } from './sidecar.ts';
import type { ClusterSpec } from '../spec.ts';
import type { FaultTarget } from '../fault.ts';
import type { ToolsOpener } from '../member.ts';

/** Everything of a member except etcd: the sidecar with its address and port, its lease, and the disks. */
export interface Sandbox extends AsyncDisposable {
  readonly name: string;
  readonly address: string;
  /** `https://address:2380` */
  readonly peerUrl: string;
  readonly clientAddress: string;
  /** Only for an etcd that drill did not start. */
  readonly foreign?: Required<Pick<FaultTarget, 'clientListeners' | 'processName'>>;
  readonly sidecar: Docker.Container;
  readonly sidecarName: string;
  readonly etcdName: string;
  readonly session: Session;
  readonly volumes: MemberVolumes;
  /** Its separate disks, if any. */
  readonly disk?: DiskTarget;
  readonly walDisk?: DiskTarget;
  readonly zone?: string;
  readonly tools: ToolsOpener;
  /** Joins the namespaces of a container that has started, if the sidecar does not own them. */
  readonly rejoin?: () => Promise<void>;
}

export interface SandboxContext {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly toolbox: string;
  readonly helper: Promise<Session>;
  readonly tools: ToolsOpener;
  readonly log: Logger;
  /** Aborted before the teardown: nothing may be created afterwards. */
  readonly signal: AbortSignal;
  /** Called once if the sidecar's lease can no longer be renewed. */
  readonly onLost: (member: string, error: unknown) => void;
}

export async function createSandbox(
  name: string,
  spec: ClusterSpec,
  context: SandboxContext,
): Promise<Sandbox> {
  const { engine, identity, toolbox, helper, tools, log, onLost } = context;
  const disk = async (use: 'data' | 'wal', sizeBytes: number) =>
    createDisk({ ...context, helper: await helper }, name, use, { sizeBytes, mapper, cloneable });
  const { data: dataBytes, wal: walBytes, mapper, cloneable } = spec.disks;
  const zone = spec.zones?.[Number(name.slice(1)) - 1];
  const ports = [2379, ...(spec.kubernetes ? [apiPort] : [])];
  const starting = startSidecar(engine, identity, toolbox, { name, zone, ports });
  const isSecured = spec.tls || spec.auth;
  const [container, sidecar, lease, session, data, wal, access] = await allSettled([
    starting,
    starting.then((started) => reachSidecar(engine, identity, name, started, log)),
    starting.then((started) =>
      keepLease(openSession(started, `the sidecar of ${name}`), (error) => onLost(name, error)),
    ),
    helper,
    dataBytes === undefined
      ? createPlainVolume(engine, identity, name, 'data')
      : disk('data', dataBytes),
    walBytes === undefined ? undefined : disk('wal', walBytes),
    isSecured ? createPlainVolume(engine, identity, name, 'access') : undefined,
  ]);
  return {
    name,
    address: sidecar.address,
    peerUrl: `${spec.tls ? 'https' : 'http'}://${sidecar.address}:2380`,
    clientAddress: sidecar.clientAddress,
    sidecar: container,
    sidecarName: nameOf(identity, `${name}-net`),
    etcdName: nameOf(identity, name),
    session: sidecar.session,
    volumes: { data, ...(wal && { wal }), ...(access && { access }) },
    ...(dataBytes === undefined ? {} : { disk: diskOf(identity, session, name, 'data') }),
    ...(walBytes === undefined ? {} : { walDisk: diskOf(identity, session, name, 'wal') }),
    ...(zone === undefined ? {} : { zone }),
    tools,
    async [Symbol.asyncDispose]() {
      await lease[Symbol.asyncDispose]();
      await sidecar.session[Symbol.asyncDispose]();
    },
  };
}
