import { aborted } from '../lib/wait.ts';
import { duration } from '../lib/format.ts';
import type { Reading } from './conditions.ts';
import { tooOld } from './data-age.ts';
import type { Gap } from './judge-day.ts';
import { type Condition, conditionTitle } from './plan.ts';
import { isFilling } from './restart-gap.ts';
import type { StageContext } from './run-stages.ts';
import type { ScrapeGap } from './scrape-gap.ts';
import { lookEveryMs, readTwice, type Wrong } from './watch-conditions.ts';

/** These queries cover a whole stage, so they cost more. */
const targetsEveryMs = 5000;
/** A series that has ended stays in answers for 5 minutes, and rules usually run once a minute. */
export const scrapesWithinMs = 370_000;

export interface NotingContext extends StageContext {
  /** When a condition last depended on a pending alert. */
  readonly pendingMs: Map<Condition, number>;
}

export function notingPending(context: StageContext): NotingContext {
  const pendingMs = new Map<Condition, number>();
  const read: StageContext['read'] = async (condition, sinceMs) => {
    const reading = await context.read(condition, sinceMs);
    if (reading.readsPending) pendingMs.set(condition, context.clock.nowMs());
    return reading;
  };
  return { ...context, read, pendingMs };
}

/** Waits until a fault is out of range: `rate(x[1m]) > 0` holds for a minute after `x` has stopped. */
export async function awaitRanges(
  { plan, stop, clock, rangeMs, print }: StageContext,
  faultEndedMs: number,
  alert?: Condition,
): Promise<void> {
  if (stop.signal.aborted) return;
  const conditions = alert ? [alert] : plan.hypothesis;
  // Prometheus may take minutes to list its rules.
  const ranges = await Promise.race([Promise.all(conditions.map(rangeMs)), aborted(stop.signal)]);
  const longestMs = Math.max(0, ...(ranges ?? []));
  const leftMs = faultEndedMs + longestMs - clock.nowMs();
  if (longestMs === 0 || leftMs <= 0) return;
  print(
    `  waiting ${duration(leftMs)}, until the ranges of ${alert?.alert ?? 'the hypothesis'} begin after the last fault`,
  );
  await clock.sleep(leftMs, stop.signal);
}

/** Waits until a start of Prometheus or a skipped scrape is out of the range of an alert, which it might raise. */
export async function awaitWholeRange(
  { stop, clock, rangeMs, scrapeGap, print }: StageContext,
  alert: Condition,
): Promise<void> {
  const ask = async (): Promise<number> => {
    const longestMs = await rangeMs(alert);
    const gap = longestMs > 0 ? await scrapeGap(alert, longestMs, true) : undefined;
    return Math.max(0, ...(gap?.untried ?? []).map(({ toMs }) => toMs + longestMs + roundingMs));
  };
  const leftMs = stop.signal.aborted ? 0 : await Promise.race([ask(), aborted(stop.signal)]);
  if (!leftMs) return;
  print(
    `  waiting ${duration(leftMs)}, until the ranges of ${alert.alert} begin after a gap in the scrapes`,
  );
  await clock.sleep(leftMs, stop.signal);
}

/** Waits for a new sample behind every condition: Prometheus answers with old ones for 5 minutes, and without any, alerts are silent. */
export async function awaitScrape(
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
export async function awaitTargets(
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
      // A lost answer does not show that the target is back.
      const now = await ask();
      if (now?.kind !== 'unknown') gap = now;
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

/** A scrape and an evaluation, at the default intervals. */
const firstScrapeWithinMs = 130_000;
/** Gaps are dated in whole seconds, and that of a start must not reach into the next stage. */
const roundingMs = 2000;

/** Waits while Prometheus has nothing behind a condition, or lacks targets after its first start: until then, alerts mean little. */
export async function awaitFirstScrape(
  { stop, clock, dataAgeMs, scrapeGap }: StageContext,
  conditions: readonly Condition[],
): Promise<void> {
  const untilMs = clock.nowMs() + firstScrapeWithinMs;
  for (const condition of conditions)
    while (
      !stop.signal.aborted &&
      clock.nowMs() < untilMs &&
      ((await dataAgeMs(condition)) === Infinity ||
        isFilling(await scrapeGap(condition, roundingMs, true), -roundingMs))
    )
      await clock.sleep(lookEveryMs, stop.signal);
}

/** Waits until no alert of these conditions is pending, because it would fire in the next stage, or after the day. */
export async function awaitPending(
  context: NotingContext,
  conditions = context.plan.hypothesis,
): Promise<Wrong | undefined> {
  const { stop, clock, pendingMs } = context;
  const read = (condition: Condition) =>
    readTwice(() => context.read(condition, clock.nowMs()), context);
  const untilMs = clock.nowMs() + scrapesWithinMs;
  for (const condition of conditions.filter(({ check }) => check === undefined))
    for (let round = 0, isPending = false; !stop.signal.aborted; round += 1) {
      const reading = await read(condition);
      // Missing data does not show that it has ended.
      isPending = mayBreak(reading) || (isPending && reading.state === 'no data');
      if (!isPending) {
        const sinceMs = pendingMs.get(condition);
        if (sinceMs === undefined) break;
        pendingMs.delete(condition);
        // A rule that reads an alert learns that it fires at its own next evaluation.
        const unscraped = await awaitScrape(context, [condition], sinceMs);
        if (unscraped) return unscraped;
      } else if (clock.nowMs() > untilMs)
        return { title: conditionTitle(condition), state: 'no data', value: 'still pending' };
      else if (round === 0)
        context.print(`  waiting for a pending alert: ${conditionTitle(condition)}`);
      await clock.sleep(lookEveryMs, stop.signal);
    }
  return undefined;
}

const mayBreak = ({ isPending, readsPending }: Reading): boolean =>
  isPending ?? readsPending ?? false;
