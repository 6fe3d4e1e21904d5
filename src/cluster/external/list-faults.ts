import type { Engine } from '../../docker/engine.ts';
import { type RegisteredFault, faultsIn, registeredFaults } from '../leases/revert-faults.ts';
import { listUndos } from '../leases/undo-scripts.ts';
import { guestRuns } from './guest-runs.ts';
import { standbyUndo } from './host-lease.ts';
import type { MemberLocation } from './identify-members.ts';
import { faultsInPod } from './pods/heal-pod.ts';
import { openHostShell } from './ssh.ts';

/** The active faults on the members of a cluster that drill did not start, whichever run injected them. */
export async function faultsOnAttached(
  places: readonly MemberLocation[],
  engine: () => Promise<Engine>,
): Promise<RegisteredFault[]> {
  const hosts = [...new Set(places.flatMap(({ host }) => host ?? []))];
  const onHosts = await Promise.all(
    hosts.map(async (host) => {
      await using shell = await openHostShell(host);
      return faultsOnHost(await shell.must(listUndos));
    }),
  );
  const inPods = await Promise.all(places.flatMap(({ pod }) => (pod ? faultsInPod(pod) : [])));
  if (places.every(({ container }) => container === undefined))
    return [...onHosts, ...inPods].flat();
  const connected = await engine();
  const runs = await guestRuns(connected, places);
  const inContainers = await Promise.all(runs.map((run) => registeredFaults(connected, run)));
  return [...onHosts, ...inContainers].flat();
}

/** The faults among the undos that a host lists. */
export const faultsOnHost = (printed: string): RegisteredFault[] =>
  faultsIn(printed).filter(({ fault }) => fault !== standbyUndo);
