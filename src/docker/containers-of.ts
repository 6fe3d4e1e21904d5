import type Docker from 'dockerode';
import { docker } from './docker-errors.ts';
import { type Engine, labels } from './engine.ts';

/** A container of a run, with what its labels say. */
export interface RunContainer {
  readonly container: Docker.Container;
  readonly name: string;
  readonly image: string;
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  readonly kind: string;
  /** Empty if it belongs to no member. */
  readonly member: string;
  readonly drill: string;
}

/** The containers of a run, running or not. */
export async function containersOf(engine: Engine, run: string): Promise<RunContainer[]> {
  const filters = { label: [`${labels.run}=${run}`] };
  const listed = await docker(engine, `find the containers of ${run}`, () =>
    engine.docker.listContainers({ all: true, filters }),
  );
  return listed.map(({ Id, Names, Labels, ImageID, State }) => ({
    container: engine.docker.getContainer(Id),
    name: Names[0]?.slice(1) ?? Id,
    image: ImageID,
    isRunning: State === 'running',
    isPaused: State === 'paused',
    kind: Labels[labels.kind] ?? '',
    member: Labels[labels.member] ?? '',
    drill: Labels[labels.drill] ?? '',
  }));
}
