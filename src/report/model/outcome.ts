import { withControl } from '../../record/control.ts';
import { type JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict } from '../../record/verdict.ts';

/** How a run ended. `died`: drill was killed, so the journal has no last event. */
export interface RunOutcome {
  readonly kind: JournalEventOf<'run.ended'>['outcome'] | 'died';
  /** Absent if drill was killed. */
  readonly exitCode?: number;
  readonly reasons: readonly string[];
  /** The outcome that `reasons` alone would give, if the checks found worse. */
  readonly apartFromChecks?: JournalEventOf<'run.ended'>['outcome'] | undefined;
}

export function outcomeOf(run: RecordedRun): RunOutcome {
  const ended = eventsOf(run, 'run.ended').at(-1);
  if (ended !== undefined) {
    const [started = {}] = eventsOf(run, 'run.started');
    const verdicts = eventsOf(run, 'verdict').map(({ verdict }) => verdict);
    // Older journals call a control run `held` if it passed, and `violated` whatever failed.
    const corrected = withControl(ended, verdicts, started);
    const { outcome: kind, exitCode, reasons, apartFromChecks } = corrected;
    return { kind, exitCode, reasons, ...(apartFromChecks && { apartFromChecks }) };
  }
  const lost = lostByKill(eventsOf(run, 'verdict'));
  return { kind: 'died', reasons: [`drill was killed during the run, so ${lost}.`] };
}

/** What a killed run lacks, given the results of checks in its journal. */
export const lostByKill = (results: readonly unknown[]): string =>
  results.length === 0
    ? 'nothing was checked'
    : 'results of checks or of the cleanup may be missing';

/** Whether the run passed, or only checks say why not. Otherwise reports must show the outcome itself. */
export const isExplained = ({
  outcome,
  verdicts,
}: {
  readonly outcome: RunOutcome;
  readonly verdicts: readonly Verdict[];
}): boolean =>
  outcome.kind === 'held' ||
  (outcome.reasons.length === 0 && verdicts.some(({ status }) => status === outcome.kind));

/** The reasons that a report must show beside the headline. */
export const furtherReasons = ({
  outcome,
  headline,
}: {
  readonly outcome: RunOutcome;
  readonly headline: string;
}): string[] =>
  outcome.reasons.filter((reason) => !headline.toLowerCase().includes(reason.toLowerCase()));
