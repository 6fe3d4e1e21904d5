import { eventsOf, observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { amount } from '../../lib/format.ts';
import type { Findings } from '../assertion.ts';

/** Makes a check inconclusive if it had to leave out observations of this name, because one may be the failure. */
export const readingAll =
  <Options>(
    name: Parameters<typeof observed>[1],
    judge: (run: RecordedRun, options: Options) => Findings,
  ) =>
  (run: RecordedRun, options: Options): Findings => {
    const findings = judge(run, options);
    const all = eventsOf(run, 'observation').filter((event) => event.name === name);
    const left = all.length - observed(run, name).length;
    const gap = `Left out ${amount(left, `\`${name}\` observation`)} with missing or wrong fields`;
    return left === 0 ? findings : { ...findings, gaps: [gap, ...(findings.gaps ?? [])] };
  };
