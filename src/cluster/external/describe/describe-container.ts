import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { docker, isGone } from '../../../docker/docker-errors.ts';
import type { Engine } from '../../../docker/engine.ts';
import { inspectMember } from '../find-containers.ts';
import { invocationOf, readInvocation } from '../read-invocation.ts';
import { describeSettings, type MemberDescription } from './description.ts';

/** The member that a container starts. */
export async function describeContainer(engine: Engine, id: string): Promise<MemberDescription> {
  const info = await inspectMember(engine, id);
  const { Config, Mounts, State } = info;
  const container = info.Name.slice(1);
  const settings = describeSettings(await readInvocation(engine, info), (path) =>
    posix.resolve('/', Config.WorkingDir, path),
  );
  const hasVolume = Mounts.some(
    ({ Type, Destination }) =>
      Type !== 'tmpfs' && `${settings.dataFolder}/`.startsWith(`${Destination}/`),
  );
  return {
    ...settings,
    owner: await docker(engine, `read the data folder of ${container}`, () =>
      ownerOf(engine.docker.getContainer(info.Id), Config.User, settings.dataFolder),
    ),
    isRunning: State.Running && !State.Restarting,
    runner: {
      kind: 'container',
      container,
      image: info.Image,
      hasVolume,
      hasScript: !invocationOf(info).isLiteral,
    },
  };
}

/** The owner of the folder stands in for a user that has a name, or that a script chooses. */
async function ownerOf(container: Docker.Container, user: string, path: string): Promise<string> {
  const [, uid, gid = '0'] = /^(\d+)(?::(\d+))?$/.exec(user) ?? [];
  if (uid !== undefined) return `${uid}:${gid}`;
  const archive = await container.getArchive({ path }).catch((error: unknown) => {
    if (!isGone(error)) throw error;
  });
  if (!archive) return '0:0';
  const entries = extract();
  archive.once('error', (error) => entries.destroy(error)).pipe(entries);
  try {
    for await (const { header } of entries) return `${header.uid ?? 0}:${header.gid ?? 0}`;
    return '0:0';
  } finally {
    (archive as Readable).destroy();
  }
}
