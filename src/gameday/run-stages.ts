import { firstUnmet } from './ask.ts';
import type { StageContext } from './context.ts';
import { kindOf } from './day.ts';
import { judgeDay } from './judge-day.ts';
import { conditionTitle } from './plan.ts';
import { runStage } from './run-stage.ts';
import { awaitPending, longestWaitMs, pendingOf } from './settle.ts';
import { watchStopConditions } from './watch-conditions.ts';

/** Runs every stage, unless the day is stopped. The day's state says how it ended. */
export async function runStages(context: StageContext): Promise<void> {
  const { day, stop } = context;
  const reason = await whyNotStart(context);
  if (reason !== undefined) {
    Object.assign(day, { state: 'not-started', reason });
    return;
  }
  const ended = new AbortController();
  const watched = watchStopConditions(context, ended.signal);
  try {
    await runInTurn(context);
  } finally {
    ended.abort();
    await watched;
  }
  Object.assign(day, judgeDay(day, stop.signal.aborted ? String(stop.signal.reason) : undefined));
}

async function whyNotStart(context: StageContext): Promise<string | undefined> {
  const { hypothesis, stopConditions } = context.plan;
  const conditions = [...hypothesis, ...stopConditions];
  let unmet = await firstUnmet(context, conditions);
  // An alert that is about to fire would be blamed on the first fault.
  if (!unmet && (await awaitPending(context, conditions, context.clock.nowMs() + longestWaitMs)))
    unmet = await firstUnmet(context, conditions);
  if (unmet) {
    const what = unmet.state === 'broken' ? 'did not hold' : 'had no data';
    return `Before anything was broken, this ${what}: ${unmet.title} (${unmet.value})`;
  }
  // A stop condition that stays pending stops the day when it fires.
  const pending = await pendingOf(context, hypothesis);
  return pending && `Before anything was broken, this stayed pending: ${conditionTitle(pending)}`;
}

async function runInTurn(context: StageContext): Promise<void> {
  const { plan, day, stop, clock, print } = context;
  const isExternal = typeof plan.cluster === 'string';
  /** The title of the first stage that found something wrong with the cluster or its backups. */
  let harmed: string | undefined;
  let fromMs = clock.nowMs();
  for (const [index, stage] of plan.stages.entries()) {
    const shown = day.stages[index];
    if (!shown || stop.signal.aborted) break;
    if (isExternal && harmed !== undefined && kindOf(shown) === 'breaking') {
      shown.state = 'skipped';
      shown.result = `${harmed} failed, so drill breaks nothing more in this cluster.`;
      print(`${shown.title} skipped: ${shown.result}`);
      continue;
    }
    const { hasFailedItself, watchedUntilMs } = await runStage(context, stage, shown, fromMs);
    // An exercise has a cluster of its own.
    if (hasFailedItself && stage.exercise === undefined) harmed ??= shown.title;
    fromMs = watchedUntilMs;
  }
}
