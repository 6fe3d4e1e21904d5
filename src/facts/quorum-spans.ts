import { quorum } from './quorum.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';

/** A time span in which the voters and their state stayed the same. */
export interface QuorumSpan {
  readonly fromMs: number;
  readonly toMs: number;
  readonly voters: number;
  /** Voters that were starting or running. */
  readonly up: number;
  /** Voters beyond the quorum; below 0 the quorum was lost. */
  readonly spare: number;
}

/** Splits the run, from the start of the cluster to the end of the load, into spans. */
export function quorumSpans(run: RecordedRun): QuorumSpan[] {
  const voters = new Set<string>();
  const up = new Set<string>();
  const learners = learnersFromStart(run);
  const endMs = eventsOf(run, 'load.ended').at(-1)?.t ?? run.events.at(-1)?.t ?? 0;
  const spans: QuorumSpan[] = [];
  let current: QuorumSpan | undefined;
  const continueTo = (t: number): void => {
    const running = [...voters].filter((voter) => up.has(voter)).length;
    if (current?.voters === voters.size && current.up === running && t < endMs) return;
    if (current !== undefined && t > current.fromMs) spans.push({ ...current, toMs: t });
    const spare = running - quorum(voters.size);
    current = { fromMs: t, toMs: endMs, voters: voters.size, up: running, spare };
  };
  for (const event of run.events) {
    if (event.t >= endMs) break;
    if (!apply(event, voters, up)) continue;
    for (const learner of learners) voters.delete(learner);
    if (voters.size > 0) continueTo(event.t);
  }
  continueTo(endMs);
  return spans;
}

/** An external cluster may have learners. Those that drill adds have a `membership` event. */
function learnersFromStart(run: RecordedRun): string[] {
  const changed = new Set(eventsOf(run, 'membership').map(({ member }) => member));
  return eventsOf(run, 'view').flatMap(({ member, learner }) =>
    learner === true && !changed.has(member) ? member : [],
  );
}

/** The members that were starting or running at `t`. */
export function upAt(run: RecordedRun, t: number): ReadonlySet<string> {
  const up = new Set<string>();
  for (const event of run.events) {
    if (event.t >= t) break;
    apply(event, new Set(), up);
  }
  return up;
}

/** Updates both sets; returns whether the event is about voters or member states. */
function apply(event: JournalEvent, voters: Set<string>, up: Set<string>): boolean {
  switch (event.type) {
    case 'cluster.started':
      for (const { name } of event.members) {
        voters.add(name);
        up.add(name);
      }
      return true;
    case 'membership':
      if (event.standing === 'voter') voters.add(event.member);
      else voters.delete(event.member);
      return true;
    case 'member.state':
      if (event.state === 'starting' || event.state === 'running') up.add(event.member);
      else up.delete(event.member);
      return true;
    default:
      return false;
  }
}
