import type Docker from 'dockerode';
import type { Engine } from '../../docker/engine.ts';
import { containersOf } from '../../docker/containers-of.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { docker, isGone } from '../../docker/docker-errors.ts';
import { advice } from '../../lib/advice.ts';

/** Suffix of a container's name while its replacement is created. */
const replaced = '-replaced';

/**
 * Replaces a container by one with the same name. Removes the old one last, so that `finishReplacements` can
 * recover it if drill dies.
 */
export async function replaceContainer<T>(
  engine: Engine,
  container: Docker.Container,
  create: () => Promise<T>,
): Promise<T> {
  const { Id, Name } = await docker(engine, 'inspect the old container', () => container.inspect());
  const name = Name.slice(1);
  const old = engine.docker.getContainer(Id); // by id, because its name changes
  const rename = (next: string): Promise<unknown> =>
    docker(engine, `rename ${name}`, () => old.rename({ name: next }));
  await rename(`${name}${replaced}`);
  let made: T;
  try {
    made = await create();
  } catch (error) {
    await rename(name);
    throw error;
  }
  await docker(engine, `remove the old container of ${name}`, () => old.remove({ force: true }));
  return made;
}

/** Finishes replacements that a killed drill has left, or reverts them if there is no new container yet. */
export async function finishReplacements(engine: Engine, run: string): Promise<void> {
  const etcds = (await containersOf(engine, run)).filter(({ kind }) => kind === 'etcd');
  for (const { name, container } of etcds) {
    if (!name.endsWith(replaced)) continue;
    const own = name.slice(0, -replaced.length);
    const isMade = etcds.some((other) => other.name === own);
    await docker(engine, `finish the replacement of ${own}`, () =>
      isMade ? removeOnce(container) : container.rename({ name: own }),
    );
  }
}

/** Throws if a member has no etcd container: drill was killed while it added or removed the member. */
export async function requireEtcdContainers(engine: Engine, run: string): Promise<void> {
  const found = await containersOf(engine, run);
  const bare = found.find(
    ({ kind, member }) =>
      kind === 'sidecar' &&
      !found.some((other) => other.kind === 'etcd' && other.member === member),
  );
  if (!bare) return;
  throw new DrillError(
    `${bare.member} of ${run} has no etcd container and cannot be repaired; everything else was healed. ` +
      `Remove the run with ${advice`clean ${run}`}.`,
    exitCode.notRemoved,
  );
}

/** The run may remove it at the same time. */
async function removeOnce(container: Docker.Container): Promise<void> {
  await container.remove({ force: true }).catch((error: unknown) => {
    if (!isGone(error)) throw error;
  });
}
