import { withProbes } from '../application/application.ts';
import { apiServerProbe, runningParts } from '../application/control-plane.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { allSettled } from '../lib/all-settled.ts';
import { messageOf } from '../lib/errors.ts';
import type { Cell } from './cells.ts';
import type { Recorder } from './recorder.ts';

/** A drill on an external cluster, with a probe for each API server of Kubernetes on the hosts of its members. */
export async function withApiServers(
  cell: Cell,
  members: readonly SurveyedMember[],
): Promise<{ readonly cell: Cell; readonly notices: readonly string[] }> {
  const found = await allSettled(
    members.map(async ({ name, host, lacks }) =>
      host === undefined || lacks.access ? undefined : apiServerProbe({ name, host }),
    ),
  );
  const probes = found.filter((each) => typeof each === 'object');
  const application = withProbes(cell.application, probes);
  return {
    cell: { ...cell, isExternal: true, ...(application && { application }) },
    notices: found.filter((each) => typeof each === 'string'),
  };
}

/** Notes the parts of the control plane on these hosts. The returned function records those that have ended since. */
export async function watchControlPlane(
  hosts: readonly string[],
  { nowMs, write }: Recorder,
): Promise<() => Promise<unknown>> {
  const before = await allSettled(hosts.map(runningParts));
  const compare = async (host: string, index: number): Promise<void> => {
    try {
      const now = await runningParts(host);
      for (const [part, pids] of before[index] ?? [])
        if (now.get(part) !== pids)
          write({ type: 'observation', t: nowMs(), name: 'part-restarted', data: { part, host } });
    } catch (error) {
      const message = `It is unknown whether the control plane on ${host} restarted: ${messageOf(error)}`;
      write({ type: 'warning', t: nowMs(), message });
    }
  };
  return () => Promise.all(hosts.map(compare));
}
