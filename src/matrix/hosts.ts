import { unlessAborted } from '../lib/wait.ts';
import { clustersOn } from '../run/clusters-on.ts';
import type { MatrixRequest } from './matrix-request.ts';
import type { PlannedRun } from './planned-runs.ts';

export interface Hosts {
  /** One for each cluster that may run at the same time, of all hosts in turn. */
  readonly places: readonly NodeJS.ProcessEnv[];
  /** Why runs cannot start: a host has no image for them. */
  readonly failures: ReadonlyMap<PlannedRun, unknown>;
}

/** Prepares the Docker hosts, and records a failure for each run that cannot start. */
export async function hostsFor(
  request: MatrixRequest,
  queue: readonly PlannedRun[],
  folder: string,
  interrupt: AbortSignal,
): Promise<Hosts> {
  const { compared, launcher } = request;
  const prepared = unlessAborted(prepareHosts(request, queue), interrupt);
  const { places, failures } = await prepared.catch(async (error: unknown) => {
    // A comparison may be resumed with fewer runs.
    for (const [index, run] of queue.slice(0, compared ? 1 : undefined).entries())
      await launcher.recordFailure(run, folder, error, index === 0);
    throw error;
  });
  for (const [run, error] of failures) {
    await launcher.recordFailure(run, folder, error);
    // There is nothing to compare with.
    if (compared) throw error;
  }
  return { places, failures };
}

/** Gets all images on every Docker host. */
async function prepareHosts(
  { options, launcher }: MatrixRequest,
  runs: readonly PlannedRun[],
): Promise<Hosts> {
  const failures = new Map<PlannedRun, unknown>();
  if (runs.length === 0) return { places: [], failures };
  const urls = options.engine.length === 0 ? [process.env['DOCKER_HOST']] : options.engine;
  const byVersions = Map.groupBy(runs, ({ settled: { etcd, later } }) => [etcd, later].join(';'));
  const groups = [...byVersions.values()];
  const versions = groups.flatMap(([first]) => first?.settled ?? []);
  const onMissing = (index: number, error: unknown): void => {
    for (const run of groups[index] ?? []) failures.set(run, error);
  };
  const places: { env: NodeJS.ProcessEnv; place: number }[] = [];
  for (const url of urls) {
    const env = envOf(url);
    const { engine } = await launcher.prepare(env, versions, onMissing);
    const workers =
      options.subnet === undefined ? (options.workers ?? clustersOn(engine, runs)) : 1;
    for (let place = 0; place < workers; place++) places.push({ env, place });
  }
  const inTurn = places.toSorted((one, other) => one.place - other.place).map(({ env }) => env);
  return { places: inTurn.slice(0, runs.length - failures.size), failures };
}

export const envOf = (url: string | undefined): NodeJS.ProcessEnv =>
  url === undefined ? process.env : { ...process.env, DOCKER_HOST: url };
