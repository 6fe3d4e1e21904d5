import { epochAt } from '../record/history/epoch.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';

type Election = JournalEventOf<'elected'>;

/**
 * The elections of a run: from the members' logs, and on a running cluster also the one before drill followed the logs.
 * Where drill cannot read every log, or `--log-level=warn` leaves elections out, the first report by most members stands
 * for an election.
 */
export function electionsOf(run: RecordedRun): Election[] {
  const logged = eventsOf(run, 'elected');
  if (run.history.began === undefined && logged.length > 0) return logged;
  const isComplete =
    logged.length > 0 &&
    eventsOf(run, 'cluster.started').every(({ members }) =>
      members.every(({ hasNoLog }) => !hasNoLog),
    );
  const reported = eventsOf(run, 'leader').flatMap(({ leader, term, t }): Election[] =>
    leader === null ? [] : [{ type: 'elected', t, member: leader, term }],
  );
  // Terms start again after a restore.
  const starts = run.history.epochStarts ?? [];
  const inTermOf = (one: Election) => (other: Election) =>
    one.term === other.term && epochAt(starts, one.t) === epochAt(starts, other.t);
  const missing = reported.filter(
    (report, index) =>
      (index === 0 || !isComplete) &&
      !logged.some(inTermOf(report)) &&
      reported.findIndex(inTermOf(report)) === index,
  );
  // The journal of a host passes lines on late.
  const dated = logged.map((election) => {
    const report = reported
      .filter(inTermOf(election))
      .find(({ member }) => member === election.member);
    return report !== undefined && report.t < election.t ? report : election;
  });
  return [...dated, ...missing].toSorted((a, b) => a.t - b.t);
}

/** As long as drill waits for one MoveLeader. The time of a log line may be a little early. */
const transferMs = { before: 2500, after: 100 };

/** Whether the scenario transferred leadership to this member. */
export const wasAskedFor = (run: RecordedRun, elected: Election): boolean =>
  eventsOf(run, 'observation').some(({ name, member, data, t }) => {
    if (name !== 'transfer' || member !== elected.member) return false;
    // Older journals record a transfer when it begins.
    const beganMs = Number(data['beganMs'] ?? t);
    const follows = ({ t: atMs }: Election): boolean =>
      beganMs >= atMs - transferMs.before && beganMs <= atMs + transferMs.after;
    // One transfer explains one election.
    const isUsedUp = (other: Election): boolean =>
      other.member === member && other.term < elected.term && follows(other);
    return follows(elected) && !eventsOf(run, 'elected').some(isUsedUp);
  });
