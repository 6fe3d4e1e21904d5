import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { faultsOf, faultsThatDamageData } from './faults.ts';
import { quorumSpans } from './quorum-spans.ts';

/**
 * What each cluster had that was started from the disks of a power cut, with the number of the cut from 1. Cuts with
 * files that the scenario had damaged say nothing about etcd, and are left out.
 */
export const powerCutsOf = (run: RecordedRun) =>
  observed(run, 'power-cut')
    .filter(({ atMs }) => !includesDamage(run, atMs))
    .map((found, index) => ({ ...found, cut: index + 1 }));

export type PowerCut = ReturnType<typeof powerCutsOf>[number];

/** Damage that begins this soon after a cut may still get into its clone. */
const clonesWithinMs = 1000;

function includesDamage(run: RecordedRun, atMs: number): boolean {
  const states = eventsOf(run, 'member.state').filter(({ t }) => t <= atMs);
  const damages = faultsOf(run).filter(
    ({ name, injectingMs }) =>
      faultsThatDamageData.includes(name) && injectingMs <= atMs + clonesWithinMs,
  );
  return damages.some(({ name, targets, injectingMs }) =>
    targets.some((member) => {
      const own = states.filter((change) => change.member === member);
      // A start replaces deleted files, but not corrupt ones.
      const replaces = name === 'data-loss' ? 'starting' : 'removed';
      if (own.some(({ t, state }) => t >= injectingMs && state === replaces)) return false;
      const { state = 'running' } = own.at(-1) ?? {};
      // A killed member is part of a cut only if the quorum needs it.
      if (state === 'killed') return lacksQuorum(run, atMs);
      return state === 'running' || state === 'paused';
    }),
  );
}

const lacksQuorum = (run: RecordedRun, atMs: number): boolean =>
  quorumSpans(run).some(({ fromMs, toMs, spare }) => fromMs <= atMs && atMs <= toMs && spare < 0);
