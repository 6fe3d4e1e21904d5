import { docker, isGone } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import { inspectMember } from './find-containers.ts';
import type { MemberLocation } from './identify-members.ts';

/** Runs that have joined the containers of these members. The engine may run other clusters, too. */
export async function guestRuns(
  engine: Engine,
  places: readonly MemberLocation[],
): Promise<string[]> {
  const members = await Promise.all(
    places.flatMap(({ container }) => container ?? []).map((name) => inspectMember(engine, name)),
  );
  const sidecars = await docker(engine, 'find the sidecars of drill', () =>
    engine.docker.listContainers({ all: true, filters: { label: [`${labels.kind}=guest`] } }),
  );
  const runs = await Promise.all(
    sidecars.map(async ({ Id, Labels }) => {
      const joined = await joinedBy(engine, Id);
      return members.some((member) => joined.includes(member.Id)) ? (Labels[labels.run] ?? []) : [];
    }),
  );
  return [...new Set(runs.flat())];
}

/** Ids of the containers whose network or volumes a sidecar shares; none if it has just ended. */
async function joinedBy(engine: Engine, sidecar: string): Promise<string[]> {
  try {
    const { NetworkMode = '', VolumesFrom } = (await engine.docker.getContainer(sidecar).inspect())
      .HostConfig;
    return [NetworkMode.replace('container:', ''), ...((VolumesFrom as string[] | null) ?? [])];
  } catch (error) {
    if (isGone(error)) return [];
    throw error;
  }
}
