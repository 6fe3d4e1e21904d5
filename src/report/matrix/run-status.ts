import type { RunJson } from '../formats/run-json.ts';
import { failedAsExpected, type Look, lookOfOutcome } from '../looks.ts';
import { failuresOf } from '../model/checks.ts';
import { type AcceptedBug, explain } from './accepted.ts';
import { isControl, type RunResult } from './results.ts';

/** The outcome of one run, given the accepted bugs. They excuse failed checks, but nothing else that went wrong. */
export function statusOf(
  run: RunJson,
  bugs: readonly AcceptedBug[],
): RunJson['outcome'] | 'accepted' {
  const { outcome, apartFromChecks } = run;
  // It is about the checks, not about bugs.
  if (outcome === 'unhealed' || isControl(run)) return outcome;
  const { bugs: found, open, unknown } = explain(run, bugs);
  if (open.length > 0) return 'violated';
  if (outcome !== 'violated' || found.length === 0) return outcome;
  return apartFromChecks ?? (unknown.length > 0 ? 'inconclusive' : 'accepted');
}

/** Whether a run passed, or failed as a control run must. */
export function endedWell(run: RunJson, bugs: readonly AcceptedBug[]): boolean {
  const status = statusOf(run, bugs);
  return isControl(run) ? status === 'violated' : status === 'held' || status === 'accepted';
}

/** The word that the report of this run has. */
export const lookOfRun = (run: RunJson): Look =>
  isControl(run) && run.outcome === 'violated'
    ? failedAsExpected
    : lookOfOutcome({ kind: run.outcome, reasons: run.reasons });

/** Why a run did not pass, else what its first check found. */
export function findingOf({ json }: RunResult, bugs: readonly AcceptedBug[] = []): string {
  const status = statusOf(json, bugs);
  const { finding } = explain(json, bugs);
  if (status === 'violated' && finding !== undefined) return finding;
  const { verdicts, reasons, headline } = json;
  const [reason] = reasons;
  // What ended a run early is also why checks lack evidence, and what was not removed needs action first.
  if (reason !== undefined && ['inconclusive', 'error', 'unhealed'].includes(status)) return reason;
  const sought =
    status === 'held' || status === 'inconclusive'
      ? verdicts.find((verdict) => verdict.status === status)
      : failuresOf(verdicts)[0];
  return sought?.summary ?? reason ?? headline;
}
