import { isDiscard, stoppingSince } from '../../facts/stops.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { wasCaused } from './caused-exits.ts';
import type { CutFault } from './cut-windows.ts';
import { leaderAfter, rejoinsWithinMs } from './phase-leader.ts';

export const goneMs = ({ endsMs, revertedMs }: CutFault): number =>
  revertedMs === Infinity ? endsMs : revertedMs;

type StateChange = JournalEventOf<'member.state'>;

/** After this time Docker kills a process that is asked to end. Older journals do not tell when it ended. */
const stopsWithinMs = 10_000;

export const isDown = (state: string): boolean =>
  !['starting', 'running', 'removed'].includes(state);

/**
 * The times in which a member was down by a step or a crash, and not by one of `cuts`. Until a stopped process has ended,
 * it may still vote and answer. A member that is paused and then killed, as by a power loss, is down once.
 */
export function otherStops(run: RecordedRun, cuts: readonly CutFault[]): CutFault[] {
  const loadEndMs = eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;
  const states = eventsOf(run, 'member.state').filter(({ t }) => t < loadEndMs);
  const isOther = ({ t, member, state }: StateChange): boolean =>
    isDown(state) &&
    !cuts.some(
      (fault) =>
        fault.cut.down?.includes(member) &&
        (fault.name !== 'pause' || state === 'paused') &&
        fault.injectingMs <= t &&
        t <= goneMs(fault),
    );
  const isPauseThenKill = (one?: StateChange, next?: StateChange) =>
    one?.state === 'paused' && next?.state === 'killed' && isOther(one) && isOther(next);
  return states.flatMap((change) => {
    const { t, member, state } = change;
    const own = states.filter((each) => each.member === member);
    const index = own.indexOf(change);
    const [before, later] = [own[index - 1], own.slice(index + 1)];
    const isDiscarded = isDiscard(run, change);
    if (!(isOther(change) || isDiscarded) || isPauseThenKill(before, change)) return [];
    const next = later[isPauseThenKill(change, later[0]) ? 1 : 0];
    const againMs = later.find((each) => each.t >= (next?.t ?? t) && isDown(each.state))?.t;
    const out = eventsOf(run, 'membership').find(
      (each) => isDiscarded && each.member === member && each.t >= t,
    );
    const endsMs = (next ?? out)?.t ?? run.events.at(-1)?.t ?? t;
    const back = eventsOf(run, 'view').find(
      (view) => view.member === member && view.t >= endsMs && view.leader !== null,
    );
    const sinceMs = stoppingSince(run, change);
    return {
      id: `${state} ${member} ${t}`,
      title: `${member} ${state}`,
      // A leader that is stopped hands over to another member first.
      isSudden: state === 'exited' ? wasCaused(run, change) : state !== 'stopped',
      injectingMs: sinceMs,
      injectedMs: Math.max(t, Math.min(deadMs(run, change, endsMs), endsMs - 1)),
      endsMs,
      revertedMs:
        next === undefined
          ? Infinity
          : Math.min(back?.t ?? Infinity, endsMs + rejoinsWithinMs, againMs ?? Infinity),
      naturalRevert: false,
      doubts: [],
      cut: { links: [], down: [member], scope: 'peer', ...leaderAfter(run, sinceMs, undefined) },
    };
  });
}

/** A kill that takes longer shows in the views. */
const killsWithinMs = 1000;

/** When a member certainly answered no more. drill records a stop or kill before it sends the signal. */
function deadMs(run: RecordedRun, { t, member, state }: StateChange, endsMs: number): number {
  const ended = eventsOf(run, 'observation').find(
    (each) => each.name === 'ended' && each.member === member && t <= each.t && each.t <= endsMs,
  );
  if (state === 'stopped') return ended?.t ?? t + stopsWithinMs;
  if (state !== 'killed' && state !== 'removed') return t;
  const gone = eventsOf(run, 'view').find(
    (view) => view.member === member && !view.reachable && t <= view.t && view.t < endsMs,
  );
  // Nobody asks a member that is being removed, so its view says little.
  const seen = state === 'killed' ? (gone ?? ended) : (ended ?? gone);
  return seen?.t ?? (endsMs - t < killsWithinMs ? endsMs : t);
}
