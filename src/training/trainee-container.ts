import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import type { Member } from '../cluster/member.ts';
import { type RunIdentity, labelsFor, nameOf } from '../cluster/started/naming.ts';
import { copyPrograms } from '../docker/copy-programs.ts';
import { docker } from '../docker/docker-errors.ts';
import type { Engine } from '../docker/engine.ts';
import { lastStartOf, volumeNames } from './member-files.ts';
import { copyProgram, drillScript, programMounts } from './own-program.ts';

/** Commands of the trainee's shell that the exercise answers. */
export const askedCommands = [
  'member',
  'apiserver',
  'hint',
  'check',
  'solution',
  'restart',
] as const;

/** Requests of the trainee's shell, a line each. */
export const requests = '/run/exercise/asked';

const sourceOf = (name: string): Buffer =>
  readFileSync(new URL(`./shell/${name}.sh`, import.meta.url));

/**
 * Starts the container in which trainees work: in the network of the cluster, with the files of its members, and with
 * the programs of its etcd and drill. Nothing in it names the exercise.
 */
export async function startTraineeContainer(
  engine: Engine,
  identity: RunIdentity,
  image: string,
  members: readonly Member[],
): Promise<Docker.Container> {
  const infos = await Promise.all(
    members.map(async (member) => ({
      member,
      info: await docker(engine, `inspect ${member.name}`, () =>
        engine.docker.getContainer(member.etcdContainer).inspect(),
      ),
    })),
  );
  const volumes = infos.flatMap(({ member, info }) =>
    info.Mounts.map(({ Name = '', Destination }) => ({
      Type: 'volume' as const,
      Source: Name,
      Target: `/members/${member.name}/${volumeNames[Destination]}`,
    })),
  );
  return docker(engine, "start the trainee's container", async () => {
    const container = await engine.docker.createContainer({
      name: nameOf(identity, 'shell'),
      Hostname: 'ops',
      Image: image,
      Entrypoint: ['sh', '-c', `mkfifo -m 600 ${requests} && exec sleep infinity`],
      WorkingDir: '/root',
      Env: environmentOf(members),
      Labels: labelsFor(identity, 'shell'),
      HostConfig: {
        Init: true,
        NetworkMode: nameOf(identity, 'net'),
        ExtraHosts: members.map(({ name, address }) => `${name}:${address}`),
        Mounts: [...volumes, ...programMounts(engine)],
        SecurityOpt: ['no-new-privileges'],
        CapDrop: ['ALL'],
      },
    });
    await container.putArchive(files(), { path: '/' });
    await copyProgram(engine, container);
    const [first] = members;
    if (first)
      await copyPrograms(
        engine.docker.getContainer(first.etcdContainer),
        container,
        '/usr/local/bin',
      );
    await container.start();
    return container;
  });
}

function environmentOf(members: readonly Member[]): string[] {
  const [first] = members;
  const scheme = first?.hasTls === true ? 'https' : 'http';
  const tls = `/members/${first?.name}/tls`;
  return [
    // Without it, bash and `ls` show other alphabets as numbers.
    'LANG=C.UTF-8',
    `ETCDCTL_ENDPOINTS=${members.map(({ name }) => `${scheme}://${name}:2379`).join(',')}`,
    ...(scheme === 'http'
      ? []
      : [
          `ETCDCTL_CACERT=${tls}/ca.pem`,
          `ETCDCTL_CERT=${tls}/root.pem`,
          `ETCDCTL_KEY=${tls}/root-key.pem`,
        ]),
  ];
}

/** Tells the trainee how each member was started last, which is also how it starts next. */
export async function writeSettings(
  engine: Engine,
  container: Docker.Container,
  members: readonly Member[],
): Promise<void> {
  const tar = pack();
  for (const member of members) {
    const { flags, version } = await lastStartOf(engine, member);
    const at = `members/${member.name}`;
    const note = `# The flags of etcd on ${member.name}, which knows /${at}/data as /data.`;
    tar.entry({ name: `${at}/flags` }, `${[note, ...flags].join('\n')}\n`);
    tar.entry({ name: `${at}/version` }, `${version}\n`);
  }
  tar.finalize();
  await docker(engine, 'write the flags of the members', () =>
    container.putArchive(Readable.from(tar), { path: '/' }),
  );
}

function files(): Readable {
  const tar = pack();
  for (const name of ['backups', 'run/exercise'])
    tar.entry({ name, type: 'directory', mode: 0o755 });
  tar.entry({ name: 'root/.bashrc' }, sourceOf('bashrc'));
  tar.entry({ name: 'usr/local/bin/ask', mode: 0o755 }, sourceOf('ask'));
  tar.entry({ name: 'usr/local/bin/drill', mode: 0o755 }, drillScript);
  tar.entry({ name: 'usr/local/sbin/etcdctl', mode: 0o755 }, sourceOf('etcdctl'));
  for (const command of askedCommands)
    tar.entry({ name: `usr/local/bin/${command}`, type: 'symlink', linkname: 'ask' });
  tar.finalize();
  return Readable.from(tar);
}
