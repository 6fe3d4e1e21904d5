import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { readingAll } from './evidence/unreadable.ts';

/**
 * Guards the other checks of a drill that tests one chain of events: passes only if the drill verified each
 * time that it happened (`trigger` observations). Never fails: otherwise the run is inconclusive.
 */
export const triggered = defineCheck(
  'triggered',
  'The situation this drill tests did occur',
  readingAll('trigger', judge),
);

function judge(run: RecordedRun): Findings {
  const triggers = observed(run, 'trigger');
  const evidence = (proved: boolean): string[] =>
    triggers.filter((trigger) => trigger.proved === proved).map((trigger) => trigger.evidence);
  const gaps = triggers.length === 0 ? ['The drill ended before it could check'] : evidence(false);
  const counts = { looks: triggers.length, proved: evidence(true).length };
  return { gaps, counts, held: evidence(true).join('; ') };
}
