import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { docker } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { type ApiServer, apiServerName } from '../../load/kubernetes/api.ts';
import type { Member } from '../member.ts';
import { accessFolder } from '../tls-flags.ts';
import { createAuthority } from './authority.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';
import { apiPort, reachablePort } from './sidecar.ts';

export interface ApiServerContext {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  /** See `ensureApiServer`. */
  readonly image: string;
  readonly credentials: ApiCredentials;
}

/** What API servers and their clients show to each other. */
export interface ApiCredentials {
  readonly client: ApiServer['tls'];
  /** For the folder `/pki` of an API server. */
  readonly server: Readonly<Record<string, Buffer>>;
}

const pki = '/pki';

export async function createApiCredentials(): Promise<ApiCredentials> {
  const authority = await createAuthority('kubernetes');
  const { ca } = authority;
  const server = await authority.issue({ commonName: 'apiserver', hosts: [apiServerName] });
  const client = await authority.issue({ commonName: 'drill', organization: 'system:masters' });
  return {
    client: { ca, ...client },
    server: { 'ca.pem': ca, 'cert.pem': server.cert, 'key.pem': server.key },
  };
}

/** Starts an API server in the network of a member, where it reaches that etcd at 127.0.0.1, without waiting for it. */
export async function startApiServer(
  { engine, identity, image, credentials }: ApiServerContext,
  member: Member,
): Promise<{ readonly server: ApiServer; readonly container: Docker.Container }> {
  const name = nameOf(identity, `${member.name}-api`);
  const sidecar = engine.docker.getContainer(member.container);
  return docker(engine, `start ${name}`, async () => {
    const container = await engine.docker.createContainer({
      name,
      Image: image,
      Entrypoint: ['kube-apiserver', ...flagsFor(member)],
      User: '0',
      // Otherwise Docker puts bytes between the lines of its log.
      Tty: true,
      Labels: labelsFor(identity, 'apiserver', member.name),
      HostConfig: {
        NetworkMode: `container:${member.container}`,
        ...(member.hasTls && {
          Binds: [`${nameOf(identity, `${member.name}-access`)}:${accessFolder}:ro`],
        }),
        SecurityOpt: ['no-new-privileges'],
        CapDrop: ['ALL'],
        // The program in the official image has this file capability, and does not start without it.
        CapAdd: ['NET_BIND_SERVICE'],
      },
    });
    await container.putArchive(files(credentials.server), { path: '/' });
    await container.start();
    const network = nameOf(identity, 'net');
    const { clientAddress } = reachablePort(engine, await sidecar.inspect(), network, apiPort);
    const server = { member: member.name, address: clientAddress, tls: credentials.client };
    return { server, container };
  });
}

const flagsFor = ({ hasTls, address }: Member): string[] => [
  `--etcd-servers=${hasTls ? 'https' : 'http'}://127.0.0.1:2379`,
  ...(hasTls
    ? [
        `--etcd-cafile=${accessFolder}/ca.pem`,
        `--etcd-certfile=${accessFolder}/root.pem`,
        `--etcd-keyfile=${accessFolder}/root-key.pem`,
      ]
    : []),
  `--advertise-address=${address}`,
  `--secure-port=${apiPort}`,
  `--tls-cert-file=${pki}/cert.pem`,
  `--tls-private-key-file=${pki}/key.pem`,
  `--client-ca-file=${pki}/ca.pem`,
  '--anonymous-auth=false',
  '--service-cluster-ip-range=10.96.0.0/24',
  `--service-account-issuer=https://${apiServerName}`,
  `--service-account-key-file=${pki}/cert.pem`,
  `--service-account-signing-key-file=${pki}/key.pem`,
];

function files(server: ApiCredentials['server']): Readable {
  const tar = pack();
  for (const [name, content] of Object.entries(server))
    tar.entry({ name: `${pki.slice(1)}/${name}`, mode: 0o600 }, content);
  tar.finalize();
  return Readable.from(tar);
}
