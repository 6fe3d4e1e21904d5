import { durationMs } from '../lib/duration.ts';
import type { Plan, Stage } from './plan.ts';
import { breaksSomething, resolveDrill, waitsOf } from './resolve-drill.ts';
import { isOwnDrill } from './try-strike.ts';

/** Estimates of everything besides waiting, in ms. */
const aroundMs = { drill: 20_000, fault: 10_000, backup: 10_000, rehearse: 60_000 };

/** More than a healthy cluster needs to recover between two faults of a drill. */
const betweenFaultsMs = 60_000;

/** The longest that a pause or an exercise lasts, or a fault is held. */
function heldMs({ fault, exercise, pause, for: length }: Stage): number | undefined {
  const usual = (pause && '10m') ?? (exercise && '30m') ?? (fault && '30s');
  return usual === undefined ? undefined : durationMs(length ?? usual);
}

/** About how long the day takes. */
export async function durationOf({ cluster, stages }: Plan): Promise<number> {
  const lengths = await Promise.all(
    stages.map(async (stage) => {
      const { drill, fault, backup } = stage;
      const forMs = heldMs(stage);
      if (forMs !== undefined) return forMs + (fault === undefined ? 0 : aroundMs.fault);
      if (drill === undefined) return backup === undefined ? aroundMs.rehearse : aroundMs.backup;
      return aroundMs.drill + waitsOf(await resolveDrill(stage), cluster);
    }),
  );
  const settling = stages.map(({ settle = 0 }) => durationMs(settle));
  return [...lengths, ...settling].reduce((sum, each) => sum + each, 0);
}

/** About how long something can be wrong in a stage; undefined if only its run tells. */
export async function faultyMs(stage: Stage | undefined): Promise<number | undefined> {
  if (stage?.drill === undefined || isOwnDrill(stage)) return stage && heldMs(stage);
  const drill = await resolveDrill(stage);
  const { hold, times, rounds, cycles, mode } = drill.values ?? {};
  if (!hold || mode === 'rolling') return undefined;
  const repeats = Number(times ?? rounds ?? cycles ?? 1) - 1;
  return waitsOf(drill, { members: 9 }) + repeats * betweenFaultsMs;
}

/** About when the last stage begins that breaks something before the day takes a backup itself; undefined if none does. */
export async function backupNeededAtMs(plan: Plan): Promise<number | undefined> {
  const { backup, stages } = plan;
  let last: number | undefined;
  for (const [index, stage] of stages.entries()) {
    if (stage.backup === backup) break;
    if (await breaksSomething(stage)) last = index;
  }
  return last === undefined ? undefined : durationOf({ ...plan, stages: stages.slice(0, last) });
}
