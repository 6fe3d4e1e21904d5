import type Docker from 'dockerode';
import type { Engine } from '../../docker/engine.ts';
import { ensureToolbox } from '../../docker/images/ensure-toolbox.ts';
import { runOnce } from '../../docker/run-once.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { confined } from '../pods/confined.ts';
import { removeRun } from '../pods/remove-run.ts';
import { guestRuns } from './guest-runs.ts';
import { endHostLease } from './host-lease.ts';
import type { Place } from './identify-members.ts';
import { borrowsNetwork, clearNetwork } from './kept-network.ts';
import { openHostShell } from './ssh.ts';

/**
 * Reverts every fault on the members of a cluster that drill did not start, whichever run injected them, and starts or
 * resumes members that are down. Returns what it did, a line each. Throws only after it has tried every member.
 */
export async function healAttached(
  places: readonly Place[],
  engine: () => Promise<Engine>,
): Promise<string[]> {
  const failed = new Set<Place>();
  const done = await Promise.all(
    places.map((place) =>
      healMember(place, engine).catch((error: unknown) => {
        failed.add(place);
        return `${place.host ?? place.container}: ${messageOf(error)}`;
      }),
    ),
  );
  const reached = places.filter((place) => !failed.has(place));
  if (reached.some(({ container }) => container !== undefined)) {
    const connected = await engine();
    for (const run of await guestRuns(connected, reached)) {
      await removeRun(connected, run); // reverts its faults first
      done.push(`${run}: its faults are reverted`);
    }
  }
  if (failed.size === 0) return done;
  throw new DrillError(['Faults may be left on some members.', ...done].join('\n'));
}

async function healMember(
  { host, container, target }: Place,
  engine: () => Promise<Engine>,
): Promise<string> {
  if (host !== undefined) {
    await using shell = await openHostShell(host);
    await endHostLease(shell);
    return `${host}: no fault of drill is left`;
  }
  if (container === undefined) return `${target.address}: only its client port is known`;
  const member = (await engine()).docker.getContainer(container);
  const info = await member.inspect();
  const done = await resume(member, container, info);
  const { State, HostConfig } = info;
  if (borrowsNetwork(info)) await clear(await engine(), `${HostConfig.NetworkMode}`);
  // A sidecar that was killed has left its faults. In the network of the host, they may be on other members.
  else if (State.Running && !State.Restarting && HostConfig.NetworkMode !== 'host')
    await clear(await engine(), `container:${info.Id}`);
  return done;
}

async function resume(
  member: Docker.Container,
  container: string,
  { State }: Docker.ContainerInspectInfo,
): Promise<string> {
  if (State.Paused) return member.unpause().then(() => `${container}: resumed`);
  if (State.Restarting)
    return `${container}: it keeps restarting. See \`docker logs ${container}\``;
  if (State.Running) return `${container}: it runs`;
  await member.start();
  return `${container}: started`;
}

async function clear(engine: Engine, NetworkMode: string): Promise<void> {
  const { status, output } = await runOnce(engine, {
    image: await ensureToolbox({ engine, announce: (_, task) => task() }),
    command: ['sh', '-c', clearNetwork],
    hostConfig: { ...confined, NetworkMode, CapAdd: ['NET_ADMIN'] },
  });
  if (status !== 0) throw new DrillError(`could not clear its network: ${output.trim()}`);
}
