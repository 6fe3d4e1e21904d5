import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isLoopback } from '../etcd/endpoint.ts';
import { messageOf } from '../lib/errors.ts';
import { checklist, type Day, daySchema } from './day.ts';
import { namesOfCluster } from './names-of-cluster.ts';
import { renderDay } from './page.ts';
import type { Plan } from './plan.ts';

export const dayFile = 'gameday.json';

/** Writes what has happened so far, which is all that is left if drill is killed. */
export function saveDay(day: Day, folder: string, nowMs: number, previous?: Day): void {
  write(folder, dayFile, `${JSON.stringify(day, null, 2)}\n`);
  write(folder, 'follow-ups.md', checklist(day));
  write(folder, 'report.html', renderDay(day, { nowMs, previous }));
}

/** A file is complete at every moment. */
function write(folder: string, name: string, text: string): void {
  const part = join(folder, `${name}.part`);
  writeFileSync(part, text);
  renameSync(part, join(folder, name));
}

/** Writes the report, which compares it with the last finished day of the same plan in `output`. Returns that day. */
export function writeReport(
  day: Day,
  folder: string,
  output: string,
  print: (line: string) => void,
): Day | undefined {
  const previous = savedDays(day, output, print).find(
    ({ startedAt, state }) =>
      startedAt < day.startedAt && state !== 'running' && state !== 'not-started',
  );
  saveDay(day, folder, day.endedMs ?? 0, previous);
  return previous;
}

type PlanOfDay = Pick<Day, 'plan' | 'cluster'>;

/** Identifies a plan in saved days. The file of its cluster comes first, then the endpoints. */
export function planOf(plan: Plan, output: string): PlanOfDay {
  const file = typeof plan.cluster === 'string' ? [relative(output, plan.cluster)] : [];
  return { plan: plan.name, cluster: [...file, ...namesOfCluster(plan)] };
}

/** The days of a plan in `output`, the newest first. Damaged files are reported and skipped. */
export function savedDays(
  { plan, cluster }: PlanOfDay,
  output: string,
  print: (line: string) => void,
): Day[] {
  const files = readdirSync(output)
    .filter((name) => name.startsWith('gameday-'))
    .map((name) => join(output, name, dayFile))
    .filter((file) => existsSync(file));
  const days = files.flatMap((file) => {
    try {
      return [daySchema.parse(JSON.parse(readFileSync(file, 'utf8')))];
    } catch (error) {
      const [reason] = messageOf(error).split('\n');
      print(`Skipped ${file}, which is damaged (${reason}). Remove it.`);
      return [];
    }
  });
  const isSameCluster = (day: Day): boolean => {
    const [file, ...endpoints] = day.cluster ?? [];
    if (file === undefined || file === cluster?.[0]) return true;
    // Tunnels and Docker give other clusters the same addresses, so these count only if the file may have been renamed.
    const isShared = (name: string) => !isLoopback(name) && cluster?.includes(name);
    return !existsSync(join(output, file)) && endpoints.some(isShared);
  };
  return days
    .filter((each) => each.plan === plan && isSameCluster(each))
    .toSorted((a, b) => (a.startedAt < b.startedAt ? 1 : -1));
}
