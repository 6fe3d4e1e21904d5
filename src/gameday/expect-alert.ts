import { durationMs } from '../lib/duration.ts';
import { duration } from '../lib/format.ts';
import { type Reading, silentWithoutRule } from './conditions.ts';
import type { Disturbance } from './disturbances.ts';
import { type StageEnd, united } from './judge-day.ts';
import type { Condition, Stage } from './plan.ts';
import { isFilling } from './restart-gap.ts';
import type { StageContext } from './run-stages.ts';
import type { Span } from './scrape-gap.ts';
import { fineSteps, isRecent, looksBack, needsSamples, shifted } from './unless-blind.ts';
import { blindAfterMs, looksBackAfterMs, overTime } from './watch-conditions.ts';

type ExpectedAlert = NonNullable<Stage['expectAlert']>;

/** The condition that is broken as soon as the alert fires. */
export const silence = ({ prometheus, name }: ExpectedAlert): Condition => ({
  prometheus,
  alert: name,
});

const everyMs = 1000;
/** Prometheus evaluates rules every few seconds at best, so an alert fires for at least that long. */
const firesForMs = 10_000;

/** The longest time for which some fault was active without a break. Infinite if the effect has no known end. */
export function longestFaultMs(all: readonly Disturbance[]): number {
  // A reset is over at once, and does not make up for a fault that was too short.
  const faults = all.filter(({ isMomentary }) => !isMomentary);
  if (faults.length === 0 || faults.some(({ isLasting }) => !isLasting)) return Infinity;
  let [fromMs, toMs, longestMs] = [0, -Infinity, 0];
  for (const { injectingMs, endMs, flapsForMs = Infinity } of faults) {
    if (injectingMs > toMs) fromMs = injectingMs;
    toMs = Math.max(toMs, Math.min(endMs, injectingMs + flapsForMs));
    longestMs = Math.max(longestMs, toMs - fromMs);
  }
  return longestMs;
}

/** Runs a stage, which only passes if the alert fires in time. */
export async function expectAlert(
  expected: ExpectedAlert,
  {
    clock,
    read,
    scrapeGap,
    ...context
  }: Pick<
    StageContext,
    'clock' | 'read' | 'scrapeGap' | 'rangeMs' | 'offsetsMs' | 'comparesTimes' | 'expressionsOf'
  >,
  perform: () => Promise<StageEnd>,
): Promise<StageEnd> {
  const startedMs = clock.nowMs();
  const withinMs = durationMs(expected.within);
  const ended = new AbortController();
  let ruleProblem: string | undefined;
  const look = async (sinceMs: number): Promise<Reading> => {
    const reading = await read(silence(expected), startedMs);
    const blindMs = clock.nowMs() - sinceMs;
    if (reading.state === 'holds' && blindMs > looksBackAfterMs)
      for (const past of overTime(silence(expected), blindMs)) {
        const was = await read(past, startedMs);
        if (was.state !== 'holds') return was;
      }
    if (!reading.isSilent) return reading;
    ruleProblem = reading.value;
    return { ...reading, state: 'holds' };
  };
  const seen = (async () => {
    let silentMs = startedMs;
    /** When the last look began that found it silent. */
    let askedMs = startedMs;
    let isFirst = true;
    let pendingMs = Infinity;
    /** When an alert that it reads was first pending or firing. It lasts, because the rule sees that one fire only later. */
    let causeMs = Infinity;
    /** Times without data, by the last answer before them. */
    const blind = new Map<number, { forMs: number; value: string }>();
    for (;;) {
      const isLast = ended.signal.aborted;
      const lookMs = clock.nowMs();
      const seenNow = await look(silentMs);
      // One answer can get lost.
      const {
        state,
        value,
        isPending = false,
        readsPending,
        readsFiring,
      } = isLast && seenNow.state === 'no data' ? await look(silentMs) : seenNow;
      const nowMs = clock.nowMs();
      if (state === 'no data') blind.set(silentMs, { forMs: nowMs - silentMs, value });
      else if (state === 'holds' && nowMs - silentMs >= blindAfterMs && !blind.has(silentMs))
        blind.set(silentMs, {
          forMs: nowMs - silentMs,
          value: 'this machine or Prometheus stalled',
        });
      if (state === 'broken' || isLast)
        return {
          state,
          value,
          nowMs,
          silentMs,
          askedMs,
          pendingMs: Math.min(pendingMs, nowMs),
          causeMs,
          isFirst,
          blind,
        };
      if (state === 'holds') {
        if (readsPending ?? readsFiring) causeMs = Math.min(causeMs, isFirst ? -Infinity : nowMs);
        [askedMs, silentMs, isFirst] = [lookMs, nowMs, isFirst && isPending];
        pendingMs = isPending ? Math.min(pendingMs, nowMs) : Infinity;
      }
      await clock.sleep(everyMs, ended.signal);
    }
  })();
  try {
    const end = await perform();
    ended.abort();
    const { nowMs, silentMs, askedMs, pendingMs, causeMs, blind, ...last } = await seen;
    const fromMs = end.injectedMs ?? end.actedMs ?? startedMs;
    const afterMs = nowMs - fromMs;
    const isInTime = last.state === 'broken' && afterMs <= withinMs;
    // It may have fired and ended unseen, or have begun to fire before it was seen.
    const [, unseen] =
      [...blind].find(
        ([sinceMs, { forMs }]) =>
          sinceMs <= fromMs + withinMs &&
          (last.state === 'broken' ? sinceMs === silentMs : forMs >= firesForMs),
      ) ?? [];
    const offsetsMs = end.state === 'stopped' ? [0] : await context.offsetsMs(silence(expected));
    // A range that begins in a gap holds too little, which may silence the alert or raise it.
    const rangeMs = end.state === 'stopped' ? 0 : await context.rangeMs(silence(expected));
    const readFromMs = Math.min(startedMs, (isInTime ? pendingMs : startedMs) - rangeMs);
    const endedMs = clock.nowMs();
    const gap =
      end.state === 'stopped'
        ? undefined
        : await scrapeGap(
            silence(expected),
            endedMs - readFromMs + Math.max(0, ...offsetsMs.filter(isRecent)),
            true,
            fineSteps,
          );
    // A gap may also raise an alert: series are missing, or it lowers a `rate`.
    const wasMissing = gap?.unreached?.some((span) => endedMs + span.fromMs <= nowMs) ?? false;
    // A member that is asked to stop may serve until it is killed.
    const { onsetMs = 0, faultMs = Infinity, causesMs = [] } = end;
    const hadMs =
      last.state === 'holds' ? Math.max(0, Math.min(afterMs, faultMs) - onsetMs) : afterMs;
    const skips = shifted(gap?.untried ?? [], endedMs - fromMs).filter(
      (span) => span.fromMs <= afterMs,
    );
    /** What to say about the first skip. */
    const skipped = skips[0] && (skips[0].text ?? gap?.text);
    const mayBeRaised = async () => {
      const exprs = await context.expressionsOf(silence(expected));
      // The first scrape after a gap also brings what happened before the fault.
      const hidesCause = skips.some((span) => span.fromMs < 0 && span.toMs > 0);
      const isSafe = !hidesCause && exprs.length > 0 && exprs.every(needsSamples);
      return !isSafe && (await looksBack(silence(expected), context));
    };
    const mayBeDelayed = async () => {
      // A skip may empty a range, and rules that cannot be read may have one.
      const restarts =
        (await looksBack(silence(expected), context)) ||
        (await context.expressionsOf(silence(expected))).length === 0;
      return withinMs <= hadMs && hadMs < extendedMs(withinMs, skips, restarts);
    };
    const doubt = [
      gap?.kind === 'blind' &&
        (!isInTime || wasMissing || (await looksBack(silence(expected), context))) &&
        gap.text,
      skipped && (await (isInTime ? mayBeRaised() : mayBeDelayed())) && skipped,
      gap?.kind === 'unknown' && !isInTime && gap.text,
      isFilling(gap, fromMs - endedMs) && 'Prometheus had not tried every target since its start',
      unseen &&
        !isInTime &&
        last.state !== 'no data' &&
        `there was no answer for ${duration(unseen.forMs)} (${unseen.value})`,
    ].find(Boolean);
    const reading = doubt ? { state: 'no data' as const, value: doubt } : last;
    // A rule with an offset first sees the time before the fault.
    const offsetMs = isInTime ? Math.min(...offsetsMs) : 0;
    const judged = withAlert(end, expected, {
      ...last,
      ...reading,
      afterMs: hadMs,
      silentForMs: Math.max(0, askedMs - fromMs - onsetMs),
      wasPending: pendingMs < fromMs + offsetMs || causeMs < fromMs,
      hasLaterCause: causesMs.some((atMs) => atMs < nowMs && askedMs - atMs < withinMs),
    });
    const isNamed = gap?.kind === 'job' || ((skipped || gap?.kind === 'unknown') && !doubt);
    const notes = [ruleProblem, isNamed && gap?.text].filter(Boolean);
    return { ...judged, result: [judged.result, ...notes.map((note) => `${note}.`)].join(' ') };
  } finally {
    ended.abort();
  }
}

/** A limit that pauses during each skip, or that `restarts` after it, like the `for` of a rule. All are relative to the injection. */
const extendedMs = (limitMs: number, skips: readonly Span[], restarts: boolean): number =>
  united(skips).reduce((ms, { fromMs, toMs }) => {
    if (fromMs > ms) return ms;
    return Math.max(ms, toMs + (restarts ? limitMs : ms - Math.max(0, fromMs)));
  }, limitMs);

/** The end of a stage, with what the alert did. If the stage itself proves nothing, silence does not either. */
export function withAlert(
  end: StageEnd,
  { name, within }: ExpectedAlert,
  alert: Reading & {
    readonly afterMs: number;
    /** It began to fire between this time and `afterMs`. */
    readonly silentForMs?: number;
    /** It was never seen inactive before. */
    readonly isFirst: boolean;
    /** It has been pending since before the injection, or an alert that it reads. */
    readonly wasPending?: boolean;
    /** It fired in time after a later fault or step. */
    readonly hasLaterCause?: boolean;
  },
): StageEnd {
  const { state, afterMs, silentForMs = afterMs, isFirst, wasPending, value } = alert;
  const withinMs = durationMs(within);
  const say = (worst: StageEnd['state'], text: string): StageEnd => ({
    ...end,
    state: end.state === 'passed' ? worst : end.state,
    result: `${end.result ?? ''} ${text}`.trim(),
  });
  if (state === 'no data')
    return say('inconclusive', `Whether ${name} fired in time is unknown: ${value}.`);
  if (state === 'holds' && afterMs < withinMs)
    return say(
      'inconclusive',
      `The alert ${name} did not fire, but ${end.actedMs === undefined ? 'had' : 'may have had'} only ${duration(afterMs)} of the ${duration(withinMs)} that it may take.`,
    );
  if (state === 'holds')
    return say(
      'failed',
      `The alert ${name} did not fire.${value === silentWithoutRule ? ' Its rule cannot be read, so check its name.' : ''}`,
    );
  if (isFirst)
    return say(
      'inconclusive',
      `The alert ${name} was pending or firing at the first answer, perhaps before the stage.`,
    );
  if (afterMs < 0 || wasPending)
    return say(
      'inconclusive',
      `The alert ${name} ${afterMs < 0 ? 'fired' : 'or its cause was active'} before the fault was injected.`,
    );
  const isOpen = silentForMs < withinMs && withinMs < afterMs;
  const from = isOpen || afterMs - silentForMs > 2 * everyMs ? `${duration(silentForMs)} to ` : '';
  const fired = `The alert ${name} fired after ${from}${duration(afterMs)}`;
  if (isOpen) return say('inconclusive', `${fired}, perhaps later than ${duration(withinMs)}.`);
  if (afterMs <= withinMs) return say('passed', `${fired}.`);
  return alert.hasLaterCause
    ? say('inconclusive', `${fired}, but a later fault or step may have raised it in time.`)
    : say('failed', `${fired}, later than ${duration(withinMs)}.`);
}
