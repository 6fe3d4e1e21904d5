import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cron } from 'croner';
import { DrillError, messageOf } from '../lib/errors.ts';
import { readText } from '../lib/read-text.ts';
import { sleep } from '../lib/wait.ts';
import { zoneProblem } from './find-mistakes.ts';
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
 * takes effect at its next time. `run` runs one.
 */
export async function servePlans(
  folder: string,
  {
    run,
    signal,
    print,
    clock = { nowMs: Date.now, sleep },
  }: {
    readonly run: (plan: Plan, file: PlanFile) => Promise<unknown>;
    readonly signal: AbortSignal;
    readonly print: (line: string) => void;
    readonly clock?: { readonly nowMs: () => number; readonly sleep: typeof sleep };
  },
): Promise<void> {
  let planned = new Map<string, Planned>();
  const said = new Map<string, string>();
  const busy = new Set<string>();
  const running = new Set<Promise<unknown>>();
  const say = (path: string, line: string): void => {
    if (said.get(path) !== line) print(line);
    said.set(path, line);
  };
  while (!signal.aborted) {
    const t = clock.nowMs();
    for (const [path, file] of planned) {
      const { plan, nextMs } = file;
      if (nextMs > t) continue;
      const reason =
        t - nextMs > lateMs
          ? 'this machine was asleep or busy'
          : busy.has(clusterOf(plan))
            ? whyBusy(plan)
            : undefined;
      if (reason !== undefined) {
        print(`Skipped ${plan.name} (${path}): ${reason}.`);
        continue;
      }
      busy.add(clusterOf(plan));
      print(`${plan.name} begins.`);
      const day = run(plan, file)
        .catch((error: unknown) => print(`${plan.name} ended with an error: ${messageOf(error)}`))
        .finally(() => {
          busy.delete(clusterOf(plan));
          running.delete(day);
        });
      running.add(day);
    }
    planned = plansIn(folder, planned, t, say);
    await clock.sleep(lookEveryMs, signal);
  }
  await Promise.all(running);
}

/** Plans that start a cluster disturb nobody but each other. */
const clusterOf = ({ cluster }: Plan): string => (typeof cluster === 'string' ? cluster : '');

const whyBusy = ({ cluster }: Plan): string =>
  typeof cluster === 'string'
    ? 'another game day uses its cluster'
    : 'only one game day at a time starts a cluster on this machine. Give it another time';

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
      if (!/^[^#\n]*\bstages["']? *:/m.test(readText(path))) continue;
      const file = readPlan(path);
      const { plan, placeOf } = file;
      if (plan.schedule === undefined) continue;
      const { cron, timeZone: timezone } = plan.schedule;
      const problem = zoneProblem(timezone);
      if (problem !== undefined)
        throw new DrillError(`${placeOf(['schedule', 'timeZone'])}: ${problem}`);
      const next = new Cron(cron, { timezone, paused: true }).nextRun(new Date(nowMs));
      if (next === null) continue;
      const known = before.get(path);
      const isSame = JSON.stringify(known?.plan.schedule) === JSON.stringify(plan.schedule);
      // What is due is still to be run, unless the schedule has changed.
      const nextMs = isSame && known && known.nextMs > nowMs ? known.nextMs : next.getTime();
      found.set(path, { ...file, nextMs });
      say(path, `${plan.name}: next on ${new Date(nextMs).toISOString()}`);
    } catch (error) {
      say(path, messageOf(error));
    }
  }
  return found;
}
