import type Docker from 'dockerode';
import { docker, isGone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { labelsFor, nameOf, type RunIdentity } from '../started/naming.ts';

const containerLabel = 'io.etcd-drill.stopped';
/** Once the container has started again, a mark says nothing about it. */
const startLabel = 'io.etcd-drill.started-at';

/**
 * Records that drill is about to stop or pause a container that it did not start. The mark is an empty volume, because
 * every machine that reaches the engine can see that, and it is removed with the run.
 */
export async function markStopped(
  engine: Engine,
  identity: RunIdentity,
  container: Docker.Container,
): Promise<void> {
  await docker(engine, 'record that drill stops a member', async () => {
    const { Id, State } = await container.inspect();
    await engine.docker.createVolume({
      Name: nameOf(identity, `stopped-${Id.slice(0, 12)}-${Date.parse(State.StartedAt)}`),
      Labels: {
        ...labelsFor(identity, 'mark'),
        [containerLabel]: Id,
        [startLabel]: State.StartedAt,
      },
    });
  });
}

/** Whether drill has stopped or paused this container since it last started. */
export async function wasStoppedByDrill(
  engine: Engine,
  { Id, State }: Docker.ContainerInspectInfo,
): Promise<boolean> {
  return (await marksOf(engine, Id)).some(({ Labels }) => Labels[startLabel] === State.StartedAt);
}

/** Removes the marks of a container that runs again, whose run may have died. */
export async function removeMarks(engine: Engine, id: string): Promise<void> {
  for (const { Name } of await marksOf(engine, id))
    await engine.docker
      .getVolume(Name)
      .remove()
      .catch((error: unknown) => {
        if (!isGone(error)) throw error;
      });
}

async function marksOf(engine: Engine, id: string): Promise<Docker.VolumeInspectInfo[]> {
  const filters = { label: [`${containerLabel}=${id}`] };
  return (await engine.docker.listVolumes({ filters })).Volumes;
}
