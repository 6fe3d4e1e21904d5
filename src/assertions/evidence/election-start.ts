import { electionsOf } from '../../facts/elections.ts';
import { acknowledgedWrite } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { votersAt } from '../../facts/cluster.ts';
import type { CutWindow } from './cut-windows.ts';
import { isDown } from './other-stops.ts';
import { rejoinsWithinMs } from './phase-leader.ts';

/**
 * Adds to each cut the last moment at which the old leader certainly led: when the last write that it acknowledged was
 * sent, but at the earliest the start of the injection. The injection may end much later than its effect begins: on a
 * busy machine `docker kill` returns seconds after the process has died. A leader that is asked to stop turns its
 * clients away and leads for up to 7 s more, so every write until it hands over counts.
 */
export function withLastLed(run: RecordedRun, cuts: readonly CutWindow[]): CutWindow[] {
  const led = cuts.map((cut) => ({ ...cut, ledMs: Math.min(cut.injectingMs, cut.injectedMs) }));
  const lost = led
    .filter(({ effect }) => effect.leadership.kind === 'moves')
    .map((cut) => ({ cut, handedOverMs: handOverMs(run, cut) }));
  if (lost.length === 0) return led;
  for (const operation of run.history.operations()) {
    const { member, invokedMs, returnedMs } = operation;
    for (const { cut, handedOverMs } of lost)
      if (
        invokedMs > cut.ledMs &&
        invokedMs <= cut.injectedMs &&
        (member === cut.cut.leader || returnedMs < handedOverMs) &&
        acknowledgedWrite(operation)
      )
        cut.ledMs = invokedMs;
  }
  return led;
}

/** The first election after the leader was asked to stop. */
function handOverMs(run: RecordedRun, { cut, injectingMs, injectedMs }: CutWindow): number {
  const isStopped = eventsOf(run, 'member.state').some(
    ({ t, member, state }) =>
      member === cut.leader && state === 'stopped' && injectingMs <= t && t <= injectedMs,
  );
  const next = electionsOf(run).find(({ t }) => t >= injectingMs);
  return isStopped && next ? next.t : -Infinity;
}

/**
 * When an election became possible after `cut`: between these two times. A member that was down only counts as recovered
 * when it answers, which it does not without a leader. So a majority is back once it runs, and has read its data.
 */
export function quorumBack(
  run: RecordedRun,
  { cut, effect, endsMs, revertedMs }: CutWindow,
): { readonly fromMs: number; readonly byMs: number } {
  const running = new Set(votersAt(run, endsMs).filter((voter) => !effect.down.includes(voter)));
  const back = eventsOf(run, 'member.state').find(({ t, member, state }) => {
    if (t < endsMs || !effect.down.includes(member)) return false;
    if (state === 'running') running.add(member);
    else running.delete(member);
    return running.size >= effect.quorum;
  });
  if (back === undefined) return { fromMs: revertedMs, byMs: revertedMs };
  const fromMs = Math.min(back.t, revertedMs);
  // Links may have to be restored, too.
  const byMs = cut.links.length > 0 ? revertedMs : Math.min(fromMs + rejoinsWithinMs, revertedMs);
  return { fromMs, byMs };
}

/** Whether what follows `cut` is judged with a later one. Not if its end alone led to an election. */
export function isJudgedLater(run: RecordedRun, window: CutWindow): boolean {
  const { cut, continues = false, endsMs, revertedMs, nextEndsMs = -Infinity } = window;
  const elected = electionsOf(run).find(({ t, term }) => t >= endsMs && term > cut.term);
  if (!continues || elected === undefined || elected.t >= nextEndsMs) return continues;
  // The next phase times it just as well.
  if (elected.t > revertedMs && quorumBack(run, window).fromMs === revertedMs) return true;
  return hasSetback(run, endsMs, elected.t);
}

/** Whether anything happened in this time that may have put off an election. */
const hasSetback = (run: RecordedRun, fromMs: number, toMs: number): boolean =>
  [
    ...eventsOf(run, 'fault.injected'),
    ...eventsOf(run, 'fault.injecting'),
    ...eventsOf(run, 'membership'),
    ...eventsOf(run, 'member.state').filter(({ state }) => isDown(state)),
  ].some(({ t }) => fromMs <= t && t <= toMs);

/**
 * Whether a later phase judges the election that `cut` made due. A late election is judged here instead if it falls
 * between two phases, or if nothing delayed it.
 */
export function isDueLater(run: RecordedRun, window: CutWindow, boundMs: number): boolean {
  const { cut, continues = false, injectedMs, endsMs, revertedMs } = window;
  const elected = electionsOf(run).find(({ t, term }) => t >= endsMs && term > cut.term);
  const isMissed =
    elected &&
    elected.t > injectedMs + boundMs &&
    (elected.t <= revertedMs || !hasSetback(run, endsMs, elected.t));
  return continues && !isMissed;
}

/**
 * The election in time after a cut that needs one however soon it ends: the leader restarts, or the members had no quorum
 * and so no leader just before.
 */
export function electionAfterEnd(run: RecordedRun, window: CutWindow, boundMs: number) {
  const { cut, effect, injectedMs, endsMs, continues } = window;
  const elected = electionsOf(run).find(({ t, term }) => t >= endsMs && term > cut.term);
  if (elected === undefined || elected.t > injectedMs + boundMs) return undefined;
  if (continues && hasSetback(run, endsMs, elected.t)) return undefined;
  const wasRestarted = eventsOf(run, 'member.state').some(
    ({ t, member, state }) =>
      state === 'starting' && effect.down.includes(member) && endsMs <= t && t <= elected.t,
  );
  return wasRestarted || (window.followsLoss && cut.leader === null) ? elected : undefined;
}
