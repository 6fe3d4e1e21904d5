import { accessSync, constants } from 'node:fs';
import { join, relative } from 'node:path';
import { onlyOwnKeys } from '../rehearse/only-own-keys.ts';
import { identifyMembers } from '../cluster/external/identify-members.ts';
import { readHealth } from '../cluster/health.ts';
import { openClient } from '../etcd/client.ts';
import { requireSameMembers } from '../etcd/same-members.ts';
import { type Fault, faultsOf } from '../facts/faults.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { duration } from '../lib/format.ts';
import { retryWithin } from '../lib/wait.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { emptyHistory } from '../record/journal/read.ts';
import { recordedRun } from '../record/journal/recorded-run.ts';
import type { RunJson } from '../report/formats/run-json.ts';
import { readResult } from '../report/matrix/results.ts';
import { type CellEnd, runCell } from '../run/run-cell.ts';
import { timesOf } from './disturbances.ts';
import { recoversWithinMs, type StageEnd, stageState } from './judge-stage.ts';
import { current, type Venue } from './place.ts';
import { type Stage, startsCluster } from './plan.ts';
import { problemWith } from './resolve-drill.ts';
import { wordsOf } from './stage-words.ts';

/** Runs a stage in a process of its own. Its exit code, its events and its `run.json` say how it ended. */
export async function performStage(
  stage: Stage,
  atStart: Venue,
  stop: AbortSignal,
): Promise<StageEnd> {
  const place = (stage.fault ?? stage.rehearse) === undefined ? atStart : await current(atStart);
  let words: string[];
  try {
    words = await wordsOf(stage, place);
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return { state: stageState(error.code, stop.aborted), result: error.message };
  }
  /** The time of the day for each time of the run. */
  const dayMs = new Map<number, number>();
  const events: JournalEvent[] = [];
  // This machine may be a host of the external cluster.
  const isBeside = !place.isOwn && startsCluster(stage);
  const env = isBeside ? { ...process.env, DRILL_NO_SETUP: '1' } : process.env;
  const end = await runCell(words, env, stop, (event, agoMs) => {
    if (!dayMs.has(event.t)) dayMs.set(event.t, place.nowMs() - agoMs);
    if (isInjection(event) && !events.some(isInjection)) place.print(faultBegins(stage));
    events.push(event);
  });
  const run = recordedRun(events, emptyHistory);
  const times = timesOf(run, dayMs);
  if (stage.fault !== undefined && end.code === exitCode.held)
    return { ...(await afterFault(faultsOf(run), place.targets, stop)), ...times };
  const json = await savedResult(end, place);
  if (stage.rehearse !== undefined && json) noteRehearsal(json, stage, place);
  const isAboutBackup =
    stage.rehearse === undefined
      ? stage.backup !== undefined
      : end.code === exitCode.couldNotRun && (await isDamaged(words[1] ?? '', stop));
  return {
    state: stageState(end.code, stop.aborted, isAboutBackup),
    result: resultOf(end, json, events),
    ...(end.folder && { report: relative(place.folder, join(end.folder, 'report.html')) }),
    ...times,
  };
}

const isInjection = ({ type }: JournalEvent): boolean => type === 'fault.injecting';

const faultBegins = ({ expect }: Stage): string =>
  expect === undefined
    ? '  the fault begins now'
    : `  the fault begins now: note whether this happens: ${expect}`;

/** A drill checks that every member recovers; a fault alone does not, and a majority meets the hypothesis. Exported for its test. */
export async function afterFault(
  [fault]: readonly Fault[],
  targets: Venue['targets'],
  stop: AbortSignal,
  withinMs = recoversWithinMs,
): Promise<StageEnd> {
  const result = fault?.isLasting
    ? `It was verified, lasted ${duration(fault.endMs - fault.startMs)}, and was reverted.`
    : 'It was verified.';
  await using clients = new AsyncDisposableStack();
  const members = targets.map((target) => clients.use(openClient(target)));
  const problem = await retryWithin(withinMs, async () => {
    for (const client of stop.aborted ? [] : members) {
      const { healthy, reason } = await readHealth(client);
      if (!healthy)
        throw new Error(
          `${client.target.member} is unhealthy ${withinMs / 1000} s later: ${reason}.`,
        );
    }
    // A member that lost its data may start a separate cluster, which also looks healthy.
    if (stop.aborted) return;
    await requireSameMembers(await identifyMembers(targets.map((target) => ({ target }))));
  }).catch(messageOf);
  if (problem !== undefined) return { state: 'failed', result: `${result} ${problem}` };
  return { state: stop.aborted ? 'stopped' : 'passed', result };
}

/** An exercise has a folder, but tells its headline itself. */
async function savedResult({ folder, headline }: CellEnd, { note }: Venue) {
  if (folder === undefined || headline !== undefined) return undefined;
  try {
    return (await readResult(folder))?.json;
  } catch (error) {
    note(messageOf(error));
    return undefined;
  }
}

/** `rehearse` also passes with another patch release than that of the backup, and without data of applications. */
function noteRehearsal({ backup, notices, versions }: RunJson, stage: Stage, place: Venue): void {
  if (!place.isOwn && notices.includes(onlyOwnKeys)) place.note(onlyOwnKeys);
  const own = backup?.manifest?.['etcdVersion'];
  if (stage.etcd === undefined && typeof own === 'string' && own !== versions.etcd)
    place.note(
      `The rehearsal used etcd ${versions.etcd}, and the backup is of ${own}. Set \`etcd\` in its stage.`,
    );
}

/** `rehearse` has one exit code for a damaged backup and for a rehearsal that cannot run, for example without Docker. */
async function isDamaged(backup: string, stop: AbortSignal): Promise<boolean> {
  if (problemWith(() => accessSync(backup, constants.R_OK)) !== undefined) return false;
  const { code } = await runCell(['backup', 'verify', backup], process.env, stop);
  return code === exitCode.violated || code === exitCode.couldNotRun;
}

/** What happened, for people. No verdict depends on it. Exported for its test. */
export function resultOf(
  { code, headline, output }: CellEnd,
  json: Pick<RunJson, 'headline'> | undefined,
  events: readonly JournalEvent[],
): string {
  const left = events.find((event) => event.type === 'fault.heal-failed');
  if (left)
    return `Could not be reverted: ${left.reason}. Revert it by hand:\n${left.commands.join('\n')}`;
  const told = json?.headline ?? headline;
  if (told !== undefined) return told;
  if (code === exitCode.interrupted) return 'It ended early.';
  const unproved = events.find((event) => event.type === 'fault.unproved');
  if (unproved) return `No effect: ${unproved.reason}.`;
  if (events.some(({ type }) => type === 'fault.lease-expired'))
    return 'Its lease or its time expired before drill reverted it.';
  const lines = output.split('\n').flatMap((line) => line.trim() || []);
  // A fault prints its evidence before it says what went wrong.
  const shown = lines.slice(events.length > 0 ? -1 : -mostLines);
  return shown.join('; ') || 'It printed nothing.';
}

const mostLines = 12;
