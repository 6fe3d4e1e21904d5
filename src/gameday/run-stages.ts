import { durationMs } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import {
  awaitFirstScrape,
  awaitPending,
  awaitRanges,
  awaitScrape,
  awaitTargets,
  awaitWholeRange,
  type NotingContext,
  notingPending,
  scrapesWithinMs,
} from './await-prometheus.ts';
import type { Reading } from './conditions.ts';
import type { Day } from './day.ts';
import { expectAlert, silence } from './expect-alert.ts';
import {
  judgeDay,
  leftBy,
  recoversWithinMs,
  type StageEnd,
  withGap,
  withLapse,
  withRecovery,
  withStop,
  withUnseenFault,
} from './judge-day.ts';
import { type Condition, type Plan, type Stage, stageTitle } from './plan.ts';
import type { ScrapeGap } from './scrape-gap.ts';
import { unlessBlind } from './unless-blind.ts';
import {
  firstWrong,
  lookEveryMs,
  watchHypothesis,
  watchStopConditions,
  type Wrong,
} from './watch-conditions.ts';

export interface StageContext {
  readonly plan: Pick<Plan, 'hypothesis' | 'stopConditions' | 'stages'>;
  /** Changed while the day runs; the page shows it. */
  readonly day: Day;
  /** Aborted to stop the day; the reason is shown. */
  readonly stop: AbortController;
  readonly clock: {
    readonly nowMs: () => number;
    readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  };
  /** What a condition says about the time since `sinceMs`. */
  readonly read: (condition: Condition, sinceMs: number) => Promise<Reading>;
  /** How old the data behind a condition is. */
  readonly dataAgeMs: (condition: Condition) => Promise<number>;
  /** For how long the ranges behind a condition keep a sample. */
  readonly rangeMs: (condition: Condition) => Promise<number>;
  /** For how long a condition may reflect the past, beside its ranges. */
  readonly lagMs: (condition: Condition) => Promise<number>;
  /** How much longer a break of it may outlast its cause. */
  readonly lingersMs: (condition: Condition) => Promise<number>;
  /** The offsets with which a condition reads scraped series; at least one. */
  readonly offsetsMs: (condition: Condition) => Promise<readonly number[]>;
  /** Whether a condition has an `offset` or reads the clock. */
  readonly comparesTimes: (condition: Condition) => Promise<boolean>;
  /** The expressions of the rules behind a condition. */
  readonly expressionsOf: (condition: Condition) => Promise<readonly string[]>;
  /** What Prometheus did not scrape for a condition in the last `lastedMs`. */
  readonly scrapeGap: (
    condition: Condition,
    lastedMs: number,
    mayStayDown: boolean,
    mostSteps?: number,
  ) => Promise<ScrapeGap | undefined>;
  /** Why a condition cannot have observed anything. */
  readonly whyBlind: (condition: Condition) => Promise<string | undefined>;
  /** When the cluster last acknowledged a write. */
  readonly lastWriteMs: () => number;
  /** Whether a stage breaks something in a cluster that others use. */
  readonly isRisky: (stage: Stage) => Promise<boolean>;
  /** Runs a stage that is not a pause. */
  readonly perform: (stage: Stage) => Promise<StageEnd>;
  /** Resolves when somebody ends a pause. */
  readonly continued: () => Promise<void>;
  readonly print: (line: string) => void;
}

const pauseMs = 600_000;

/** Runs every stage, unless the day is stopped. The day's state says how it ended. */
export async function runStages(given: StageContext): Promise<void> {
  /** The first stage that found something wrong with the cluster or its backups. */
  let harmed: Stage | undefined;
  const context = notingPending({
    ...given,
    async perform(stage) {
      const end = await given.perform(stage);
      // An exercise has a cluster of its own.
      if (end.state === 'failed' && stage.exercise === undefined) harmed ??= stage;
      return end;
    },
  });
  const { plan, day, stop, clock, print } = context;
  const wrong = await whyNotStart(context);
  if (wrong) {
    day.state = 'not-started';
    const what = wrong.state === 'broken' ? 'did not hold' : 'had no data';
    day.reason = `Before anything was broken, this ${what}: ${wrong.title} (${wrong.value})`;
    return;
  }
  const watching = new AbortController();
  const watched = watchStopConditions(context, watching.signal);
  let sinceMs = clock.nowMs();
  try {
    for (const [index, stage] of plan.stages.entries()) {
      const shown = day.stages[index];
      if (!shown || stop.signal.aborted) break;
      if (harmed && (await context.isRisky(stage))) {
        shown.state = 'skipped';
        shown.result = `${stageTitle(harmed)} failed, so drill breaks nothing more in this cluster.`;
        print(`${shown.title} skipped: ${shown.result}`);
        continue;
      }
      const during = new AbortController();
      const lapses = watchHypothesis(context, during.signal, sinceMs);
      const end = await runStage(context, stage, shown).catch((error: unknown): StageEnd => {
        // People who were told of the start wait for an end and a report.
        const result = ['drill failed', messageOf(error)].join(': ');
        stop.abort(`${shown.title}: ${result}`);
        return { state: 'stopped', result };
      });
      during.abort();
      sinceMs = clock.nowMs();
      const seen = await lapses;
      if (!end) break;
      Object.assign(shown, seen.reduce(withLapse, end));
      print(`  ${shown.state}: ${shown.result ?? ''}`);
    }
  } finally {
    watching.abort();
    await watched;
  }
  if (!stop.signal.aborted) await markBlind(context);
  const { aborted, reason } = stop.signal;
  Object.assign(day, judgeDay(day, aborted ? String(reason) : undefined));
}

/** Series may appear only with a fault, so only the end of the day shows that a condition had none. */
async function markBlind({ plan, day, whyBlind }: StageContext): Promise<void> {
  const reasons = await Promise.all(plan.hypothesis.map(whyBlind));
  day.hypothesis = day.hypothesis.map((shown, index) => {
    const value = reasons[index];
    return value ? { ...shown, state: 'no data', value, missing: [{ fromMs: 0 }] } : shown;
  });
}

/** An alert that is about to fire would be blamed on the first fault. */
async function whyNotStart(context: NotingContext): Promise<Wrong | undefined> {
  const { hypothesis, stopConditions, stages } = context.plan;
  const conditions = [...hypothesis, ...stopConditions];
  const wrong = await firstWrong(conditions, context);
  if (wrong) return wrong;
  const expected = stages.flatMap(({ expectAlert: alert }) => (alert ? silence(alert) : []));
  await awaitFirstScrape(context, [...conditions, ...expected]);
  // One that stays pending does not keep the day from starting: it stops the day when it fires.
  await awaitPending(context, stopConditions);
  return (await awaitPending(context)) ?? (await firstWrong(conditions, context));
}

/** Runs a stage, and waits for its effects. Undefined if the day is stopped before it begins. */
async function runStage(
  context: NotingContext,
  stage: Stage,
  shown: Day['stages'][number],
): Promise<StageEnd | undefined> {
  const { plan, day, stop, clock, print } = context;
  const index = day.stages.indexOf(shown);
  const before = plan.stages.slice(0, index);
  const earlier = day.stages[before.findLastIndex(mayHaveFault)];
  // A rule that adds up over a range would count an earlier fault toward this one.
  const { endedMs } = day.stages[before.findLastIndex(hasFault)] ?? {};
  if (stage.expectAlert && endedMs !== undefined)
    await awaitRanges(context, endedMs, silence(stage.expectAlert));
  if (stage.expectAlert) await awaitWholeRange(context, silence(stage.expectAlert));
  // An earlier fault that Prometheus has not seen yet would raise the alert during this stage.
  const unseen =
    stage.expectAlert &&
    earlier &&
    (await awaitScrape(context, [silence(stage.expectAlert)], earlier.endedMs));
  if (stop.signal.aborted) return undefined;
  const startedMs = clock.nowMs();
  Object.assign(shown, { state: 'running', startedMs });
  print(`${shown.title} …`);
  const perform = (): Promise<StageEnd> =>
    stage.pause === undefined ? context.perform(stage) : pause(stage, context);
  const end = await (stage.expectAlert
    ? expectAlert(stage.expectAlert, context, perform)
    : perform());
  // It has not passed until its effects are known.
  const state = end.state === 'passed' ? 'running' : end.state;
  Object.assign(shown, end, { state, endedMs: clock.nowMs() });
  const breaks = isBreaking(stage);
  if (end.state === 'cleanup-failed' && breaks) stop.abort(leftBy(shown));
  // A pause may include a manual fault, so the day must not end on old samples.
  const isFinal = index === plan.stages.length - 1;
  const isLast = isFinal || index === plan.stages.findLastIndex(isBreaking);
  const needsScrape = breaks || isFinal;
  const faultEndedMs = day.stages[plan.stages.findLastIndex(mayHaveFault)]?.endedMs;
  if (isFinal && faultEndedMs !== undefined) await awaitRanges(context, faultEndedMs);
  const unscraped = needsScrape ? await awaitScrape(context) : undefined;
  const askedMs = clock.nowMs();
  const gaps = unscraped ? [] : await awaitTargets(context, startedMs, !needsScrape);
  const pending = needsScrape && !unscraped ? await awaitPending(context) : undefined;
  // A restart of Prometheus or failed scrapes during these waits make a pending alert begin again.
  const later =
    clock.nowMs() - askedMs > lookEveryMs ? await awaitTargets(context, startedMs, true) : [];
  for (const gap of later.filter(({ kind }) => kind === 'blind' || kind === 'job'))
    if (!gaps.some(({ kind, title }) => kind === gap.kind && title === gap.title)) gaps.push(gap);
  const stale = unscraped ?? (isLast ? pending : undefined);
  const unrecovered = stale ?? (await recover(context));
  const seen = gaps.reduce(withGap, unseen ? withUnseenFault(end, unseen) : end);
  if (unrecovered)
    return withRecovery(seen, unrecovered, stale ? scrapesWithinMs : recoversWithinMs);
  return stop.signal.aborted ? withStop(seen) : seen;
}

const isBreaking = ({ drill, fault }: Stage): boolean => (drill ?? fault) !== undefined;
const hasFault = (stage: Stage): boolean => isBreaking(stage) || stage.expectAlert !== undefined;
const mayHaveFault = (stage: Stage): boolean => isBreaking(stage) || stage.pause !== undefined;

/** Waits until the hypothesis holds, or the day is stopped; returns what still does not hold after a minute. */
async function recover(context: StageContext): Promise<Wrong | undefined> {
  const { plan, stop, clock } = context;
  const endedMs = clock.nowMs();
  const needsWrites = [...plan.hypothesis, ...plan.stopConditions].some(({ check }) => check);
  while (!stop.signal.aborted) {
    const isLate = clock.nowMs() > endedMs + recoversWithinMs;
    const wrong = await firstWrong(plan.hypothesis, context, async (condition, reading) =>
      isLate ? unlessBlind(condition, reading, [clock.nowMs()], context) : reading,
    );
    // A pause of writes that is still within its limit may never end.
    const isPaused = needsWrites && context.lastWriteMs() < endedMs;
    if (wrong ? isLate : !isPaused) return wrong;
    await clock.sleep(lookEveryMs, stop.signal);
  }
  return undefined;
}

async function pause({ for: length }: Stage, context: StageContext): Promise<StageEnd> {
  const { stop, clock, continued } = context;
  const ended = new AbortController();
  void continued().then(() => ended.abort());
  await clock.sleep(
    length === undefined ? pauseMs : durationMs(length),
    AbortSignal.any([stop.signal, ended.signal]),
  );
  if (stop.signal.aborted) return { state: 'stopped' };
  return { state: 'passed', result: ended.signal.aborted ? 'Somebody continued.' : 'Time was up.' };
}
