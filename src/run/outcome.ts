import { DrillError, type ExitCode, exitCode, gravity, messageOf } from '../lib/errors.ts';
import { FaultNotVerified } from '../cluster/fault.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import type { Verdict } from '../record/verdict.ts';

/** How the timeline ended. */
export type TimelineEnd =
  | { readonly kind: 'done' }
  /** Ctrl-C or SIGTERM. */
  | { readonly kind: 'interrupted' }
  | { readonly kind: 'failed'; readonly error: unknown };

export type Outcome = Pick<
  JournalEventOf<'run.ended'>,
  'outcome' | 'exitCode' | 'reasons' | 'apartFromChecks'
>;

/** Combines everything that ended the run or was found in it: the most severe wins. */
export function outcomeOf(
  timeline: TimelineEnd,
  verdicts: readonly Verdict[],
  unhealed: readonly string[],
): Outcome {
  const ends: Outcome[] = [
    ...unhealed.map((reason) => end('unhealed', [reason])),
    ...timelineEnds(timeline),
    ...verdicts.flatMap((verdict): Outcome[] => {
      if (verdict.status === 'violated') return [end('violated')];
      if (verdict.status === 'inconclusive') return [end('inconclusive')];
      return [];
    }),
  ];
  const wentOn = timeline.kind === 'done';
  if (wentOn && verdicts.every((verdict) => verdict.status === 'not-exercised'))
    ends.push(end('inconclusive', ['No check had anything to judge']));
  return gravestOf(ends);
}

/** The most severe outcome, with the reasons of all. */
export function gravestOf(ends: readonly Outcome[]): Outcome {
  const [gravest] = mostSevereFirst(ends);
  if (!gravest) return end('held');
  const { outcome, exitCode: code } = gravest;
  const [explained] = mostSevereFirst(ends.filter(({ reasons }) => reasons.length > 0));
  const isMilder = explained !== undefined && explained.outcome !== outcome;
  return {
    outcome,
    exitCode: code,
    reasons: [...new Set(ends.flatMap((each) => each.reasons))],
    ...(isMilder && { apartFromChecks: explained.outcome }),
  };
}

const mostSevereFirst = (ends: readonly Outcome[]): Outcome[] =>
  ends.toSorted((a, b) => gravity(a.exitCode) - gravity(b.exitCode));

const codes: Record<Outcome['outcome'], ExitCode> = {
  held: exitCode.held,
  violated: exitCode.violated,
  inconclusive: exitCode.inconclusive,
  error: exitCode.couldNotRun,
  interrupted: exitCode.interrupted,
  unhealed: exitCode.notRemoved,
};

export const end = (outcome: Outcome['outcome'], reasons: string[] = []): Outcome => ({
  outcome,
  exitCode: codes[outcome],
  reasons,
});

function timelineEnds(timeline: TimelineEnd): Outcome[] {
  switch (timeline.kind) {
    case 'done':
      return [];
    case 'interrupted':
      return [end('interrupted')];
    case 'failed':
      return errorsIn(timeline.error).map(failure);
  }
}

/** If reverting a fault fails after another error, both come in one `SuppressedError`. */
function errorsIn(error: unknown): unknown[] {
  if (!(error instanceof SuppressedError)) return [error];
  return [...errorsIn(error.suppressed), ...errorsIn(error.error)];
}

function failure(error: unknown): Outcome {
  if (error instanceof FaultNotVerified) {
    const reason = `The fault could not be verified: ${error.message}`;
    return end('inconclusive', [reason]);
  }
  const reasons = [messageOf(error)];
  const code = error instanceof DrillError ? error.code : exitCode.couldNotRun;
  switch (code) {
    case exitCode.violated:
      return end('violated', reasons);
    case exitCode.inconclusive:
      return end('inconclusive', reasons);
    case exitCode.notRemoved:
      return end('unhealed', reasons);
    default:
      return end('error', reasons);
  }
}
