import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { Logger } from 'pino';
import { docker } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { messageOf } from '../../lib/errors.ts';
import { type Lease, keepLease } from '../leases/lease.ts';
import { guestLeaseHolder } from '../leases/lease-holder.ts';
import { type RunIdentity, labelsFor, nameOf } from '../started/naming.ts';
import { type Session, openSession } from '../session.ts';

/** A container of drill's that shares something with a member that drill did not start. */
export interface JoinedSidecar extends AsyncDisposable {
  readonly name: string;
  readonly container: Docker.Container;
  readonly session: Session;
}

export interface SidecarContext {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly toolbox: string;
  readonly log: Logger;
  /** Called if the lease is lost although the member runs. */
  readonly onLost: (member: string, error: unknown) => void;
}

const exitNoticedMs = 1000;

let joined = 0;

/** What a sidecar shares with the member. */
const shares = {
  /** Its network and processes. The sidecar ends with its process, whose restart needs a new one. */
  net: (etcd: string): Docker.HostConfig => ({
    NetworkMode: `container:${etcd}`,
    PidMode: `container:${etcd}`,
    // Signals to the processes of another user need KILL.
    CapAdd: ['NET_ADMIN', 'KILL'],
  }),
  /** Its volumes, whoever owns the files. */
  disk: (etcd: string): Docker.HostConfig => ({
    NetworkMode: 'none',
    VolumesFrom: [etcd],
    CapAdd: ['DAC_OVERRIDE'],
  }),
};

/** Joins a running member. If drill dies, the sidecar reverts its faults, and removes itself a little later. */
export async function joinMember(
  member: string,
  etcd: Docker.Container,
  what: keyof typeof shares,
  { engine, identity, toolbox, log, onLost }: SidecarContext,
): Promise<JoinedSidecar> {
  const name = nameOf(identity, `${what}-${++joined}`);
  const container = await docker(engine, `join the container of ${member}`, async () => {
    const created = await engine.docker.createContainer({
      name,
      Image: toolbox,
      Entrypoint: ['sh', '-c', guestLeaseHolder],
      Labels: labelsFor(identity, 'guest', member),
      HostConfig: {
        AutoRemove: true,
        ReadonlyRootfs: true,
        Tmpfs: { '/run': '', '/tmp': '' },
        SecurityOpt: ['no-new-privileges'],
        CapDrop: ['ALL'],
        ...shares[what](etcd.id),
      },
    });
    await created.start();
    return created;
  });
  const session = await openSession(container, `the sidecar of ${member}`, log);
  const before = await etcd.inspect();
  const hasEnded = ({ State }: Docker.ContainerInspectInfo): boolean =>
    !State.Running || State.Restarting || State.StartedAt !== before.State.StartedAt;
  if (what === 'net' && !/^(?:host$|container:)/.test(before.HostConfig.NetworkMode ?? ''))
    session.isVoid = () => etcd.inspect().then(hasEnded);
  let lease: Lease | undefined;
  const lost = async (reason: unknown): Promise<void> => {
    // The sidecar ends a moment before the engine notices that the member has ended.
    await pause(exitNoticedMs);
    if (!(await etcd.inspect().then(hasEnded, () => true))) onLost(member, messageOf(reason));
  };
  lease = await keepLease(
    openSession(container, `the sidecar of ${member}`),
    (error) => void lost(error),
  );
  return {
    name,
    container,
    session,
    async [Symbol.asyncDispose]() {
      await lease?.[Symbol.asyncDispose]();
      await session[Symbol.asyncDispose]();
    },
  };
}
