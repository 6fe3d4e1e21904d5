import { type Fault, faultsOf } from '../../facts/faults.ts';
import { upAt } from '../../facts/quorum-spans.ts';
import { listed } from '../../lib/listed.ts';
import type { Cut } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { effectAt, votersAt } from '../../facts/cluster.ts';
import type { CutWindow } from './cut-windows.ts';

type Times = Pick<Fault, 'injectingMs' | 'revertedMs'> & { readonly isReset?: boolean };

/**
 * Names the faults that flap, stall a disk, or drop or delay packets, and may explain a time without a leader: with them
 * and `cuts`, a majority was never certain for longer than `limitMs`. Or names a new voter that the majority waited for.
 */
export function noMajority(
  run: RecordedRun,
  { fromMs, toMs, limitMs }: Readonly<Record<'fromMs' | 'toMs' | 'limitMs', number>>,
  cuts: readonly CutWindow[],
): string | undefined {
  const newcomer = neededNewcomer(run, toMs - limitMs);
  if (newcomer) return `the quorum needed ${newcomer}, which may still have been starting`;
  // Links that served a leader for that long after the revert have recovered.
  const meets = (each: Times) => each.injectingMs < toMs && fromMs < each.revertedMs + limitMs;
  const lossy = faultsOf(run)
    .flatMap((fault) => unsteadyCuts(run, fault))
    .filter(meets);
  // A fault that came and went between two phases is in none of `cuts`.
  const unphased = faultsOf(run).flatMap(({ cut, injectingMs, revertedMs }) =>
    cut
      ? { cut, injectingMs, revertedMs, isReset: true, effect: effectAt(run, injectingMs, cut) }
      : [],
  );
  // The election after a cut without any quorum is due only after its revert, and clients do not vote.
  const beside = [...cuts, ...unphased].filter(
    (each) =>
      meets(each) && each.effect.leadership.kind !== 'impossible' && each.cut.scope !== 'client',
  );
  const isDoubtful = (t: number): boolean => {
    const isActive = (each: Times) => each.injectingMs <= t && t < backoffEndMs(each);
    const losses = lossy.filter(isActive).map(({ cut }) => cut);
    const all = [...losses, ...beside.filter(isActive).map(({ cut }) => cut)];
    return (
      losses[0] !== undefined &&
      effectAt(run, t, joined(losses[0], all)).leadership.kind === 'impossible'
    );
  };
  const changes = [...lossy, ...beside]
    .flatMap((each) => [each.injectingMs, backoffEndMs(each)])
    .filter((t) => fromMs < t && t < toMs);
  const moments = [fromMs, ...changes.toSorted((one, other) => one - other), toMs];
  let certainSinceMs = fromMs;
  for (const [index, endMs] of moments.slice(1).entries()) {
    if (isDoubtful(moments[index] ?? fromMs)) certainSinceMs = endMs;
    else if (endMs - certainSinceMs > limitMs) return undefined;
  }
  return certainSinceMs > fromMs
    ? `${listed([...new Set(lossy.map(({ title }) => `"${title}"`))])} may have left no member a majority`
    : undefined;
}

/** A new voter starts Raft only when it has asked every member about the cluster, and waits for those that are down. */
function neededNewcomer(run: RecordedRun, atMs: number): string | undefined {
  const voters = votersAt(run, atMs);
  const up = voters.filter((voter) => upAt(run, atMs).has(voter));
  const isNew = (voter: string): boolean => {
    const own = eventsOf(run, 'membership').filter(
      ({ t, member }) => member === voter && t <= atMs,
    );
    const added = own[own.findLastIndex(({ standing }) => standing === 'out') + 1];
    return (
      added !== undefined &&
      !eventsOf(run, 'view').some(
        ({ t, member, reachable }) => member === voter && reachable && added.t <= t && t <= atMs,
      )
    );
  };
  return up.filter((voter) => !isNew(voter)).length > voters.length / 2
    ? undefined
    : up.find(isNew);
}

function unsteadyCuts(run: RecordedRun, fault: Fault) {
  const { title, cause, targets, lossy, flaps, spells, injectingMs, revertedMs } = fault;
  if (lossy) return [{ title, cut: lossy, injectingMs, revertedMs }];
  // A cut that takes the quorum by itself is judged with its backoff.
  if (fault.cut && fault.cut.scope !== 'client' && fault.naturalRevert)
    return effectAt(run, injectingMs, fault.cut).leadership.kind === 'impossible'
      ? []
      : [
          {
            title,
            cut: fault.cut,
            injectingMs: fault.endsMs,
            revertedMs: backoffEndMs(fault),
            isReset: true,
          },
        ];
  // A member that cannot sync cannot vote.
  const stalled: Cut = { links: [], scope: 'peer', down: [...targets], leader: null, term: 0 };
  const cut = cause === 'disk-stall' ? stalled : flaps;
  if (cut === undefined || cut.scope === 'client') return [];
  return spells.map((spell) => ({
    title,
    cut,
    injectingMs: spell.injectingMs,
    revertedMs: spell.endsMs,
    isReset: !fault.naturalRevert,
  }));
}

const joined = (first: Cut, all: readonly Cut[]): Cut => ({
  ...first,
  scope: 'peer',
  links: all.flatMap(({ links }) => links),
  down: all.flatMap(({ down = [] }) => down),
});

/** After the revert, the backoff of TCP may last as long as the fault did. */
export const backoffEndMs = ({ injectingMs, revertedMs, isReset }: Times): number =>
  isReset ? revertedMs : 2 * revertedMs - injectingMs;
