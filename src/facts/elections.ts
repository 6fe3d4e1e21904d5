import { epochAt } from '../record/history/epoch.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, perRun, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Span } from './span.ts';

type Election = JournalEventOf<'elected'>;

/**
 * The elections of a run: from the members' logs, and on a running cluster also the one before drill followed the logs.
 * Where drill cannot read every log, or `--log-level=warn` leaves elections out, the first report by most members stands
 * for an election. A report can be seconds late, so in a cluster that drill started it stands for none.
 */
export const electionsOf = perRun((run: RecordedRun): readonly Election[] => {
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
});

/** The time from the election of a leader until the next election. */
export interface Reign extends Span {
  readonly member: string;
  readonly term: number;
  /** Terms start again in each epoch. */
  readonly epoch: number;
  /** If false, no log records its election, and it starts when most members reported it. */
  readonly isLogged: boolean;
  /** When most members first reported it, if they did. */
  readonly reportedMs: number | undefined;
  /** The scenario transferred leadership to it. */
  readonly wasAskedFor: boolean;
}

/** Every leader that a log or most members tell of, in order. */
export const reignsOf = perRun((run: RecordedRun): readonly Reign[] => {
  const logged = electionsOf(run);
  const reported = reportedElections(run);
  const unlogged = reported.filter((report) => !logged.some(inTermOf(run, report)));
  // A second leader in a term is for `one-leader-per-term` to judge.
  const all = [...logged, ...unlogged]
    .toSorted((one, other) => one.t - other.t)
    .filter((election, nth, sorted) => sorted.findIndex(inTermOf(run, election)) === nth);
  return all.map((election, nth) => ({
    member: election.member,
    term: election.term,
    epoch: epochAt(run.history.epochStarts ?? [], election.t),
    startMs: election.t,
    endMs: all[nth + 1]?.t ?? Infinity,
    isLogged: logged.includes(election),
    reportedMs: reported.find(inTermOf(run, election))?.t,
    wasAskedFor: wasAskedFor(run, election),
  }));
});

/** `--election-timeout` of the members, or its default. */
export const electionTimeoutMs = (run: RecordedRun): number =>
  Number(eventsOf(run, 'run.started')[0]?.spec['electionMs'] ?? 1000);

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
