import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cron } from 'croner';
import { DrillError, messageOf } from '../lib/errors.ts';
import { readText } from '../lib/read-text.ts';
import { sleep } from '../lib/wait.ts';
import { zoneProblem } from './find-mistakes.ts';
import { namesOfCluster } from './names-of-cluster.ts';
import type { Plan } from './plan.ts';
import { type PlanFile, readPlan } from './read-plan.ts';

/** A run that could not begin by then is skipped: nobody expects it any more. */
const lateMs = 60_000;
const lookEveryMs = 1000;

interface Planned extends PlanFile {
  readonly nextMs: number;
}

/**
 * Runs the plans of a folder when they are due, one at a time per cluster, until `signal` aborts. A plan that is saved
 * takes effect at its next time. `run` runs one, and `lastStartMs` tells when it last ran, if ever.
 */
export async function servePlans(
  folder: string,
  {
    run,
    lastStartMs,
    signal,
    print,
    clock = { nowMs: Date.now, sleep },
  }: {
    readonly run: (plan: Plan, file: PlanFile) => Promise<unknown>;
    readonly lastStartMs: (plan: Plan) => number | undefined;
    readonly signal: AbortSignal;
    readonly print: (line: string) => void;
    readonly clock?: { readonly nowMs: () => number; readonly sleep: typeof sleep };
  },
): Promise<void> {
  const said = new Map<string, string>();
  const busy = new Set<string>();
  const running = new Set<Promise<unknown>>();
  const say = (path: string, line: string): void => {
    if (said.get(path) !== line) print(line);
    said.set(path, line);
  };
  let planned = plansIn(folder, new Map(), clock.nowMs(), say);
  for (const [path, { plan }] of planned) {
    const lastMs = lastStartMs(plan);
    const dueMs = lastMs === undefined ? undefined : nextTimeMs(plan, lastMs);
    if (dueMs !== undefined && dueMs <= clock.nowMs())
      print(
        `Skipped ${plan.name} (${path}): by its schedule it was due on ${new Date(dueMs).toISOString()}, and has not run since.`,
      );
  }
  while (!signal.aborted) {
    const t = clock.nowMs();
    for (const [path, file] of planned) {
      const { plan, nextMs } = file;
      if (nextMs > t) continue;
      const names = namesOfCluster(plan);
      const isBusy = names.some((name) => busy.has(name));
      const reason = whySkipped(plan, t - nextMs, isBusy);
      if (reason !== undefined) {
        print(`Skipped ${plan.name} (${path}): ${reason}.`);
        continue;
      }
      for (const name of names) busy.add(name);
      print(`${plan.name} begins.`);
      const day = run(plan, file)
        .catch((error: unknown) => print(`${plan.name} ended with an error: ${messageOf(error)}`))
        .finally(() => {
          for (const name of names) busy.delete(name);
          running.delete(day);
        });
      running.add(day);
    }
    try {
      planned = plansIn(folder, planned, t, say);
      said.delete(folder);
    } catch (error) {
      // A deployment may replace the folder. Its plans are announced again when it is back.
      if (!said.has(folder)) said.clear();
      say(folder, `Cannot read ${folder}, so no plan runs until it is back: ${messageOf(error)}`);
      planned = new Map();
    }
    await clock.sleep(lookEveryMs, signal);
  }
  await Promise.all(running);
}

const nextTimeMs = ({ schedule }: Plan, afterMs: number): number | undefined =>
  schedule &&
  new Cron(schedule.cron, { timezone: schedule.timeZone, paused: true })
    .nextRun(new Date(afterMs))
    ?.getTime();

function whySkipped({ cluster }: Plan, overdueMs: number, isBusy: boolean): string | undefined {
  if (overdueMs > lateMs) return 'this machine was asleep or busy';
  if (!isBusy) return undefined;
  return typeof cluster === 'string'
    ? 'another game day uses its cluster'
    : 'only one game day at a time starts a cluster on this machine. Give it another time';
}

/** The plans with a schedule, and when each is due next. */
function plansIn(
  folder: string,
  before: ReadonlyMap<string, Planned>,
  nowMs: number,
  say: (path: string, line: string) => void,
): Map<string, Planned> {
  const found = new Map<string, Planned>();
  for (const name of readdirSync(folder).filter((each) => /\.ya?ml$/i.test(each))) {
    const path = join(folder, name);
    try {
      // Cluster files may be beside the plans.
      if (!/^[^#\n]*\b(?:stages|hypothesis)["']? *:/m.test(readText(path))) continue;
      const file = readPlan(path);
      const { plan, placeOf } = file;
      if (plan.schedule === undefined) continue;
      const problem = zoneProblem(plan.schedule.timeZone);
      if (problem !== undefined)
        throw new DrillError(`${placeOf(['schedule', 'timeZone'])}: ${problem}`);
      const next = nextTimeMs(plan, nowMs);
      if (next === undefined)
        throw new DrillError(
          `${placeOf(['schedule', 'cron'])}: No future date matches \`${plan.schedule.cron}\`, so the plan will not run.`,
        );
      const known = before.get(path);
      const isSame = JSON.stringify(known?.plan.schedule) === JSON.stringify(plan.schedule);
      // What is due is still to be run, unless the schedule has changed.
      const nextMs = isSame && known && known.nextMs > nowMs ? known.nextMs : next;
      found.set(path, { ...file, nextMs });
      say(path, `${plan.name}: next on ${new Date(nextMs).toISOString()}`);
    } catch (error) {
      say(path, messageOf(error));
    }
  }
  return found;
}
