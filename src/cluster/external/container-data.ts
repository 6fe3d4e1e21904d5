import type Docker from 'dockerode';
import { docker } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import type { Machine } from '../../diagnosis/machine.ts';
import { dataFolderOf, type EtcdInvocation, logFolderOf } from '../../etcd/settings.ts';
import type { MemberLocation } from './identify-members.ts';
import { deletedFiles, whyEmptied } from './limits.ts';
import { type Remarks, remarksOn, whyCannotStart } from './data-files.ts';
import { whyElsewhere, whyMissing } from './missing-files.ts';
import { readRealPaths } from './read-process.ts';

/** Whether the data of the member in a container survives a restart, and a new container. */
export async function findData(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
  invocation: EtcdInvocation,
  members: readonly Pick<MemberLocation, 'container'>[],
  target: EtcdTarget,
): Promise<Pick<Machine, 'lost' | 'hasNoVolume'> & Remarks> {
  const what = `inspect the volumes of ${info.Name.slice(1)}`;
  const mounts = [
    ...Object.keys(info.HostConfig.Tmpfs ?? {}),
    ...info.Mounts.map(({ Destination }) => Destination),
  ];
  // Without a shell, only the flags tell where the data is.
  const real = await readRealPaths(engine.docker.getContainer(info.Id), invocation, mounts).catch(
    () => undefined,
  );
  const unheld = await docker(engine, what, () => unheldVolumes(engine, info, members));
  const lost = real
    ? whyOpenFilesGo(info, invocation, real, unheld)
    : (whyEmptied(info, foldersOf(invocation), unheld) ??
      (await whyMissing(engine, info, invocation)));
  if (lost !== undefined) return { lost };
  const removed = 'in no named volume, so `docker run --rm` deletes it when the container stops';
  const volumes = await docker(engine, what, () => anonymousVolumes(engine, info));
  const own = { lost: removed, volumes };
  const outside = whyEmptied(info, real?.folders ?? foldersOf(invocation), [], real?.links, own);
  const why = real && (await whyCannotStart(real.files, target));
  const files = { ...remarksOn(real?.files), ...(why && { lost: why }) };
  if (outside === undefined) return files;
  const isKnown = real !== undefined || !invocation.isGuess;
  return info.HostConfig.AutoRemove && isKnown
    ? { lost: outside }
    : { ...files, hasNoVolume: true };
}

/** The part of `findData` that holds whether or not etcd runs, and whatever has happened to its files. */
export async function whyStopEmpties(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
  invocation: EtcdInvocation,
): Promise<string | undefined> {
  const unheld = await docker(engine, `inspect the volumes of ${info.Name.slice(1)}`, () =>
    unheldVolumes(engine, info, [{ container: info.Id }]),
  );
  return whyEmptied(info, foldersOf(invocation), unheld);
}

function whyOpenFilesGo(
  info: Docker.ContainerInspectInfo,
  invocation: EtcdInvocation,
  { files, folders, links }: NonNullable<Awaited<ReturnType<typeof readRealPaths>>>,
  unheld: readonly string[],
): string | undefined {
  if (files.deleted.length > 0) return deletedFiles;
  if (files.place === 'other' && !invocation.isGuess) return whyElsewhere(info, invocation);
  return (
    whyEmptied(info, foldersOf(invocation), unheld) ?? whyEmptied(info, folders, unheld, links)
  );
}

/** `wal` and `snap` can be mounted separately. */
function foldersOf(invocation: EtcdInvocation): string[] {
  const folder = dataFolderOf(invocation);
  return [folder, logFolderOf(invocation), `${folder}/member/snap`];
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
  members: readonly Pick<MemberLocation, 'container'>[],
): Promise<string[]> {
  const isHolder = ({ Id, Names, Labels }: Docker.ContainerInfo): boolean =>
    !['guest', 'probe', 'repair'].includes(Labels[labels.kind] ?? '') &&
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
