import { isExternal } from '../../facts/external.ts';
import { isCrash, isStopByOthers, silentSince } from '../../facts/stops.ts';
import { nameList } from '../../lib/listed.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { wasCaused } from './caused-exits.ts';
import { rejoinsWithinMs } from './phase-leader.ts';

/** A static pod does not tell why it exits, and Docker and systemd end a slow stop with SIGKILL. */
const isUnexplained = (change: JournalEventOf<'member.state'>): boolean =>
  /^no log$|^exit code 137\b/.test(change.detail ?? '') && !isCrash(change);

export interface ForeignStop {
  readonly name: string;
  /** False if the member may also have crashed. */
  readonly isCertain: boolean;
  readonly fromMs: number;
  readonly toMs: number;
}

/** When members were, or may have been, stopped by somebody else, until they could have rejoined. */
export function foreignStops(run: RecordedRun): ForeignStop[] {
  const states = eventsOf(run, 'member.state');
  return states
    .filter(
      (change) =>
        isStopByOthers(run, change) ||
        (isUnexplained(change) && isExternal(run) && !wasCaused(run, change)),
    )
    .map((stop) => {
      const back = states.find(({ member, t }) => member === stop.member && t > stop.t);
      const isCertain = isStopByOthers(run, stop);
      // One that may have crashed and stays down excuses nothing that comes later.
      const downUntilMs = isCertain ? Infinity : stop.t;
      const toMs = (back ? loadedAtMs(run, back) : downUntilMs) + rejoinsWithinMs;
      return { name: stop.member, isCertain, fromMs: silentSince(run, stop), toMs };
    });
}

/** A member with a large database answers long after its start. One that never does has no such excuse. */
function loadedAtMs(run: RecordedRun, start: { member: string; t: number }): number {
  const views = eventsOf(run, 'view').filter(({ member }) => member === start.member);
  const dueMs = start.t + rejoinsWithinMs;
  if (views.findLast(({ t }) => t <= dueMs)?.reachable !== false) return start.t;
  return views.find(({ t, reachable }) => t > dueMs && reachable)?.t ?? start.t;
}

export const butStopped = (stops: readonly ForeignStop[]): string =>
  `, but somebody else ${stops.every(({ isCertain }) => isCertain) ? '' : 'may have '}stopped ${nameList(stops)} at that time`;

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
