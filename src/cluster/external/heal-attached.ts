import { unlessDone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { runOnce } from '../../docker/run-once.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { confined } from '../started/confined.ts';
import { removeRun } from '../started/remove-run.ts';
import { guestRuns } from './guest-runs.ts';
import { endHostLease } from './host-lease.ts';
import { machineName, type MemberLocation } from './identify-members.ts';
import { borrowsNetwork, clearNetwork } from './kept-network.ts';
import { healPod } from './pods/heal-pod.ts';
import { sidecarImage } from './sidecar-engine.ts';
import { openHostShell } from './ssh.ts';
import { removeMarks, wasStoppedByDrill } from './stop-marks.ts';

/**
 * Reverts every fault on the members of a cluster that drill did not start, whichever run injected them, and starts or
 * resumes the members that drill stopped. Returns what it did, a line each. Throws only after it has tried every member.
 */
export async function healAttached(
  places: readonly MemberLocation[],
  engine: () => Promise<Engine>,
): Promise<string[]> {
  const failed = new Set<MemberLocation>();
  const noteFailure = (place: MemberLocation) => (error: unknown) => {
    failed.add(place);
    return `${machineName(place)}: ${messageOf(error)}`;
  };
  const done = await Promise.all(
    places.map((place) => healMember(place, engine).catch(noteFailure(place))),
  );
  const reached = places.filter((place) => !failed.has(place));
  if (reached.some(({ container }) => container !== undefined)) {
    const connected = await engine();
    try {
      for (const run of await guestRuns(connected, reached)) {
        await removeRun(connected, run); // reverts its faults first
        done.push(`${run}: its faults are reverted`);
      }
    } finally {
      const left = reached.map((place) =>
        clearLeftovers(connected, place).catch(noteFailure(place)),
      );
      done.push(...(await Promise.all(left)).filter((line) => line !== undefined));
    }
  }
  if (failed.size === 0) return done;
  throw new DrillError(['Faults may be left on some members.', ...done].join('\n'));
}

async function healMember(
  { host, container, pod, target }: MemberLocation,
  engine: () => Promise<Engine>,
): Promise<string> {
  if (pod !== undefined) return healPod(pod);
  if (host !== undefined) {
    await using shell = await openHostShell(host);
    await endHostLease(shell);
    return `${host}: no fault of drill is left`;
  }
  if (container === undefined) return `${target.address}: only its client port is known`;
  return resume(await engine(), container);
}

async function resume(engine: Engine, name: string): Promise<string> {
  const container = engine.docker.getContainer(name);
  const info = await container.inspect();
  const { Running, Paused, Restarting } = info.State;
  if (Restarting) return `${name}: it keeps restarting. See \`docker logs ${name}\``;
  if (Running && !Paused) return `${name}: it runs`;
  const [state, verb, done] = Paused
    ? (['paused', 'unpause', 'resumed'] as const)
    : (['stopped', 'start', 'started'] as const);
  if (!(await wasStoppedByDrill(engine, info)))
    return `${name}: ${state}, but not by drill. If it should run: \`docker ${verb} ${name}\``;
  await unlessDone(container[verb]());
  await removeMarks(engine, info.Id);
  return `${name}: ${done}`;
}

/** Reverts what a killed sidecar left behind. Skips namespaces of the host, which may hold faults of other clusters. */
async function clearLeftovers(
  engine: Engine,
  { host, container }: MemberLocation,
): Promise<undefined> {
  if (host !== undefined || container === undefined) return;
  const info = await engine.docker.getContainer(container).inspect();
  const { State, HostConfig } = info;
  const own = State.Running && !State.Restarting ? `container:${info.Id}` : undefined;
  const network = borrowsNetwork(info)
    ? HostConfig.NetworkMode
    : HostConfig.NetworkMode !== 'host' && own;
  const processes = HostConfig.PidMode !== 'host' && own;
  if (!network && !processes) return;
  const script = [network && clearNetwork, processes && 'pkill -CONT -x etcd || [ $? -eq 1 ]'];
  const { status, output } = await runOnce(engine, {
    image: await sidecarImage(engine, (_, task) => task()),
    command: ['sh', '-c', script.filter(Boolean).join('\n')],
    hostConfig: {
      ...confined,
      NetworkMode: network || 'none',
      ...(processes && { PidMode: processes }),
      CapAdd: ['NET_ADMIN', 'KILL'],
    },
  });
  if (status !== 0) throw new DrillError(`could not look for leftovers: ${output.trim()}`);
}
