import { dirname } from 'node:path';
import type Docker from 'dockerode';
import { copyPrograms } from '../../docker/copy-programs.ts';
import { docker } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { diskStore } from '../disk-store.ts';
import { type Session, openSession } from '../session.ts';
import { accessFolder } from '../tls-flags.ts';
import type { ClusterStart } from './cluster-start.ts';
import { diskAccess } from './helper.ts';
import { labelsFor, nameOf } from './naming.ts';
import { createNetwork } from './network.ts';
import { reachablePort } from './sidecar.ts';

/** Client ports of the revived members; 2380 is their peer port. */
export const firstPort = 2400;
/** Drills add at most this many members. */
const mostAdded = 6;

/** The container in which revived members run, and their addresses as drill reaches them. */
export interface Reviver {
  readonly container: Docker.Container;
  readonly session: Session;
  readonly clientAddresses: readonly string[];
}

/** So neither the load nor the members of the running cluster can reach a revived one. */
export async function openReviver({
  engine,
  identity,
  toolbox,
  undo,
  log,
  spec,
}: ClusterStart): Promise<Reviver> {
  await createNetwork(engine, identity, 'revived');
  const ports = Array.from({ length: spec.members + mostAdded }, (_, index) => firstPort + index);
  const name = nameOf(identity, 'revived');
  const { Binds = [], ...access } = diskAccess('disks', []);
  const container = await docker(engine, `start ${name}`, async () => {
    const created = await engine.docker.createContainer({
      name,
      Image: toolbox,
      Entrypoint: ['sleep', 'infinity'],
      Labels: labelsFor(identity, 'tools'),
      ExposedPorts: Object.fromEntries(ports.map((port) => [`${port}/tcp`, {}])),
      HostConfig: {
        ...access,
        Binds,
        Init: true,
        NetworkMode: name,
        PortBindings: Object.fromEntries(
          ports.map((port) => [
            `${port}/tcp`,
            [{ HostIp: engine.publish ?? '127.0.0.1', HostPort: '' }],
          ]),
        ),
        CapDrop: ['ALL'],
        CapAdd: ['SYS_ADMIN', 'NET_ADMIN'],
      },
    });
    await created.start();
    return created;
  });
  const session = await beginDisposable(undo, `close the session with ${name}`, () =>
    openSession(container, name, log),
  );
  await session.must(`mkdir -p ${diskStore} /data /wal ${accessFolder}`);
  const info = await docker(engine, `inspect ${name}`, () => container.inspect());
  return {
    container,
    session,
    clientAddresses: ports.map((port) => reachablePort(engine, info, name, port).clientAddress),
  };
}

/** Where its version of etcd is in the reviver. */
export const etcdOf = ({ Image }: Docker.ContainerInspectInfo): string =>
  `/programs/${Image.replace(/^sha256:/, '')}/etcd`;

/** Copies this version of etcd from its container, unless it is there. */
export async function hasEtcd(
  { container, session }: Reviver,
  engine: Engine,
  info: Docker.ContainerInspectInfo,
): Promise<boolean> {
  const isThere = async () => (await session.run(`test -x ${etcdOf(info)}`)).code === 0;
  if (await isThere()) return true;
  const folder = dirname(etcdOf(info));
  await session.must(`mkdir -p ${folder}`);
  await copyPrograms(engine.docker.getContainer(info.Id), container, folder, ['etcd']);
  return isThere();
}
