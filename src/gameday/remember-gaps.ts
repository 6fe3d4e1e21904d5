import { aborted } from '../lib/wait.ts';
import type { Reading } from './conditions.ts';
import { united } from './judge-day.ts';
import type { Condition } from './plan.ts';
import type { StageContext } from './run-stages.ts';
import type { ScrapeGap, Span } from './scrape-gap.ts';
import { shifted, unlessBlind } from './unless-blind.ts';

const asksEveryMs = 10_000;

/**
 * Asks for the gaps behind the breaks of a condition while they last. Afterwards it may be too late: Prometheus tells only
 * its last start, and may have lost its data.
 */
export function gapMemory(condition: Condition, given: StageContext) {
  const context = remembering(given);
  const { clock, stop } = context;
  let asking: Promise<unknown> = Promise.resolve();
  let nextMs = -Infinity;
  let unasked: { reading: Reading; atMs: number } | undefined;
  return {
    /** Takes every reading, and does not delay the next one. */
    note(reading: Reading, atMs: number): void {
      if (reading.state === 'broken') unasked ??= { reading, atMs };
      if (unasked === undefined || clock.nowMs() < nextMs || stop.signal.aborted) return;
      const asked = unlessBlind(condition, unasked.reading, [unasked.atMs], context);
      [asking, unasked, nextMs] = [asked, undefined, Infinity];
      // After an error nothing more is asked, and `judge` throws it.
      asked.then(
        () => (nextMs = clock.nowMs() + asksEveryMs),
        () => undefined,
      );
    },
    async judge(reading: Reading, brokenMs: readonly number[]): Promise<Reading> {
      // If Prometheus hangs, a day that is stopped must not wait for it twice.
      await Promise.race([asking, aborted(stop.signal)]);
      return unlessBlind(condition, reading, brokenMs, context);
    },
  };
}

/** Adds what earlier questions found: the times of gaps, and the rules, which seem gone while Prometheus is down. */
function remembering(context: StageContext): StageContext {
  const known: Record<'unreached' | 'untried', Span[]> = { unreached: [], untried: [] };
  let last: ScrapeGap | undefined;
  return {
    ...context,
    rangeMs: joining(context.rangeMs, Math.max),
    lingersMs: joining(context.lingersMs, Math.max),
    lagMs: joining(context.lagMs, (now, before) => now || before),
    comparesTimes: joining(context.comparesTimes, (now, before) => now || before),
    offsetsMs: joining(context.offsetsMs, (now, before) => [...new Set([...now, ...before])]),
    async scrapeGap(...question) {
      const askedMs = context.clock.nowMs();
      const gap = await context.scrapeGap(...question);
      if (gap?.unreached?.length || gap?.untried?.length) last = gap;
      const withKnown = (field: keyof typeof known): Span[] => {
        const found = gap?.[field]?.map((span) => ({ text: gap.text, ...span })) ?? [];
        const all = [...known[field], ...shifted(found, askedMs)];
        known[field] = [...Map.groupBy(all, ({ leadMs }) => leadMs).values()].flatMap(united);
        return shifted(known[field], -askedMs);
      };
      return last && { ...last, unreached: withKnown('unreached'), untried: withKnown('untried') };
    },
  };
}

/** Joins each answer with the result before it. */
function joining<T>(ask: (condition: Condition) => Promise<T>, join: (now: T, before: T) => T) {
  let known: T | undefined;
  return async (condition: Condition): Promise<T> => {
    const now = await ask(condition);
    known = join(now, known ?? now);
    return known;
  };
}
