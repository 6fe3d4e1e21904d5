import { isGone } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';

/** A probe takes seconds; an older one was left by a killed command. */
const longestProbeMs = 5 * 60_000;

/** Removes containers that killed commands have left, and returns their names. */
export async function removeProbes(engine: Engine): Promise<string[]> {
  const probes = await engine.docker.listContainers({
    all: true,
    filters: { label: [`${labels.kind}=probe`] },
  });
  const { SystemTime } = (await engine.docker.info()) as { SystemTime: string };
  const stale = probes.filter(
    ({ Created }) => Date.parse(SystemTime) - Created * 1000 > longestProbeMs,
  );
  await Promise.all(
    stale.map(async ({ Id }) => {
      try {
        await engine.docker.getContainer(Id).remove({ force: true, v: true });
      } catch (error) {
        if (!isGone(error)) throw error;
      }
    }),
  );
  return stale.map(({ Id, Names }) => Names[0]?.slice(1) ?? Id);
}
