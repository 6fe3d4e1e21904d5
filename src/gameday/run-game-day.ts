import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { readClusterFile } from '../cluster/external/cluster-file.ts';
import { identifyMembers } from '../cluster/external/identify-members.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { advice } from '../lib/advice.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { drillVersion } from '../lib/version.ts';
import { sleep } from '../lib/wait.ts';
import { sentenceCase } from '../lib/format.ts';
import { startDayProbes } from './day-probes.ts';
import type { Day } from './day.ts';
import { type Heartbeat, startHeartbeat } from './heartbeat.ts';
import { withLeftCluster } from './judge-day.ts';
import { notify } from './notify.ts';
import { openPage } from './open-page.ts';
import { performStage } from './perform-stage.ts';
import { factsOf } from './place.ts';
import {
  conditionTitle,
  type Plan,
  slugOf,
  type Stage,
  stageTitle,
  startsCluster,
} from './plan.ts';
import { removePractice, startPractice } from './practice-cluster.ts';
import { lagOf } from './prometheus/lag.ts';
import { wasBlind } from './prometheus/was-blind.ts';
import { readCondition } from './read-condition.ts';
import { runStages } from './run-stages.ts';
import type { Action } from './serve-day.ts';
import { breaksSomething } from './resolve-drill.ts';
import { planOf, saveDay, writeReport } from './write-report.ts';

export interface GameDayOptions {
  /** Folder of all game days. */
  readonly output: string;
  readonly port: number;
  /** Opens the page to other machines, with TLS. */
  readonly listen?: string | undefined;
  /** Mistakes in the plan that do not keep the day from running. */
  readonly notices: readonly string[];
  readonly interrupt: AbortSignal;
  /** Prints one line. */
  readonly print: (line: string) => void;
}

/** Runs a game day: the page, the notifications, the stages and the report. */
export async function runGameDay(
  plan: Plan,
  { output, port, listen, notices, interrupt, print }: GameDayOptions,
): Promise<Day> {
  const sinceMs = performance.now();
  const nowMs = (): number => Math.round(performance.now() - sinceMs);
  const { folder, startedAt } = newFolder(plan, output);
  const day = newDay(plan, output, startedAt);
  const note = (notice: string): void => {
    day.notices.push(notice);
    print(notice);
  };
  /** Only for the reports before the last, one of which stays if drill is killed. */
  let ifKilled: string[] = [];
  const save = (shown = day): void => {
    try {
      saveDay({ ...shown, notices: [...shown.notices, ...ifKilled] }, folder, nowMs());
    } catch (error) {
      // A full disk must not end the day in the middle of a fault.
      print(`Cannot save the report: ${messageOf(error)}`);
    }
  };
  const report = (line: string): void => {
    print(line);
    save();
  };
  notices.forEach(note);

  const stop = new AbortController();
  const onInterrupt = (): void =>
    stop.abort(sentenceCase(messageOf(interrupt.reason)).replace(/.* SIGINT$/, 'Ctrl-C'));
  interrupt.addEventListener('abort', onInterrupt);
  if (interrupt.aborted) onInterrupt();
  let next = Promise.withResolvers<void>();
  const act = (action: Action): void => {
    if (action.do === 'stop') stop.abort(`Stopped by ${action.by}`);
    else if (action.do === 'continue') next.resolve();
    else {
      const { kind, text, by } = action;
      day.notes.push({ t: nowMs(), kind, text, ...(by !== undefined && { by }) });
      report(`${kind}: ${text}`);
    }
  };
  let heartbeat: Heartbeat | undefined;
  const shown = { day, folder, port, listen, nowMs, heartbeat: () => heartbeat, act, print };
  await using pages = new AsyncDisposableStack();
  let page: Awaited<ReturnType<typeof openPage>> | undefined;

  const told: Promise<void>[] = [];
  const tell = (on: 'start' | 'stop' | 'end' | 'failure', text: string): void => {
    const telling = notify(plan, on, `Game day "${plan.name}" ${text}`, process.env);
    told.push(
      telling.then((all) =>
        all.forEach(({ problem }) => note(`A receiver was not told: ${problem}`)),
      ),
    );
  };
  stop.signal.addEventListener('abort', () => {
    // Under `serve`, a signal also reaches the days that have ended.
    if (day.state !== 'running') return;
    print(`${String(stop.signal.reason)}: reverting faults …`);
    tell('stop', `stops: ${String(stop.signal.reason)}`);
  });
  await using started = new AsyncDisposableStack();
  const removeAtEnd = (name: string): void => {
    ifKilled = [`If drill was killed, remove the cluster of the day with ${advice`down ${name}`}.`];
    save();
    started.defer(async () => {
      const left = await removePractice(name);
      ifKilled = [];
      if (left === undefined) return;
      Object.assign(day, withLeftCluster(day, left));
      report(left);
    });
  };
  try {
    day.stages = await Promise.all(plan.stages.map(plannedStage));
    page = pages.use(await openPage({ ...shown, stop: stop.signal }));
    const { cluster } = plan;
    const isOwn = typeof cluster !== 'string';
    // No stage installs Docker beside an external cluster, so the day asks before it breaks anything.
    if (!isOwn && plan.stages.some(startsCluster)) await connectEngine({ env: process.env });
    const path = isOwn ? await startPractice(cluster, folder, stop.signal, removeAtEnd) : cluster;
    const members = await identifyMembers(await readClusterFile(path, process.env));
    const targets = members.map(({ target }) => target);
    await using writes = await startHeartbeat(targets, nowMs);
    heartbeat = writes;
    const refusal = writes.refusal();
    if (refusal) note(`Pauses of writes are not measured: ${refusal}`);
    await using probes = await startDayProbes(plan, targets, nowMs, stop.signal);
    tell('start', 'begins.');
    const place = {
      cluster: path,
      ...(await factsOf(members, isOwn)),
      isOwn,
      etcd: isOwn ? cluster.etcd : undefined,
      // A cluster that has just started has no backup.
      backup: !isOwn && plan.backup,
      allowStop: plan.allowStop,
      folder,
      nowMs,
      note,
      print,
    };
    await runStages({
      plan,
      day,
      stop,
      clock: { nowMs, sleep },
      async read(condition, span) {
        // After a stall, what happened meanwhile is noticed first.
        await setImmediate();
        day.longestGapMs = refusal ? undefined : Math.round(writes.longestGapMs());
        day.gaps = refusal ? [] : [...writes.gaps()];
        const openMs = nowMs() - writes.lastWriteMs();
        day.isGapOpen = day.gaps.length > 0 && openMs + 1 >= (day.longestGapMs ?? 0);
        if (probes && condition.probe !== undefined) return probes.read(condition, span.fromMs);
        return readCondition(condition, span, writes);
      },
      wasBlind,
      lagOf,
      lastWriteMs: () => writes.lastWriteMs(),
      awaitedProbe: (since) => probes?.awaited(since),
      perform: (stage) => performStage(stage, place, stop.signal),
      continued() {
        next = Promise.withResolvers();
        return next.promise;
      },
      print: report,
    });
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    if (error.code === exitCode.notRemoved) day.left = error.message;
    // A stop interrupts the commands that prepare the cluster. Do not report that as their failure.
    const reason = day.left ?? (stop.signal.aborted ? String(stop.signal.reason) : error.message);
    Object.assign(day, { state: 'not-started', reason });
  }
  const endedMs = nowMs();
  // Removing the cluster may hang, so the result is saved first.
  save({ ...day, endedMs });
  await started.disposeAsync();
  const why = day.reason === undefined ? '' : `: ${day.reason}`;
  tell(day.state === 'passed' ? 'end' : 'failure', `${day.state}${why.replace(/\.$/, '')}.`);
  // The report names the receivers that were not told.
  await Promise.all(told);
  const previous = writeReport({ ...day, endedMs }, folder, output, print);
  day.endedMs = endedMs;
  await page?.finish(previous);
  const summary = [`${day.state.toUpperCase()}${why}`, `Report     ${join(folder, 'report.html')}`];
  for (const line of summary) {
    print('');
    print(line);
  }
  return day;
}

/** Plans for different clusters may have one name and one schedule. */
function newFolder({ name, cluster }: Plan, output: string): { folder: string; startedAt: string } {
  // The logs of an external cluster may contain its keys.
  const mode = typeof cluster === 'string' ? 0o700 : 0o777;
  for (let nth = 1; ; nth += 1) {
    // `merge` tells days apart by their name and start.
    const startedAt = new Date(Date.now() + nth - 1).toISOString();
    const time = startedAt.replaceAll(/[-:]|\.\d+Z/g, '');
    const folder = join(output, `gameday-${slugOf(name)}-${time}${nth > 1 ? `_${nth}` : ''}`);
    // Only one of two processes creates the folder.
    if (mkdirSync(folder, { recursive: true, mode }) === undefined) continue;
    mkdirSync(join(folder, 'stages'));
    return { folder, startedAt };
  }
}

const newDay = (plan: Plan, output: string, startedAt: string): Day => ({
  ...planOf(plan, output),
  startedAt,
  drillVersion,
  state: 'running',
  roles: Object.fromEntries(
    Object.entries(plan.roles).flatMap(([role, who]) => (who === undefined ? [] : [[role, who]])),
  ),
  notices: [],
  stages: [],
  hypothesis: plan.hypothesis.map((condition) => ({
    title: conditionTitle(condition),
    state: 'no data',
    value: 'not asked yet',
    broken: [],
    missing: [],
  })),
  notes: [],
  longestGapMs: 0,
  gaps: [],
});

const plannedStage = async (stage: Stage): Promise<Day['stages'][number]> => ({
  title: stageTitle(stage),
  kind: await kindOfPlanned(stage),
  state: 'planned',
  ...(stage.expect !== undefined && { expected: stage.expect }),
});

async function kindOfPlanned(stage: Stage): Promise<Day['stages'][number]['kind']> {
  if (stage.pause !== undefined) return 'pause';
  if (stage.exercise !== undefined) return 'exercise';
  return (await breaksSomething(stage)) ? 'breaking' : 'harmless';
}
