import type Docker from 'dockerode';
import { etcdEnvironment } from '../../docker/etcd-environment.ts';
import { docker } from '../../docker/docker-errors.ts';
import { type Engine, type EtcdImage, labels } from '../../docker/engine.ts';
import type { ClusterSpec } from '../spec.ts';
import { accessFolder } from '../tls-flags.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';
import { originalLabel } from './original-options.ts';

/** Volumes for a member's data, and for its write-ahead log if that is separate. */
export interface MemberVolumes {
  readonly data: string;
  readonly wal?: string;
  /** Certificates and passwords of a secured cluster. */
  readonly access?: string;
}

/**
 * Creates a member's etcd container in the network and process namespaces of its sidecar, without starting it. If
 * its settings are changed temporarily, `usual` is the original command, which a later heal restores.
 */
export async function createEtcdContainer(
  engine: Engine,
  identity: RunIdentity,
  member: string,
  image: EtcdImage,
  command: readonly string[],
  volumes: MemberVolumes,
  spec: ClusterSpec,
  openFiles?: number,
  usual?: readonly string[],
): Promise<Docker.Container> {
  const sidecar = `container:${nameOf(identity, `${member}-net`)}`;
  const name = nameOf(identity, member);
  await docker(engine, `create ${name} from ${image.reference}`, () =>
    engine.docker.createContainer({
      name,
      Image: image.reference,
      Entrypoint: [...command],
      Cmd: [],
      User: '0',
      Env: [...etcdEnvironment(engine), ...(spec.tls ? etcdctlEnvironment : [])],
      Labels: {
        ...labelsFor(identity, 'etcd', member),
        [labels.version]: image.version,
        [labels.source]: image.source,
        ...(usual ? originalLabel(usual) : {}),
      },
      HostConfig: {
        NetworkMode: sidecar,
        PidMode: sidecar,
        Binds: [
          `${volumes.data}:/data`,
          ...(volumes.wal ? [`${volumes.wal}:/wal`] : []),
          ...(volumes.access ? [`${volumes.access}:${accessFolder}`] : []),
        ],
        SecurityOpt: ['no-new-privileges'],
        CapDrop: ['ALL'],
        ...(openFiles === undefined ? {} : { Ulimits: [openFilesLimit(openFiles)] }),
        ...(spec.cpus === undefined ? {} : { NanoCpus: Math.round(spec.cpus * 1e9) }),
        ...(spec.memoryBytes === undefined
          ? {}
          : { Memory: spec.memoryBytes, MemorySwap: spec.memoryBytes }),
      },
    }),
  );
  // By name, because a repair by hand replaces the container.
  return engine.docker.getContainer(name);
}

/** Lets `docker exec … etcdctl` work without flags. */
const etcdctlEnvironment = [
  'ETCDCTL_ENDPOINTS=https://127.0.0.1:2379',
  `ETCDCTL_CACERT=${accessFolder}/ca.pem`,
  `ETCDCTL_CERT=${accessFolder}/root.pem`,
  `ETCDCTL_KEY=${accessFolder}/root-key.pem`,
];

/** Go programs raise the soft limit to the hard one, so both must be set. */
export const openFilesLimit = (most: number): Docker.Ulimit => ({
  Name: 'nofile',
  Soft: most,
  Hard: most,
});
