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

/** Older journals record a transfer when it begins. */
const transfersOf = (run: RecordedRun) =>
  eventsOf(run, 'observation').flatMap(({ name, member, data, t }) =>
    name === 'transfer' ? { member, beganMs: Number(data['beganMs'] ?? t) } : [],
  );

type Transfer = ReturnType<typeof transfersOf>[number];

const follows = ({ member, beganMs }: Transfer, elected: Election): boolean =>
  member === elected.member &&
  beganMs >= elected.t - transferMs.before &&
  beganMs <= elected.t + transferMs.after;

/** Whether the scenario transferred leadership to this member. One transfer explains one election. */
export const wasAskedFor = (run: RecordedRun, elected: Election): boolean =>
  transfersOf(run).some(
    (transfer) =>
      follows(transfer, elected) &&
      !eventsOf(run, 'elected').some(
        (other) => other.term < elected.term && follows(transfer, other),
      ),
  );

/** Whether `t` lies between the start of a successful transfer and the first report of its new leader. */
export const isInTransfer = (run: RecordedRun, t: number): boolean =>
  electionsOf(run).some((elected) => {
    const transfer = transfersOf(run).find((each) => follows(each, elected));
    if (transfer === undefined || !wasAskedFor(run, elected)) return false;
    const reportedMs = reportsOf(run).find(inTermOf(run, elected))?.t ?? elected.t;
    return t === elected.t || (transfer.beganMs <= t && t <= reportedMs);
  });

/** A transfer that may have led to the election at `t`: its target campaigned, which takes a term, and did not win. */
export function failedTransfer(
  run: RecordedRun,
  t: number,
  withinMs: number,
): Transfer | undefined {
  const elections = electionsOf(run).filter((elected) => elected.t <= t);
  const [earlier, next] = elections.slice(-2);
  if (earlier === undefined || next === undefined || next.term <= earlier.term + 1)
    return undefined;
  return transfersOf(run).find(
    (transfer) =>
      transfer.member !== earlier.member &&
      t - withinMs <= transfer.beganMs &&
      transfer.beganMs <= t &&
      !elections.some((elected) => follows(transfer, elected)),
  );
}
