import { startPowerCuts } from '../run/power-cuts.ts';
import type { Stage } from '../run/stage.ts';

/**
 * Cuts the power of all members `times` times while they work, starts a cluster from each cut, and records how its data
 * differs (`survivesPowerCuts`). Cuts at least as long as `meanwhile` runs, and checks a random choice.
 */
export async function cutPower(
  stage: Stage,
  times: number,
  meanwhile: () => Promise<unknown> = () => Promise.resolve(),
): Promise<void> {
  const { load, step } = stage;
  if (times === 0) return void (await meanwhile());
  const cuts = await startPowerCuts(stage, times);
  await step(`Cut the power ${times} times`, async () => {
    await meanwhile();
    await cuts.enough;
    await cuts.stop();
  });
  await load.whileIdle(() => cuts.check());
  await step('Write again', () => load.run('1s'));
}
