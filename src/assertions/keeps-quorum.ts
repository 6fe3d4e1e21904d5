import { votersAt } from '../facts/cluster.ts';
import { quorum } from '../facts/quorum.ts';
import { formatDuration } from '../lib/duration.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { atTime, defineCheck, type Findings, measurement } from './assertion.ts';
import { wasRemoved } from './evidence/caused-exits.ts';
import { onceAnswering } from './evidence/once-answering.ts';
import { type QuorumSpan, quorumSpans } from '../facts/quorum-spans.ts';
import { withoutStates } from './evidence/without-quorum.ts';

/**
 * For drills that change the membership. A voter counts towards the quorum from the moment etcd
 * acknowledged that it was added, whether or not it ever starts; a learner does not. While a voter starts, it is not up.
 */
export const keepsQuorum = defineCheck('keeps-quorum', 'A quorum of voters is always up', judge);

function judge(run: RecordedRun): Findings {
  // A voter may end before drill hears of its removal.
  const events = run.events.filter(
    (event) =>
      event.type !== 'member.state' ||
      !wasRemoved(run, event) ||
      !votersAt(run, event.t).includes(event.member),
  );
  const started = withoutStates({ ...run, events }, ['starting']);
  const spans = quorumSpans(started);
  if (spans.length < 2) return { skipped: 'No voter joined, left or went down' };
  const lowest = spans.reduce((one, other) => (other.spare < one.spare ? other : one));
  const certain = quorumSpans(untilEnded(started)).filter(({ spare }) => spare < 0);
  return {
    violations: certain.map(lost),
    gaps: quorumSpans(onceAnswering(started))
      .filter(
        ({ spare, fromMs, toMs }) =>
          spare < 0 && !certain.some((span) => span.fromMs < toMs && fromMs < span.toMs),
      )
      .map(
        ({ fromMs, toMs, voters, up }) =>
          `Only ${up} of ${voters} voters answered for ${formatDuration(toMs - fromMs)} from ${formatDuration(fromMs)} on (quorum ${quorum(voters)}), because one had just started, or was stopping`,
      ),
    counts: { voters: Math.max(...spans.map(({ voters }) => voters)) },
    measurements: [
      measurement(
        'quorum.spare',
        'Voters up beyond the quorum, at the lowest point',
        Math.max(0, lowest.spare),
        'count',
      ),
    ],
    held: `At least ${lowest.up} of ${lowest.voters} voters up (quorum ${quorum(lowest.voters)}), lowest ${atTime(lowest.fromMs)}`,
  };
}

/** The run as if members stopped only with their process: after SIGTERM, etcd may vote for several more seconds. */
function untilEnded(run: RecordedRun): RecordedRun {
  const ends = eventsOf(run, 'observation').filter(({ name }) => name === 'ended');
  const events = run.events.map((event) => {
    if (event.type !== 'member.state' || event.state !== 'stopped') return event;
    const follows = ({ member, t }: { member?: string | undefined; t: number }) =>
      member === event.member && t > event.t;
    const [ended, next] = [ends.find(follows), eventsOf(run, 'member.state').find(follows)];
    return ended && ended.t <= (next?.t ?? Infinity) ? { ...event, t: ended.t } : event;
  });
  return { ...run, events: events.toSorted((one, other) => one.t - other.t) };
}

function lost({ fromMs, toMs, voters, up }: QuorumSpan) {
  const message = `Only ${up} of ${voters} voters up for ${formatDuration(toMs - fromMs)} from ${formatDuration(fromMs)} on (quorum ${quorum(voters)})`;
  return { message, moments: [{ t: fromMs, text: `${up} of ${voters} voters up` }] };
}
