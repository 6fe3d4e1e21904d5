import { isStopByOthers, stoppingSince } from '../../facts/stops.ts';
import { nameList } from '../../lib/listed.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { rejoinsWithinMs } from './phase-leader.ts';

/** When members were stopped by somebody else, until they could have rejoined. */
export function foreignStops(run: RecordedRun) {
  const states = eventsOf(run, 'member.state');
  return states
    .filter((change) => isStopByOthers(run, change))
    .map((stop) => {
      const back = states.find(({ member, t }) => member === stop.member && t > stop.t);
      const toMs = (back?.t ?? Infinity) + rejoinsWithinMs;
      return { name: stop.member, fromMs: stoppingSince(run, stop), toMs };
    });
}

export const butStopped = (members: readonly { readonly name: string }[]): string =>
  `, but somebody else stopped ${nameList(members)} at that time`;

/** A check that failed only by elections and waits is inconclusive if somebody else had stopped a member at each of them. */
export function excuseForeignStops(run: RecordedRun, verdict: Verdict): Verdict {
  if (verdict.status !== 'violated') return verdict;
  const stops = foreignStops(run);
  const stopsAt = ({ unlessStalled: span }: Violation) =>
    stops.filter(({ fromMs, toMs }) => span && fromMs <= span.toMs && span.fromMs <= toMs);
  const { violations, ...rest } = verdict;
  const causes = violations.map(stopsAt);
  if (causes.length === 0 || causes.some(({ length }) => length === 0)) return verdict;
  return { ...rest, status: 'inconclusive', summary: verdict.summary + butStopped(causes.flat()) };
}
