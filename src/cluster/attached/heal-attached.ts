import type { Engine } from '../../docker/engine.ts';
import { removeRun } from '../pods/remove-run.ts';
import { guestRuns } from './guest-runs.ts';
import { endHostLease } from './host-lease.ts';
import type { Place } from './identify-members.ts';
import { openHostShell } from './ssh.ts';

/**
 * Reverts every fault on the members of a cluster that drill did not start, whichever run injected them, and starts or
 * resumes members that are down. Returns what it did, a line each.
 */
export async function healAttached(
  places: readonly Place[],
  engine: () => Promise<Engine>,
): Promise<string[]> {
  const done = await Promise.all(
    places.map(async ({ host, container, target }) => {
      if (host !== undefined) {
        await using shell = await openHostShell(host);
        await endHostLease(shell);
        return `${host}: no fault of drill is left`;
      }
      if (container === undefined) return `${target.address}: only its client port is known`;
      const { docker } = await engine();
      const member = docker.getContainer(container);
      const { State } = await member.inspect();
      if (State.Paused) return member.unpause().then(() => `${container}: resumed`);
      if (State.Running) return `${container}: it runs`;
      await member.start();
      return `${container}: started`;
    }),
  );
  if (places.every(({ container }) => container === undefined)) return done;
  const connected = await engine();
  for (const run of await guestRuns(connected, places)) {
    await removeRun(connected, run); // reverts its faults first
    done.push(`${run}: its faults are reverted`);
  }
  return done;
}
