import type { Fault } from '../cluster/fault.ts';
import type { Duration } from '../lib/duration.ts';
import type { Stage } from '../run/stage.ts';
import { withRole } from '../run/step.ts';
import { injectAll } from './inject-all.ts';

export interface Hold {
  /** How long the faults stay active. */
  readonly hold: Duration;
  /** Title of the step; the title of the first fault by default. */
  readonly title?: string;
  /** `false` leaves the faults active until the run ends. */
  readonly revert?: boolean;
  /** Runs once the faults are active, before `hold` begins. */
  readonly first?: () => Promise<unknown>;
  /** How long the cluster may take to converge afterwards. */
  readonly recoverWithin?: Duration;
}

type HoldStage = Pick<Stage, 'cluster' | 'load' | 'step'>;

/** Injects faults, holds them under load, reverts them, and waits until the cluster has recovered. */
export async function holdFaults(
  stage: HoldStage,
  faults: readonly Fault[],
  { hold, title, revert = true, first, recoverWithin }: Hold,
): Promise<void> {
  const { cluster, load, step } = stage;
  await step(title ?? faults[0]?.title ?? 'Inject nothing', async () => {
    const active = await injectAll(cluster, faults, { untilEnd: !revert });
    await using _ = revert ? active : undefined;
    await first?.();
    await load.run(hold);
  });
  await recover(stage, recoverWithin);
}

/** Waits until all members have caught up under one leader, then keeps the load running for 2 s. */
export async function recover(
  { cluster, load, step }: HoldStage,
  within: Duration = '15s',
): Promise<void> {
  await step(withRole('wait', 'Recover'), async () => {
    await cluster.converges({ within });
    await load.run('2s');
  });
}
