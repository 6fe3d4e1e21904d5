import { isExternal } from '../../facts/external.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { atTime } from '../assertion.ts';
import { wasBroughtDown } from './caused-exits.ts';
import { exitReason } from './exit-reason.ts';

/** Members that served and then exited by themselves, but are not down at the end, because the drill went on with them. */
export function hiddenCrashes(run: RecordedRun): string[] {
  // There, `members-survive` is a check of every drill.
  if (isExternal(run)) return [];
  const states = eventsOf(run, 'member.state');
  return states.flatMap((change) => {
    const { member, t, detail } = change;
    if (wasBroughtDown(run, change)) return [];
    const own = states.filter((each) => each.member === member);
    const startMs = own.findLast((each) => each.state === 'starting' && each.t < t)?.t ?? 0;
    const hasServed = eventsOf(run, 'view').some(
      (view) => view.member === member && view.leader !== null && startMs <= view.t && view.t < t,
    );
    return hasServed && own.at(-1) !== change
      ? `${member} crashed ${atTime(t)}, before the drill went on: ${exitReason(detail)}`
      : [];
  });
}
