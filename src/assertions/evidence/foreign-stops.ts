import { isStopByOthers, stoppingSince } from '../../facts/stops.ts';
import { nameList } from '../../lib/listed.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { rejoinsWithinMs } from './phase-leader.ts';

/** A check that failed only by elections and waits is inconclusive if somebody else had stopped a member at each of them. */
export function excuseForeignStops(run: RecordedRun, verdict: Verdict): Verdict {
  if (verdict.status !== 'violated') return verdict;
  const states = eventsOf(run, 'member.state');
  const stops = states
    .filter((change) => isStopByOthers(run, change))
    .map((stop) => {
      const back = states.find(({ member, t }) => member === stop.member && t > stop.t);
      const toMs = (back?.t ?? Infinity) + rejoinsWithinMs;
      return { name: stop.member, fromMs: stoppingSince(run, stop), toMs };
    });
  const stopsAt = ({ unlessStalled: span }: Violation) =>
    stops.filter(({ fromMs, toMs }) => span && fromMs <= span.toMs && span.fromMs <= toMs);
  const { violations, ...rest } = verdict;
  const causes = violations.map(stopsAt);
  if (causes.length === 0 || causes.some(({ length }) => length === 0)) return verdict;
  const summary = `${verdict.summary}, but somebody else stopped ${nameList(causes.flat())} at that time`;
  return { ...rest, status: 'inconclusive', summary };
}
