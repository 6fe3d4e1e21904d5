import { isGone } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import { messageOf } from '../../lib/errors.ts';
import { leaseAge, leaseTtlS } from '../leases/lease-holder.ts';
import { openSession } from '../session.ts';

/**
 * A run with containers, volumes or networks. `alive`: its lease is renewed, or it has just started; `kept`: its
 * cluster was kept (`--keep`); `silent`: its helper runs but does not respond, so it may be alive; `dead`: its
 * lease has expired.
 */
export interface RunOnEngine {
  readonly run: string;
  readonly state: 'alive' | 'kept' | 'silent' | 'dead';
}

/** A run younger than this may not have its lease yet. */
const graceMs = 30_000;

export async function listRuns(engine: Engine): Promise<RunOnEngine[]> {
  const filters = { label: [labels.run] };
  const [containers, { Volumes }, networks, nowMs] = await Promise.all([
    engine.docker.listContainers({ all: true, filters }),
    engine.docker.listVolumes({ filters }),
    engine.docker.listNetworks({ filters }),
    engineTime(engine),
  ]);
  const resources = [
    ...containers.map(({ Labels, Created }) => ({ labels: Labels, bornMs: Created * 1000 })),
    ...Volumes.map((volume) => ({ labels: volume.Labels, bornMs: born(volume) })),
    ...networks.map(({ Labels, Created }) => ({
      labels: Labels ?? {},
      bornMs: Date.parse(Created),
    })),
  ];
  const byRun = Map.groupBy(resources, (resource) => resource.labels[labels.run] ?? '');
  return Promise.all(
    [...byRun].map(async ([run, own]) => {
      const helper = containers.find(
        ({ Labels }) =>
          Labels[labels.run] === run && ['helper', 'guest'].includes(Labels[labels.kind] ?? ''),
      );
      const leased = helper?.State === 'running' ? await readLease(engine, helper.Id) : 'none';
      const young = nowMs - Math.max(...own.map(({ bornMs }) => bornMs)) < graceMs;
      if (leased === 'none') return { run, state: young ? 'alive' : 'dead' };
      return { run, state: leased === 'silent' && young ? 'alive' : leased };
    }),
  );
}

/** Docker may never close a shell whose container is removed while it starts. */
const opensWithinMs = 30_000;

async function readLease(engine: Engine, helper: string): Promise<RunOnEngine['state'] | 'none'> {
  try {
    const container = engine.docker.getContainer(helper);
    await using session = await openSession(container, 'the helper', undefined, opensWithinMs);
    const [age = '', kept] = (await session.must(leaseAge)).trim().split('\n');
    if (Number(age) < leaseTtlS) return 'alive';
    return kept === 'kept' ? 'kept' : 'dead';
  } catch (error) {
    // If Docker is only busy, the run may be alive.
    return isGone(error) || /is not running/.test(messageOf(error)) ? 'none' : 'silent';
  }
}

const born = (volume: object): number =>
  Date.parse((volume as { CreatedAt?: string }).CreatedAt ?? '');

/** The clock of the Docker host, which may be another machine. */
async function engineTime(engine: Engine): Promise<number> {
  const { SystemTime } = (await engine.docker.info()) as { SystemTime: string };
  return Date.parse(SystemTime);
}
