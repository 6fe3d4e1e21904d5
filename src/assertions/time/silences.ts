import { nextStrikeMs } from '../../facts/depositions.ts';
import { isCompaction, isServed } from '../../facts/is-served.ts';
import { lengthOf, overlapMs, type Span } from '../../facts/span.ts';
import type { Operation } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { defragmentations } from '../evidence/defragmentations.ts';

export const retriesWithinMs = 200;

export interface Silence extends Span {
  readonly member: string;
  endMs: number;
}

/** Chooses the operations that count. */
type Filter = (operation: Operation) => boolean;

/** When clients waited for a member or got errors from it, and it served none of them. */
export function silencesIn(run: RecordedRun, step: Span, counts?: Filter): Silence[] {
  const servedMs = new Map<string, number>();
  const current = new Map<string, Silence>();
  const found: Silence[] = [];
  const joins = eventsOf(run, 'membership').filter(({ standing }) => standing !== 'out');
  const untilMs = nextStrikeMs(run, step.endMs);
  for (const { member, askedMs, returnedMs, served } of answersIn(run, step, counts)) {
    let silence = current.get(member);
    const lastMs = silence?.endMs ?? 0;
    const hasRejoined = joins.some(
      (each) => each.member === member && lastMs < each.t && each.t <= returnedMs,
    );
    // The time from an error until a client asks again and is served does not count, unless a hang outlasts the deadline.
    const waitsAgain =
      askedMs - lastMs <= retriesWithinMs &&
      Math.min(silence ? lengthOf(silence) : 0, returnedMs - askedMs) > retriesWithinMs;
    if (!silence || hasRejoined || (served && askedMs > lastMs && !waitsAgain)) {
      const startMs = Math.max(askedMs, servedMs.get(member) ?? 0);
      silence = { member, startMs, endMs: startMs };
      current.set(member, silence);
      found.push(silence);
    }
    silence.endMs = Math.min(returnedMs, untilMs);
    if (!served) continue;
    servedMs.set(member, returnedMs);
    current.delete(member);
  }
  return found;
}

/** `askedMs` is when the oldest request of the step was sent that the member had not answered before this one. */
export function answersIn(run: RecordedRun, { startMs, endMs }: Span, counts: Filter = () => true) {
  const answers = [];
  for (const operation of run.history.operations()) {
    if (isCompaction(operation) || !counts(operation)) continue;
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
export const defragmentedMs = (run: RecordedRun, silence: Silence): number =>
  defragmentations(run)
    .filter(({ member }) => member === silence.member)
    .reduce((sum, done) => sum + overlapMs(done, silence), 0);
