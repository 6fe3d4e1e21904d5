import { isCompaction, isServed } from '../../facts/is-served.ts';
import type { TimeSpan } from '../../facts/write-gaps.ts';
import type { Operation } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { defragmentations } from './defragmentations.ts';
import { nextStrikeMs } from './depositions.ts';

export const retriesWithinMs = 200;

export interface Silence {
  readonly member: string;
  readonly fromMs: number;
  forMs: number;
}

/** When clients waited for a member or got errors from it, and it served none of them. */
export function silencesIn(run: RecordedRun, step: TimeSpan): Silence[] {
  const servedMs = new Map<string, number>();
  const current = new Map<string, Silence>();
  const found: Silence[] = [];
  const joins = eventsOf(run, 'membership').filter(({ standing }) => standing !== 'out');
  const untilMs = nextStrikeMs(run, step.endMs);
  for (const { member, askedMs, returnedMs, served } of answersIn(run, step)) {
    let silence = current.get(member);
    const lastMs = silence ? silence.fromMs + silence.forMs : 0;
    const hasRejoined = joins.some(
      (each) => each.member === member && lastMs < each.t && each.t <= returnedMs,
    );
    // The time from an error until a client asks again and is served does not count, unless a hang outlasts the deadline.
    const waitsAgain =
      askedMs - lastMs <= retriesWithinMs &&
      Math.min(silence?.forMs ?? 0, returnedMs - askedMs) > retriesWithinMs;
    if (!silence || hasRejoined || (served && askedMs > lastMs && !waitsAgain)) {
      silence = { member, fromMs: Math.max(askedMs, servedMs.get(member) ?? 0), forMs: 0 };
      current.set(member, silence);
      found.push(silence);
    }
    silence.forMs = Math.min(returnedMs, untilMs) - silence.fromMs;
    if (!served) continue;
    servedMs.set(member, returnedMs);
    current.delete(member);
  }
  return found;
}

/** `askedMs` is when the oldest request of the step was sent that the member had not answered before this one. */
export function answersIn(run: RecordedRun, { startMs, endMs }: TimeSpan) {
  const answers = [];
  for (const operation of run.history.operations()) {
    if (isCompaction(operation)) continue;
    const { member, invokedMs, returnedMs, outcome } = operation;
    const isInStep = invokedMs >= startMs && invokedMs < endMs;
    const served = isServed(outcome);
    if (isInStep || served)
      answers.push({ member, askedMs: isInStep ? invokedMs : Infinity, returnedMs, served });
  }
  const oldestMs = new Map<string, number>();
  for (const answer of answers.toReversed()) {
    answer.askedMs = Math.min(answer.askedMs, oldestMs.get(answer.member) ?? Infinity);
    oldestMs.set(answer.member, answer.askedMs);
  }
  return answers;
}

/** A member serves no requests while drill defragments it. */
export const defragmentedMs = (run: RecordedRun, { member, fromMs, forMs }: Silence): number =>
  defragmentations(run)
    .filter((done) => done.member === member)
    .map(
      ({ startedMs, endedMs }) => Math.min(endedMs, fromMs + forMs) - Math.max(startedMs, fromMs),
    )
    .reduce((sum, ms) => sum + Math.max(0, ms), 0);

/** The same run with only these operations. */
export const withOnly = (
  run: RecordedRun,
  keeps: (operation: Operation) => boolean,
): RecordedRun => ({
  ...run,
  history: {
    ...run.history,
    operations: () => Iterator.from(run.history.operations()).filter(keeps),
  },
});
