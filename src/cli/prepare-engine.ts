import { setTimeout as pause } from 'node:timers/promises';
import { withNetwork } from '../cluster/started/network.ts';
import type { Announce, Engine, EtcdImage } from '../docker/engine.ts';
import { ensureEngine } from '../docker/ensure-engine.ts';
import { ensureToolbox } from '../docker/images/ensure-toolbox.ts';
import { compileAhead } from '../docker/images/from-go.ts';
import { listRuns } from '../cluster/started/list-runs.ts';
import { warnings } from './screen.ts';
import { resolveEtcdImage } from '../docker/images/resolve-etcd-image.ts';
import type { DrillRun } from '../run/drill-run.ts';
import type { SettledCell } from '../run/settled-run.ts';

/**
 * The engine that `env` chooses, with the network flags, the toolbox image, and the images of each of `runs`. What is
 * missing is installed and built side by side. Images that cannot be had go to `onMissing`, or else are an error.
 */
export async function prepareEngine(
  env: NodeJS.ProcessEnv,
  network: Parameters<typeof withNetwork>[1] | undefined,
  announce: Announce,
  runs: readonly Versions[] = [],
  onMissing?: OnMissing,
): Promise<{ engine: Engine; toolbox: string; images: readonly Images[] }> {
  const ready = new AbortController();
  const whileInstalling = () => {
    const [first] = runs;
    // What fails here fails again, with its reason, when the image is built.
    if (first) compileAhead(first.etcd[0], announce, ready.signal).catch(() => undefined);
  };
  try {
    const found = await ensureEngine({ env, announce, whileInstalling });
    const engine = network ? withNetwork(found, network) : found;
    await mentionCrashed(engine);
    // The first failure ends the command, and with it what is still being built.
    const [toolbox, images] = await Promise.all([
      ensureToolbox({ engine, announce }),
      imagesOfAll(runs, (versions) => imagesFor(versions, engine, announce), onMissing),
    ]);
    return { engine, toolbox, images };
  } finally {
    ready.abort();
  }
}

/** Says which crashed runs still have containers, which use memory and ports. */
async function mentionCrashed(engine: Engine): Promise<void> {
  let crashed = await crashedRuns(engine);
  if (crashed.length === 0) return;
  await pause(1000); // a run that is removing its containers looks the same
  const still = new Set(await crashedRuns(engine));
  crashed = crashed.filter((run) => still.has(run));
  if (crashed.length === 0) return;
  warnings.write(
    `Crashed runs left containers: ${crashed.join(', ')}. Remove them with \`drill clean\`.\n`,
  );
}

const crashedRuns = async (engine: Engine): Promise<string[]> =>
  (await listRuns(engine)).filter(({ state }) => state === 'dead').map(({ run }) => run);

export type Images = Pick<DrillRun, 'images' | 'laterImages'>;
export type Versions = Pick<SettledCell, 'etcd' | 'later'>;

/** Gets every image before the first cluster starts. */
export async function imagesFor(
  { etcd: [first, ...others], later }: Versions,
  engine: Engine,
  announce: Announce,
): Promise<Images> {
  const images: [EtcdImage, ...EtcdImage[]] = [
    await resolveEtcdImage({ engine, announce, request: first }),
  ];
  for (const request of others) images.push(await resolveEtcdImage({ engine, announce, request }));
  const laterImages: EtcdImage[] = [];
  for (const request of later)
    laterImages.push(await resolveEtcdImage({ engine, announce, request }));
  return { images, laterImages };
}

/** Called with the position of a run whose images cannot be had. */
type OnMissing = (index: number, error: unknown) => void;

/** The images of all runs. Without `onMissing`, the first that cannot be had is an error. */
export async function imagesOfAll(
  runs: readonly Versions[],
  getImages: (versions: Versions) => Promise<Images>,
  onMissing?: OnMissing,
): Promise<Images[]> {
  const images: Images[] = [];
  for (const [index, versions] of runs.entries())
    try {
      images.push(await getImages(versions));
    } catch (error) {
      if (onMissing === undefined) throw error;
      onMissing(index, error);
    }
  return images;
}
