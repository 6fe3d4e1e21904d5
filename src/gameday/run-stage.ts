import { durationMs } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import { blindSince, firstUnmet, lookEveryMs } from './ask.ts';
import type { StageContext } from './context.ts';
import type { Day } from './day.ts';
import { expectAlert } from './expect-alert.ts';
import { leftBy } from './judge-day.ts';
import {
  blindFinding,
  type StageFinding,
  lapseFindings,
  recoversWithinMs,
  type StageEnd,
  withFindings,
} from './judge-stage.ts';
import { conditionTitle, type Stage } from './plan.ts';
import { lacksSamples, type Reading } from './reading.ts';
import { settle, settles } from './settle.ts';
import { watchHypothesis } from './watch-conditions.ts';

type Shown = Day['stages'][number];

/** Performs a stage, lets it settle, and writes its verdict into `shown`. The hypothesis counts since `fromMs`. */
export async function runStage(
  context: StageContext,
  stage: Stage,
  shown: Shown,
  fromMs: number,
): Promise<{ hasFailedItself: boolean; watchedUntilMs: number }> {
  const { day, stop, clock, print } = context;
  Object.assign(shown, { state: 'running', startedMs: clock.nowMs() });
  print(`${shown.title} …`);
  const earlierBreaks = day.hypothesis.map(({ broken }) => broken.length);
  const ended = new AbortController();
  const watched = watchHypothesis(context, fromMs, ended.signal);
  const { end, findings } = await performAndSettle(context, stage, shown).catch(
    (error: unknown): Performed => {
      // People who were told of the start wait for an end and a report.
      const result = `The stage could not run: ${messageOf(error)}`;
      stop.abort(`${shown.title}: ${result}`);
      return { end: { state: 'stopped', result }, findings: [] };
    },
  );
  ended.abort();
  const watchedUntilMs = clock.nowMs();
  const worst = await watched;
  findings.push(...(await judgeConditions(context, stage, { fromMs, worst, earlierBreaks })));
  if (stop.signal.aborted && end.state === 'passed') findings.push(stoppedEarly);
  const verdict = withFindings(end, findings);
  Object.assign(shown, {
    state: verdict.state,
    result: verdict.result,
    findings: verdict.findings,
  });
  print(`  ${shown.state}: ${shown.result}`);
  return { hasFailedItself: end.state === 'failed', watchedUntilMs };
}

const stoppedEarly: StageFinding = {
  code: 'stopped',
  state: 'stopped',
  text: 'The day was stopped before its effects were known.',
};

interface Performed {
  readonly end: StageEnd;
  readonly findings: StageFinding[];
}

async function performAndSettle(
  context: StageContext,
  stage: Stage,
  shown: Shown,
): Promise<Performed> {
  const { plan, stop, clock } = context;
  const perform = () =>
    stage.pause === undefined ? context.perform(stage) : pause(context, stage);
  const { end, findings }: Performed = stage.expectAlert
    ? await expectAlert(context, stage.expectAlert, perform)
    : { end: await perform(), findings: [] };
  const { result, report, injectedMs, againMs } = end;
  // It has not passed until its effects are known.
  const state = end.state === 'passed' ? 'running' : end.state;
  Object.assign(shown, { state, result, report, injectedMs, againMs, endedMs: clock.nowMs() });
  if (end.state === 'cleanup-failed' && (stage.drill ?? stage.fault)) stop.abort(leftBy(shown));
  if (settles(plan, stage)) findings.push(...(await settle(context, stage)));
  findings.push(...(await recover(context)));
  return { end, findings };
}

async function pause(context: StageContext, { for: length = '10m' }: Stage): Promise<StageEnd> {
  const { stop, clock, continued } = context;
  const ended = new AbortController();
  void continued().then(() => ended.abort());
  await clock.sleep(durationMs(length), AbortSignal.any([stop.signal, ended.signal]));
  if (stop.signal.aborted) return { state: 'stopped' };
  return { state: 'passed', result: ended.signal.aborted ? 'Somebody continued.' : 'Time was up.' };
}

/** Waits until the hypothesis holds again, so that the next stage does not inherit a break. */
async function recover(context: StageContext): Promise<StageFinding[]> {
  const { plan, stop, clock } = context;
  const beganMs = clock.nowMs();
  const needsWrites = [...plan.hypothesis, ...plan.stopConditions].some(({ check }) => check);
  while (!stop.signal.aborted) {
    const isLate = clock.nowMs() > beganMs + recoversWithinMs;
    const unmet = await firstUnmet(context, plan.hypothesis);
    const probe = context.awaitedProbe?.(beganMs);
    const lacking = unmet?.title ?? (probe && `${probe} is back`);
    if (lacking && isLate) {
      // The readings during this time decide whether the stage has failed.
      const text = `The hypothesis was still not met after ${recoversWithinMs / 1000} s: ${lacking}.`;
      return [{ code: 'not-recovered', state: 'inconclusive', text }];
    }
    // A pause of writes that is still within its limit may never end.
    const isPaused = needsWrites && context.lastWriteMs() < beganMs;
    if (!lacking && !isPaused) break;
    await clock.sleep(lookEveryMs, stop.signal);
  }
  return [];
}

/** What the hypothesis said during a stage, by condition. */
interface Watched {
  readonly fromMs: number;
  readonly worst: readonly Reading[];
  /** How many breaks the day had recorded before. */
  readonly earlierBreaks: readonly number[];
}

/** What the conditions said, and whether Prometheus could see what they ask about. */
async function judgeConditions(
  context: StageContext,
  stage: Stage,
  { fromMs, worst, earlierBreaks }: Watched,
): Promise<StageFinding[]> {
  const { plan, day, clock } = context;
  const judged = [...plan.hypothesis, ...plan.stopConditions].map(async (condition, index) => {
    const title = conditionTitle(condition);
    const blindness = await blindSince(context, condition, fromMs);
    const [reading, shown] = [worst[index], day.hypothesis[index]];
    if (shown && lacksSamples(blindness))
      doubtBreaks(shown, earlierBreaks[index] ?? 0, clock.nowMs());
    // What people stop in one pause, they may start in a later one.
    const isExpected = blindness?.code === 'target-down' && !settles(plan, stage);
    return [
      ...(reading ? lapseFindings(title, reading, blindness) : []),
      ...(blindness && !isExpected ? [blindFinding(title, blindness)] : []),
    ];
  });
  return (await Promise.all(judged)).flat();
}

/** The breaks from this index on no longer fail the day. */
function doubtBreaks(shown: Day['hypothesis'][number], first: number, nowMs: number): void {
  const doubted = shown.broken.splice(first).map(({ fromMs, toMs = nowMs }) => ({ fromMs, toMs }));
  if (doubted.length > 0) shown.doubtful = [...(shown.doubtful ?? []), ...doubted];
}
