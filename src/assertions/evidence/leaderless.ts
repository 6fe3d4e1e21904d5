import { electionsOf } from '../../facts/elections.ts';
import { faultsOf } from '../../facts/faults.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { membersAt, votersAt } from '../../facts/cluster.ts';
import type { CutWindow } from './cut-windows.ts';
import { timesWithoutLeader, type LeaderlessStretch } from './leader-view.ts';
import { lostForGoodMs, quorumCut, quorumStopped } from './without-quorum.ts';

/** A time without a leader that is longer than an election may take. */
export interface LeaderlessSpan {
  readonly fromMs: number;
  readonly lastedMs: number;
}

/**
 * The times longer than `boundMs` without a leader although one was possible. Excluded are the start of the
 * cluster, cuts that make a leader impossible, until the next election (which is judged with the cut), times in which drill
 * had stopped a majority, and cuts from clients during which drill cannot reach a majority.
 */
export function leaderlessSpans(run: RecordedRun, cuts: readonly CutWindow[], boundMs: number) {
  const elections = electionsOf(run);
  const hopeless = cuts
    .filter(({ effect }) => effect.leadership.kind === 'impossible')
    .map(({ injectingMs, endsMs, revertedMs, naturalRevert, continues, doubts }) => {
      // One that was found gone may still have had a part of its effect.
      if (continues || (doubts.length > 0 && !naturalRevert))
        return { injectingMs, endsMs: revertedMs, revertedMs };
      const next = elections.find(({ t }) => t >= endsMs);
      return { injectingMs, endsMs, revertedMs: next?.t ?? Infinity };
    });
  const hidden = [
    ...cuts.filter((cut) => hidesMajority(run, cut)),
    // What a cut did that was not verified is unknown.
    ...faultsOf(run)
      .filter(({ cut, doubts }) => cut !== undefined && doubts.length > 0)
      .map(({ injectingMs, overMs }) => ({ injectingMs, revertedMs: overMs })),
    ...[...quorumCut(run), ...quorumStopped(run)].map(({ startMs, endMs }) => ({
      injectingMs: startMs,
      revertedMs: endMs,
    })),
    // These spans end with the load, but members are asked after it, too.
    { injectingMs: lostForGoodMs(run), revertedMs: Infinity },
  ];
  const proven: LeaderlessSpan[] = [];
  // Too few members answered to rule out a leader.
  const unknown: LeaderlessSpan[] = [];
  for (const { fromMs, toMs, atStart, stretches } of timesWithoutLeader(run)) {
    if (atStart) continue;
    const met = hopeless.filter((cut) => cut.injectingMs <= toMs && fromMs <= cut.endsMs);
    const left = stretches.flatMap((stretch) => uncovered(stretch, [...hidden, ...met]));
    const long = left.filter((each) => each.proven && lasted(each) > boundMs);
    proven.push(...long.map((each) => ({ fromMs: each.fromMs, lastedMs: lasted(each) })));
    const [first] = left;
    const lastedMs = left.reduce((sum, each) => sum + lasted(each), 0);
    if (first !== undefined && long.length === 0 && lastedMs > boundMs)
      unknown.push({ fromMs: first.fromMs, lastedMs });
  }
  return { proven, unknown };
}

/** drill asks members as a client does, so it cannot reach those that are cut off from clients. */
function hidesMajority(run: RecordedRun, { cut, injectingMs }: CutWindow): boolean {
  const voters = votersAt(run, injectingMs);
  const members = membersAt(run, injectingMs);
  const asked = voters.filter(
    (voter) =>
      !cut.down?.includes(voter) &&
      !cut.links.some(([from, to]) => to === voter && !members.includes(from)),
  );
  return asked.length <= voters.length / 2;
}

/** The parts of a stretch outside the cuts. */
const uncovered = (
  stretch: LeaderlessStretch,
  cuts: readonly Pick<CutWindow, 'injectingMs' | 'revertedMs'>[],
): LeaderlessStretch[] =>
  cuts.reduce(
    (left, { injectingMs, revertedMs }) =>
      left.flatMap((each) =>
        [
          { ...each, toMs: Math.min(each.toMs, injectingMs) },
          { ...each, fromMs: Math.max(each.fromMs, revertedMs) },
        ].filter((part) => lasted(part) > 0),
      ),
    [stretch],
  );

const lasted = ({ fromMs, toMs }: LeaderlessStretch): number => toMs - fromMs;
