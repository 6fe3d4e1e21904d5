import { epochAt } from '../record/history/epoch.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';

type Election = JournalEventOf<'elected'>;

/**
 * The elections of a run: from the members' logs, and on a running cluster also the one before drill followed the logs.
 * Where drill cannot read every log, or `--log-level=warn` leaves elections out, the first report by most members stands
 * for an election. A report can be seconds late, so in a cluster that drill started it stands for none.
 */
export function electionsOf(run: RecordedRun): Election[] {
  const logged = eventsOf(run, 'elected');
  if (run.history.began === undefined) return logged;
  const isComplete =
    logged.length > 0 &&
    eventsOf(run, 'cluster.started').every(({ members }) =>
      members.every(({ hasNoLog }) => !hasNoLog),
    );
  const reported = reportedElections(run);
  const unlogged = reported.filter((report) => !logged.some(inTermOf(run, report)));
  const missing = unlogged.filter((report) => report === reported[0] || !isComplete);
  // The journal of a host passes lines on late.
  const dated = logged.map((election) => {
    const report = reportsOf(run)
      .filter(inTermOf(run, election))
      .find(({ member }) => member === election.member);
    return report !== undefined && report.t < election.t ? report : election;
  });
  return [...dated, ...missing].toSorted((a, b) => a.t - b.t);
}

/** The first report of a leader by most members, in each term. */
export const reportedElections = (run: RecordedRun): Election[] =>
  reportsOf(run).filter((report, index, all) => all.findIndex(inTermOf(run, report)) === index);

const reportsOf = (run: RecordedRun): Election[] =>
  eventsOf(run, 'leader').flatMap(({ leader, term, t }): Election[] =>
    leader === null ? [] : [{ type: 'elected', t, member: leader, term }],
  );

/** Terms start again after a restore. */
const inTermOf =
  ({ history: { epochStarts = [] } }: RecordedRun, one: Election) =>
  (other: Election): boolean =>
    one.term === other.term && epochAt(epochStarts, one.t) === epochAt(epochStarts, other.t);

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
