import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { daySchema } from '../../gameday/day.ts';
import { lookOfSaved } from '../../gameday/page.ts';
import { dayFile } from '../../gameday/write-report.ts';
import { explained, messageOf } from '../../lib/errors.ts';
import { readRun } from '../../record/journal/read.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { ListedRun } from '../../report/live/list-page.ts';
import { lookOf } from '../../report/matrix/matrix.ts';
import { findingOf, lookOfRun } from '../../report/matrix/run-status.ts';
import { matrixJson } from '../../report/matrix/matrix-json.ts';
import { readResult, silentMs } from '../../report/matrix/results.ts';
import { isStillRunning } from '../../run/still-running.ts';

/** A drill writes every second, except while it checks the history. */
const writesWithinMs = 3000;

/**
 * Whether a drill is recording this run, which has no end. One in a container or on another machine shows only in its
 * journal; for one that is silent, its process is looked up.
 */
export async function isRecording(folder: string, run?: RecordedRun): Promise<boolean> {
  if (existsSync(join(folder, 'run.json'))) return false;
  const silenceMs = Date.now() - statSync(join(folder, 'journal.jsonl')).mtimeMs;
  if (silenceMs < writesWithinMs) return true;
  return silenceMs < silentMs && isStillRunning(run ?? (await readRun(folder)), folder);
}

/** Every run, game day and merged result in the folder and its subfolders, newest first. A damaged one is marked. */
export async function listRuns(folder: string): Promise<ListedRun[]> {
  const kinds = [
    ['matrix.json', merged],
    [dayFile, gameDay],
    ['journal.jsonl', single],
    // CI may keep only the result of a run.
    ['run.json', withoutJournal],
  ] as const;
  const all: ListedRun[] = [];
  // One at a time, because a run without a result is read in full.
  for (const [file, read] of kinds)
    for (const path of globSync(`**/${file}`, { cwd: folder })) {
      await setImmediate(); // other pages are served meanwhile
      const name = dirname(path);
      const result = await read(join(folder, name)).catch((error: unknown) =>
        damaged(join(folder, path), error),
      );
      if (result) all.push({ name, href: `.${pathOf(join(folder, name))}`, ...result });
    }
  return all.toSorted((a, b) => b.startedAt.localeCompare(a.startedAt));
}

type Result = Omit<ListedRun, 'name' | 'href'>;

async function merged(place: string): Promise<Result> {
  const file = join(place, 'matrix.json');
  const saved = explained(
    () => matrixJson.parse(JSON.parse(readFileSync(file, 'utf8'))),
    (reason) => `Could not read ${basename(file)}: ${reason}`,
  );
  return { startedAt: writtenAt(file), look: lookOf(saved), finding: saved.headline };
}

async function gameDay(place: string): Promise<Result> {
  const day = explained(
    () => daySchema.parse(JSON.parse(readFileSync(join(place, dayFile), 'utf8'))),
    (reason) => `Could not read ${dayFile}: ${reason}`,
  );
  const { startedAt, state, reason = day.plan, stages } = day;
  if (state !== 'running') return { startedAt, look: lookOfSaved(day), finding: reason };
  const failed = stages.find((stage) => ['failed', 'cleanup-failed'].includes(stage.state));
  return {
    startedAt,
    look: lookOfSaved(failed ? { ...day, state: 'failed' } : day),
    finding: `${failed ? `${failed.title} failed` : day.plan}. The day is still running, or drill was killed`,
  };
}

async function withoutJournal(place: string): Promise<Result | undefined> {
  return existsSync(join(place, 'journal.jsonl')) ? undefined : await single(place);
}

async function single(place: string): Promise<Result | undefined> {
  const result = await readResult(place);
  if (result === undefined) return undefined;
  const { json } = result;
  const { startedAt } = json;
  if (json.outcome === 'died' && (await isRecording(place)))
    return {
      startedAt,
      look: { word: 'Running', mark: '▸', tone: 'open' },
      finding: json.summary,
    };
  return { startedAt, look: lookOfRun(json), finding: findingOf(result) };
}

const damaged = (file: string, error: unknown): Result => ({
  startedAt: writtenAt(file),
  look: { word: 'Damaged', mark: '!', tone: 'bad' },
  finding: messageOf(error),
});

const writtenAt = (file: string): string => statSync(file).mtime.toISOString();

/** Below the token, a page has the absolute path of its file, so links between stored reports work as they do on disk. */
export const pathOf = (folder: string): string =>
  resolve(folder, 'report.html').split('/').map(encodeURIComponent).join('/');
