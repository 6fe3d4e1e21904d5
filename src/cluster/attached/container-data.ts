import type Docker from 'dockerode';
import { docker } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import type { Machine } from '../../etcd/diagnosis/machine.ts';
import { dataFolderOf, type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import type { Place } from './identify-members.ts';
import { deletedFiles, whyEmptied } from './limits.ts';
import { remarksIn, whyCannotStart } from './file-faults.ts';
import { whyElsewhere, whyMissing } from './missing-files.ts';
import { readRealPaths } from './read-process.ts';

/** Whether the data of the member in a container survives a restart, and a new container. */
export async function findData(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
  invocation: EtcdInvocation,
  members: readonly Pick<Place, 'container'>[],
  target: EtcdTarget,
): Promise<Pick<Machine, 'lost' | 'hasNoVolume' | 'hidesFiles' | 'lacksSpareLog' | 'doubt'>> {
  const what = `inspect the volumes of ${info.Name.slice(1)}`;
  const unheld = await docker(engine, what, () => unheldVolumes(engine, info, members));
  const mounts = [
    ...Object.keys(info.HostConfig.Tmpfs ?? {}),
    ...info.Mounts.map(({ Destination }) => Destination),
  ];
  const folder = dataFolderOf(invocation);
  // Without a shell, only the flags tell where the data is.
  const real = await readRealPaths(engine.docker.getContainer(info.Id), invocation, mounts).catch(
    () => undefined,
  );
  if (real?.lostLog) return { lost: deletedFiles };
  if (real?.faults.includes('moved') && !invocation.isGuess)
    return { lost: whyElsewhere(info, invocation) };
  const log = settingOf(invocation, 'wal-dir') || `${folder}/member/wal`;
  // `wal` and `snap` can be mounted separately.
  const folders = [folder, log, `${folder}/member/snap`];
  const lost =
    whyEmptied(info, folders, unheld) ??
    (real && whyEmptied(info, real.folders, unheld, real.links)) ??
    (real ? undefined : await whyMissing(engine, info, invocation));
  if (lost !== undefined) return { lost };
  const removed = 'in no named volume, so `docker run --rm` deletes it when the container stops';
  const volumes = await docker(engine, what, () => anonymousVolumes(engine, info));
  const own = { lost: removed, volumes };
  const outside = whyEmptied(info, real?.folders ?? folders, [], real?.links, own);
  const why = real && (await whyCannotStart(real.faults, target));
  const files = real
    ? { ...remarksIn(real.faults), ...(why && { lost: why }) }
    : { hidesFiles: true };
  if (outside === undefined) return files;
  const isKnown = real !== undefined || !invocation.isGuess;
  return info.HostConfig.AutoRemove && isKnown
    ? { lost: outside }
    : { ...files, hasNoVolume: true };
}

/** The volumes that a container neither names nor takes from another one. */
async function anonymousVolumes(
  engine: Engine,
  { HostConfig, Mounts }: Docker.ContainerInspectInfo,
): Promise<string[]> {
  const sourceOf = (text: string): string => text.split(':')[0] ?? '';
  const donors = ((HostConfig.VolumesFrom ?? []) as string[]).map(sourceOf);
  const all = donors.length === 0 ? [] : await engine.docker.listContainers({ all: true });
  const named = [
    ...(HostConfig.Binds ?? []).map(sourceOf),
    ...(HostConfig.Mounts ?? []).map(({ Source }) => Source),
    ...all
      .filter(({ Id, Names }) =>
        donors.some((each) => Names.includes(`/${each}`) || Id.startsWith(each)),
      )
      .flatMap((donor) => donor.Mounts.map(({ Name }) => Name)),
  ];
  return Mounts.flatMap(({ Type, Name = '' }) =>
    Type === 'volume' && !named.includes(Name) ? Name : [],
  );
}

/** The volumes in memory that only members and drill keep mounted. Docker empties one when its last container stops. */
async function unheldVolumes(
  engine: Engine,
  { Mounts }: Docker.ContainerInspectInfo,
  members: readonly Pick<Place, 'container'>[],
): Promise<string[]> {
  const isHolder = ({ Id, Names, Labels }: Docker.ContainerInfo): boolean =>
    !['guest', 'probe'].includes(Labels[labels.kind] ?? '') &&
    !members.some(
      ({ container }) => container && (Names.includes(`/${container}`) || Id.startsWith(container)),
    );
  const unheld = await Promise.all(
    Mounts.map(async ({ Type, Name = '' }) => {
      if (Type !== 'volume') return [];
      const { Options } = await engine.docker.getVolume(Name).inspect();
      if (!['tmpfs', 'ramfs'].includes(Options?.['type'] ?? '')) return [];
      const users = await engine.docker.listContainers({ filters: { volume: [Name] } });
      return users.some(isHolder) ? [] : [Name];
    }),
  );
  return unheld.flat();
}
