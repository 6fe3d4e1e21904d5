import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import { docker, isGone } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { revertFaults } from '../leases/revert-faults.ts';
import { detachDisks } from './detach-disks.ts';

/** What was removed, by name. */
export interface Removed {
  readonly containers: string[];
  readonly volumes: string[];
  readonly networks: string[];
  readonly loopDevices: string[];
}

/** On a busy host, Docker refuses for a while: a container is "in use" or its file system "busy". */
const removedWithinMs = 30_000;
const againAfterMs = 50;
/** A request from before the end of the run may still create something this much later. */
const lateMs = 300;

/**
 * Removes everything with the run's label. Looks again for a moment, because a request from before the end of the run
 * may still create something.
 */
export async function removeRun(engine: Engine, run: string): Promise<Removed> {
  const removed: Removed = { containers: [], volumes: [], networks: [], loopDevices: [] };
  const stuck = await revertLasting(engine, run);
  const startedMs = performance.now();
  let left: string[] = [];
  let refused: string | undefined;
  for (;;) {
    const lookedMs = performance.now();
    const found = await resourcesOf(engine, run);
    left = [
      ...found.containers.map((c) => c.name),
      ...found.volumes,
      ...found.networks.map((n) => n.name),
    ];
    if (left.length > 0 && lookedMs > startedMs + removedWithinMs) break;
    if (left.length > 0) {
      refused = await removeOnce(engine, run, found, removed).then(() => undefined, messageOf);
      await pause(againAfterMs);
    } else {
      const againMs = startedMs + lateMs - lookedMs;
      if (againMs <= 0) return removed;
      await pause(againMs);
    }
  }
  const reasons = [...(refused === undefined ? [] : [refused]), ...stuck];
  throw new DrillError(
    `Could not remove ${left.join(', ')} of run ${run}${reasons.map((why) => `; ${why}`).join('')}. ` +
      `Remove by hand: \`docker rm -fv $(docker ps -aq -f label=${labels.run}=${run})\`, then \`drill clean\`.`,
    exitCode.notRemoved,
  );
}

/**
 * Reverts faults of disks and of the host, because a frozen disk cannot be unmounted, and a process that waits for it
 * cannot be killed. All other faults end with their containers, except on members that drill did not start: there it
 * throws if a fault is left, because only the container that is about to be removed can revert it. Otherwise returns
 * what failed, which explains a failed removal.
 */
async function revertLasting(engine: Engine, run: string): Promise<string[]> {
  const { containers, volumes } = await resourcesOf(engine, run);
  const hasKind = (wanted: string): boolean => containers.some(({ kind }) => kind === wanted);
  if (!hasDisks(volumes) && !hasKind('tools') && !hasKind('guest')) return [];
  try {
    const { failed } = await revertFaults(engine, run);
    const stuck = failed.map(({ title, said }) => `could not revert "${title}" (${said})`);
    if (failed.length === 0 || !hasKind('guest')) return stuck;
    throw new DrillError(
      `Run ${run} ${stuck.join(', ')}. Its containers stay and try again every second. Run ${advice`clean ${run}`} later.`,
      exitCode.notRemoved,
    );
  } catch (error) {
    if (error instanceof DrillError && error.code === exitCode.notRemoved) throw error;
    const { containers: left } = await resourcesOf(engine, run);
    if (!left.some(({ kind, state }) => kind === 'guest' && state === 'running'))
      return [messageOf(error)];
    throw new DrillError(
      `Run ${run} may have faults left: ${messageOf(error)}. Its containers stay. Run ${advice`clean ${run}`} later.`,
      exitCode.notRemoved,
    );
  }
}

const hasDisks = (volumes: readonly string[]): boolean =>
  volumes.some((name) => name.endsWith('-disks'));

interface Found {
  containers: { id: string; name: string; state: string; kind: string | undefined }[];
  volumes: string[];
  /** With ids, because Docker can create two networks with the same name. */
  networks: { id: string; name: string }[];
}

async function resourcesOf(engine: Engine, run: string): Promise<Found> {
  const filters = { label: [`${labels.run}=${run}`] };
  const [containers, { Volumes }, networks] = await docker(engine, `find what ${run} made`, () =>
    Promise.all([
      engine.docker.listContainers({ all: true, filters }),
      engine.docker.listVolumes({ filters }),
      engine.docker.listNetworks({ filters }),
    ]),
  );
  return {
    containers: containers.map((container) => ({
      id: container.Id,
      name: container.Names[0]?.slice(1) ?? container.Id,
      state: container.State,
      kind: container.Labels[labels.kind],
    })),
    volumes: Volumes.map((volume) => volume.Name),
    networks: networks.map(({ Id, Name }) => ({ id: Id, name: Name })),
  };
}

async function removeOnce(engine: Engine, run: string, found: Found, removed: Removed) {
  const remove = async (container: Found['containers'][number]) => {
    const handle = engine.docker.getContainer(container.id);
    if (container.state === 'paused') await ignoreGone(handle.unpause());
    if (await ignoreGone(handle.remove({ force: true, v: true })))
      removed.containers.push(container.name);
  };
  await Promise.all(found.containers.filter(({ kind }) => kind !== 'helper').map(remove));
  const detach = async (): Promise<void> => {
    if (hasDisks(found.volumes)) removed.loopDevices.push(...(await detachDisks(engine, run)));
  };
  const helpers = found.containers.filter(({ kind }) => kind === 'helper');
  const isDetached = await detach().then(
    () => true,
    (error: unknown) => {
      if (helpers.length === 0) throw error;
      return false; // retried after the helper and its mounts are gone
    },
  );
  await Promise.all(helpers.map(remove));
  if (!isDetached) await detach();
  await Promise.all([
    ...found.volumes.map(async (name) => {
      if (await ignoreGone(engine.docker.getVolume(name).remove())) removed.volumes.push(name);
    }),
    ...found.networks.map(async ({ id, name }) => {
      if (await removeNetwork(engine.docker.getNetwork(id))) removed.networks.push(name);
    }),
  ]);
}

/** If drill runs in a container, that is part of the network too. */
async function removeNetwork(network: Docker.Network): Promise<boolean> {
  const remove = async (): Promise<void> => {
    const { Containers = {} } = await network.inspect();
    for (const Container of Object.keys(Containers))
      await network.disconnect({ Container, Force: true });
    await network.remove();
  };
  return ignoreGone(remove());
}

/** False if it was already gone, or is still in use; the next pass retries it. */
async function ignoreGone(removal: Promise<unknown>): Promise<boolean> {
  try {
    await removal;
    return true;
  } catch (error) {
    if (
      isGone(error) ||
      /in use|active endpoints|is not paused|dependent containers|is not connected|marked for removal/.test(
        messageOf(error),
      )
    )
      return false;
    throw error;
  }
}
