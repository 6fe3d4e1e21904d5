import type { Downtime } from '../facts/downtimes.ts';
import { type QuorumSpan, quorumSpans } from '../facts/quorum-spans.ts';
import { quorum } from '../facts/quorum.ts';
import { lasting, lengthOf, overlaps, type Span } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { atTime, defineCheck, type Findings, measurement } from './assertion.ts';
import { wasRemoved } from './evidence/caused-exits.ts';

/**
 * For drills that change the membership. A voter counts towards the quorum from the moment etcd
 * acknowledged that it was added, whether or not it ever starts; a learner does not. While a voter starts, it is not up.
 */
export const keepsQuorum = defineCheck('keeps-quorum', 'A quorum of voters is always up', judge);

function judge(run: RecordedRun): Findings {
  const counted = (part: (downtime: Downtime) => Span): QuorumSpan[] =>
    quorumSpans(run, (downtime) => (hasLeft(run, downtime) ? lasting(0, 0) : part(downtime)));
  const spans = counted(({ recordedMs, runningMs }) => ({ startMs: recordedMs, endMs: runningMs }));
  if (spans.length < 2) return { skipped: 'No voter joined, left or went down' };
  const lowest = spans.reduce((one, other) => (other.spare < one.spare ? other : one));
  const certain = counted(untilRunning).filter(({ spare }) => spare < 0);
  const possible = counted((downtime) => untilAnswering(run, downtime)).filter(
    (span) => span.spare < 0 && !certain.some((each) => overlaps(each, span)),
  );
  return {
    violations: certain.map((span) => ({
      message: `Only ${span.up} of ${span.voters} voters up ${told(span)}`,
      moments: [{ t: span.startMs, text: `${span.up} of ${span.voters} voters up` }],
    })),
    gaps: possible.map(
      (span) =>
        `Only ${span.up} of ${span.voters} voters answered ${told(span)}, because one had just started, or was stopping`,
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
    held: `At least ${lowest.up} of ${lowest.voters} voters up (quorum ${quorum(lowest.voters)}), lowest ${atTime(lowest.startMs)}`,
  };
}

/** A voter may end before drill hears of its removal. */
const hasLeft = (run: RecordedRun, { member, recordedMs }: Downtime): boolean =>
  eventsOf(run, 'member.state').some(
    (change) => change.member === member && change.t === recordedMs && wasRemoved(run, change),
  );

/** After SIGTERM, etcd may vote for several more seconds. */
const untilRunning = ({ state, recordedMs, endedMs, runningMs }: Downtime): Span => ({
  startMs: state === 'stopped' ? (endedMs ?? recordedMs) : recordedMs,
  endMs: runningMs,
});

/** drill asks every member ten times a second, and waits 1 s for an answer. */
const seenWithinMs = 1100;

/** A member that runs may still read its data. */
function untilAnswering(run: RecordedRun, { member, recordedMs, runningMs }: Downtime): Span {
  const views = eventsOf(run, 'view').filter((view) => view.member === member);
  // A restart may be too short to be noticed.
  const wasSilent = views.findLast(({ t }) => t <= runningMs)?.reachable !== true;
  const answered = views.find(({ t, reachable }) => wasSilent && t > runningMs && reachable);
  // etcd promotes no learner that is still reading its data.
  const promoted = eventsOf(run, 'membership').find(
    (change) => change.member === member && change.standing === 'voter' && change.t > runningMs,
  );
  const upMs = Math.min((answered?.t ?? runningMs) - seenWithinMs, promoted?.t ?? Infinity);
  return { startMs: recordedMs, endMs: Math.max(runningMs, upMs) };
}

const told = (span: QuorumSpan): string =>
  `for ${formatDuration(lengthOf(span))} from ${formatDuration(span.startMs)} on (quorum ${quorum(span.voters)})`;
