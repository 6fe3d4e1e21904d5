import { durationMs } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import type { Reading } from './conditions.ts';
import { tooOld } from './data-age.ts';
import type { Day } from './day.ts';
import { expectAlert, silence } from './expect-alert.ts';
import {
  type Gap,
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
import { type Condition, conditionTitle, type Plan, type Stage } from './plan.ts';
import type { ScrapeGap } from './scrape-gap.ts';
import {
  firstWrong,
  lookEveryMs,
  readTwice,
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
  /** What Prometheus did not scrape for a condition in the last `lastedMs`. */
  readonly scrapeGap: (
    condition: Condition,
    lastedMs: number,
    mayStayDown: boolean,
  ) => Promise<ScrapeGap | undefined>;
  /** When the cluster last acknowledged a write. */
  readonly lastWriteMs: () => number;
  /** Runs a stage that is not a pause. */
  readonly perform: (stage: Stage) => Promise<StageEnd>;
  /** Resolves when somebody ends a pause. */
  readonly continued: () => Promise<void>;
  readonly print: (line: string) => void;
}

/** These queries cover a whole stage, so they cost more. */
const targetsEveryMs = 5000;
const pauseMs = 600_000;
/** A series that has ended stays in answers for 5 minutes, and rules usually run once a minute. */
const scrapesWithinMs = 370_000;

/** Runs every stage, unless the day is stopped. The day's state says how it ended. */
export async function runStages(given: StageContext): Promise<void> {
  const context = notingPending(given);
  const { plan, day, stop, clock, print } = context;
  const wrong = await firstWrong([...plan.hypothesis, ...plan.stopConditions], context);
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
  const { aborted, reason } = stop.signal;
  Object.assign(day, judgeDay(day, aborted ? String(reason) : undefined));
}

interface NotingContext extends StageContext {
  /** When a condition last depended on a pending alert. */
  readonly pendingMs: Map<Condition, number>;
}

function notingPending(context: StageContext): NotingContext {
  const pendingMs = new Map<Condition, number>();
  const read: StageContext['read'] = async (condition, sinceMs) => {
    const reading = await context.read(condition, sinceMs);
    if (reading.readsPending) pendingMs.set(condition, context.clock.nowMs());
    return reading;
  };
  return { ...context, read, pendingMs };
}

/** Runs a stage, and waits for its effects. Undefined if the day is stopped before it begins. */
async function runStage(
  context: NotingContext,
  stage: Stage,
  shown: Day['stages'][number],
): Promise<StageEnd | undefined> {
  const { plan, day, stop, clock, print } = context;
  const index = day.stages.indexOf(shown);
  const earlier = day.stages[plan.stages.slice(0, index).findLastIndex(isBreaking)];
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
  const unscraped = needsScrape ? await awaitScrape(context) : undefined;
  const mayHaveFault = needsScrape || stage.pause !== undefined;
  const gaps =
    mayHaveFault && !unscraped ? await awaitTargets(context, startedMs, !needsScrape) : [];
  const stale = unscraped ?? (isLast ? await awaitPending(context) : undefined);
  const unrecovered = stale ?? (await recover(context));
  const seen = gaps.reduce(withGap, unseen ? withUnseenFault(end, unseen) : end);
  if (unrecovered)
    return withRecovery(seen, unrecovered, stale ? scrapesWithinMs : recoversWithinMs);
  return stop.signal.aborted ? withStop(seen) : seen;
}

const isBreaking = ({ drill, fault }: Stage): boolean => (drill ?? fault) !== undefined;

/** Waits for a new sample behind every condition: Prometheus answers with old ones for 5 minutes, and without any, alerts are silent. */
async function awaitScrape(
  { plan, stop, clock, dataAgeMs }: StageContext,
  conditions = [...plan.hypothesis, ...plan.stopConditions],
  endedMs = clock.nowMs(),
): Promise<
  (Wrong & { readonly condition: Condition; readonly isStopCondition: boolean }) | undefined
> {
  // All are asked from the start, because a rule counts only once it has run after drill saw its samples.
  const waiting = new Set(conditions);
  while (!stop.signal.aborted) {
    for (const condition of waiting) {
      const look = async () => [await dataAgeMs(condition), clock.nowMs() - endedMs] as const;
      let [ageMs, waitedMs] = await look();
      // A lost answer hides a rule or a series, so the rest may look new.
      if (ageMs <= waitedMs) [ageMs, waitedMs] = await look();
      if (ageMs <= waitedMs) waiting.delete(condition);
      else if (waitedMs > scrapesWithinMs)
        return {
          condition,
          title: conditionTitle(condition),
          state: 'no data',
          value: tooOld(ageMs),
          isStopCondition: !plan.hypothesis.includes(condition),
        };
    }
    if (waiting.size === 0) break;
    await clock.sleep(lookEveryMs, stop.signal);
  }
  return undefined;
}

/**
 * Waits until the targets that went down in a stage are scraped again, and returns what was missed. What people stop
 * in one pause, they may start in a later one: then it `mayStayDown`.
 */
async function awaitTargets(
  context: StageContext,
  startedMs: number,
  mayStayDown: boolean,
): Promise<Gap[]> {
  const { plan, stop, clock, scrapeGap } = context;
  const untilMs = clock.nowMs() + scrapesWithinMs;
  const gaps = new Map<Condition, ScrapeGap>();
  const disturbed: Condition[] = [];
  for (const condition of [...plan.hypothesis, ...plan.stopConditions]) {
    const ask = async () =>
      stop.signal.aborted
        ? undefined
        : scrapeGap(condition, clock.nowMs() - startedMs, mayStayDown);
    let gap = await ask();
    if (gap && !mayStayDown) disturbed.push(condition);
    while (gap?.kind === 'ongoing' && clock.nowMs() < untilMs) {
      await clock.sleep(targetsEveryMs, stop.signal);
      gap = await ask();
    }
    if (gap) gaps.set(condition, gap);
  }
  // Rules have yet to see the targets that are back, also those that came back during the first wait.
  const unscraped = await awaitScrape(context, disturbed);
  if (unscraped && gaps.get(unscraped.condition)?.kind !== 'ongoing')
    gaps.set(unscraped.condition, { kind: 'ongoing', text: unscraped.value });
  return [...gaps].map(([condition, gap]) => ({
    ...gap,
    title: conditionTitle(condition),
    isStopCondition: !plan.hypothesis.includes(condition),
  }));
}

/** Waits until no alert of the hypothesis is pending, because it would fire after the day. */
async function awaitPending(context: NotingContext): Promise<Wrong | undefined> {
  const { plan, stop, clock, pendingMs } = context;
  const read = (condition: Condition) =>
    readTwice(() => context.read(condition, clock.nowMs()), context);
  const untilMs = clock.nowMs() + scrapesWithinMs;
  for (const condition of plan.hypothesis.filter(({ check }) => check === undefined))
    while (!stop.signal.aborted) {
      if (!mayBreak(await read(condition))) {
        const sinceMs = pendingMs.get(condition);
        if (sinceMs === undefined) break;
        pendingMs.delete(condition);
        // A rule that reads an alert learns that it fires at its own next evaluation.
        const unscraped = await awaitScrape(context, [condition], sinceMs);
        if (unscraped) return unscraped;
      } else if (clock.nowMs() > untilMs)
        return { title: conditionTitle(condition), state: 'no data', value: 'still pending' };
      await clock.sleep(lookEveryMs, stop.signal);
    }
  return undefined;
}

/** Waits until the hypothesis holds, or the day is stopped; returns what still does not hold after a minute. */
async function recover(context: StageContext): Promise<Wrong | undefined> {
  const { plan, stop, clock } = context;
  const endedMs = clock.nowMs();
  const needsWrites = [...plan.hypothesis, ...plan.stopConditions].some(({ check }) => check);
  while (!stop.signal.aborted) {
    const wrong = await firstWrong(plan.hypothesis, context);
    // A pause of writes that is still within its limit may never end.
    const isPaused = needsWrites && context.lastWriteMs() < endedMs;
    if (wrong ? clock.nowMs() > endedMs + recoversWithinMs : !isPaused) return wrong;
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

const mayBreak = ({ isPending, readsPending }: Reading): boolean =>
  isPending ?? readsPending ?? false;
