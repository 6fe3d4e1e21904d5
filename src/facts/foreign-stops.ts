import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { rejoinsWithinMs } from './downtimes.ts';
import { isExternal } from './external.ts';
import { wasCaused } from './forced-exits.ts';
import type { Span } from './span.ts';
import { isCrash, isStopByOthers, silentSince } from './stops.ts';

/** A static pod does not tell why it exits, and Docker and systemd end a slow stop with SIGKILL. */
const isUnexplained = (change: JournalEventOf<'member.state'>): boolean =>
  /^no log$|^exit code 137\b/.test(change.detail ?? '') && !isCrash(change);

export interface ForeignStop extends Span {
  readonly name: string;
  /** False if the member may also have crashed. */
  readonly isCertain: boolean;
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
      const endMs = (back ? loadedAtMs(run, back) : downUntilMs) + rejoinsWithinMs;
      return { name: stop.member, isCertain, startMs: silentSince(run, stop), endMs };
    });
}

/** A member with a large database answers long after its start. One that never does has no such excuse. */
function loadedAtMs(run: RecordedRun, start: { member: string; t: number }): number {
  const views = eventsOf(run, 'view').filter(({ member }) => member === start.member);
  const dueMs = start.t + rejoinsWithinMs;
  if (views.findLast(({ t }) => t <= dueMs)?.reachable !== false) return start.t;
  return views.find(({ t, reachable }) => t > dueMs && reachable)?.t ?? start.t;
}
