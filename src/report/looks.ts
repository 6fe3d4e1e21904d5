import { controlPassed, controlStrayed } from '../record/control.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import type { Verdict } from '../record/verdict.ts';
import type { RunOutcome } from './model/outcome.ts';
import { isOnlyMeasured } from './model/probes.ts';

/** How outcomes are shown, never by colour alone. `tone` is a CSS class. */
export interface Look {
  readonly word: string;
  readonly mark: string;
  readonly tone: 'good' | 'bad' | 'open' | 'idle';
}

export const outcomeLook: Record<RunOutcome['kind'], Look> = {
  held: { word: 'Passed', mark: '✓', tone: 'good' },
  violated: { word: 'Failed', mark: '✗', tone: 'bad' },
  inconclusive: { word: 'Inconclusive', mark: '?', tone: 'open' },
  error: { word: 'Could not run', mark: '!', tone: 'bad' },
  interrupted: { word: 'Interrupted', mark: '‖', tone: 'open' },
  unhealed: { word: 'Cleanup failed', mark: '!', tone: 'bad' },
  died: { word: 'Died', mark: '!', tone: 'bad' },
};

/** How a run is shown by its outcome alone. A control run that did not fail as it must looks different. */
export function lookOfOutcome({ kind, reasons }: Pick<RunOutcome, 'kind' | 'reasons'>): Look {
  const bad = (word: string): Look => ({ ...outcomeLook.violated, word });
  if (kind !== 'inconclusive') return outcomeLook[kind];
  if (reasons.includes(controlPassed)) return bad('Passed, but had to fail');
  if (reasons.includes(controlStrayed)) return bad('Failed, but not as expected');
  return outcomeLook[kind];
}

export const failedAsExpected: Look = { ...outcomeLook.held, word: 'Failed as expected' };

/** A control run must fail, so its result reads the other way round. */
export const runLook = (
  outcome: RunOutcome,
  { control }: Pick<JournalEventOf<'run.started'>, 'control'>,
): Look =>
  control !== undefined && outcome.kind === 'violated' ? failedAsExpected : lookOfOutcome(outcome);

export const lookOfVerdict = (verdict: Verdict): Look =>
  isOnlyMeasured(verdict)
    ? { ...verdictLook['not-exercised'], word: 'measured' }
    : verdictLook[verdict.status];

export const verdictLook: Record<Verdict['status'], Look> = {
  held: { word: 'passed', mark: '✓', tone: 'good' },
  violated: { word: 'failed', mark: '✗', tone: 'bad' },
  inconclusive: { word: 'inconclusive', mark: '?', tone: 'open' },
  'not-exercised': { word: 'skipped', mark: '–', tone: 'idle' },
};
