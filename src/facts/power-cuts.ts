import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { damagesData, faultsOf } from './faults.ts';
import { quorumSpans } from './quorum-spans.ts';
import { restoredAloneIn, whenReplaced } from './replaced-files.ts';

/**
 * What each cluster had that was started from the disks of a power cut, with the number of the cut from 1. Cuts with
 * files that the scenario had damaged say nothing about etcd, and are left out.
 */
export const powerCutsOf = (run: RecordedRun) =>
  observed(run, 'power-cut')
    .filter(({ atMs }) => !includesDamage(run, atMs))
    .map((found, index) => ({ ...found, cut: index + 1 }));

export type PowerCut = ReturnType<typeof powerCutsOf>[number];

/** `lost` has only the newest write of each key, so a revision that went back further lost more. */
export const mayHaveLostMore = ({ lost, revision, reached = revision }: PowerCut): boolean =>
  revision - reached > lost.length;

/** Damage that begins this soon after a cut may still get into its clone. */
const clonesWithinMs = 1000;

function includesDamage(run: RecordedRun, atMs: number): boolean {
  const states = eventsOf(run, 'member.state').filter(({ t }) => t <= atMs);
  const damages = [
    ...faultsOf(run)
      .filter(damagesData)
      .map((fault) => ({ ...fault, isDeleted: fault.traits.has('deletes-data') })),
    ...restoredAloneIn(run).map(({ member = '', t }) => ({
      isDeleted: false,
      targets: [member],
      injectingMs: t,
    })),
  ].filter(({ injectingMs }) => injectingMs <= atMs + clonesWithinMs);
  return damages.some(({ isDeleted, targets, injectingMs }) =>
    targets.some((member) => {
      const own = states.filter((change) => change.member === member);
      const since = (state: string) =>
        own.find((each) => each.t >= injectingMs && each.state === state);
      if (since('removed') || whenReplaced(run, member, injectingMs) < atMs) return false;
      // A start replaces deleted files, if it succeeds, but not corrupt ones.
      const start = isDeleted && since('starting');
      if (start && hasAnswered(run, member, start.t, atMs)) return false;
      const { state = 'running' } = own.at(-1) ?? {};
      // A killed member is part of a cut only if the quorum needs it.
      if (state === 'killed') return lacksQuorum(run, atMs);
      return state === 'running' || state === 'paused';
    }),
  );
}

const hasAnswered = (run: RecordedRun, name: string, fromMs: number, toMs: number): boolean =>
  eventsOf(run, 'view').some(
    ({ t, member, reachable }) => member === name && reachable && fromMs < t && t <= toMs,
  );

/** A member that starts is not part of a cut. */
function lacksQuorum(run: RecordedRun, atMs: number): boolean {
  const changes = eventsOf(run, 'member.state').filter(({ t }) => t <= atMs);
  const states = new Map(changes.map(({ member, state }) => [member, state]));
  const starting = [...states.values()].filter((state) => state === 'starting').length;
  return quorumSpans(run).some(
    ({ startMs, endMs, spare }) => startMs <= atMs && atMs <= endMs && spare < starting,
  );
}
