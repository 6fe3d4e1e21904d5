import { electionsOf, wasAskedFor } from '../../facts/elections.ts';
import { formatDuration } from '../../lib/duration.ts';
import { listed } from '../../lib/listed.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';
import type { CutWindow } from './cut-windows.ts';
import { apartFromBackoff, needless } from './election-bound.ts';
import { electionAfterEnd, isJudgedLater, isDueLater, quorumBack } from './election-start.ts';
import { afterQuorum, since, timeOf } from './election-time.ts';
import { hadResigned } from './leader-view.ts';
import { hindrances, needlessElections, successor } from './needless-elections.ts';
import { tooLate } from './stalls.ts';
import { unwatched, unwatchedEnd } from './unwatched.ts';

export interface ElectionFinding {
  readonly broken: readonly (Violation | string)[];
  readonly gaps: readonly string[];
  /** The summary if everything is as expected. */
  readonly held: string;
  /** When the timed election happened. Terms do not identify it, because a restore resets them. */
  readonly electedMs?: number;
  /** From the cut, or the end of its heal, to the election that it required. */
  readonly electionMs?: number;
  /** That time is only a bound. */
  readonly about?: 'at most' | 'at least';
  /** How long it may take. */
  readonly limitMs?: number;
  /** From the same moment until a majority reported the new leader. */
  readonly seenMs?: number;
}

export function judgeElections(run: RecordedRun, cut: CutWindow, boundMs: number): ElectionFinding {
  const { leadership } = cut.effect;
  switch (leadership.kind) {
    case 'untouched': {
      const [elected] = electionsDuring(run, cut);
      return {
        broken: elected === undefined ? [] : replaced(run, cut, elected, boundMs),
        gaps: [],
        held: `No election needed: "${cut.title}" cuts off only clients`,
      };
    }
    case 'kept':
      return judgeKept(run, cut, leadership.leader, boundMs);
    case 'moves':
      return judgeMove(run, cut, leadership, boundMs);
    case 'impossible':
      return judgeImpossible(run, cut, boundMs);
  }
}

function judgeKept(
  run: RecordedRun,
  cut: CutWindow,
  leader: string,
  boundMs: number,
): ElectionFinding {
  const [first] = electionsDuring(run, cut);
  if (first !== undefined && wasAskedFor(run, first)) {
    const held = `Leadership was transferred to ${first.member}, term ${first.term}`;
    return { broken: replaced(run, cut, first, boundMs), gaps: [], held };
  }
  const hindered = first === undefined ? [] : hindrances(run, cut, first.t, boundMs);
  if (hindered.length > 0) return { broken: [], gaps: hindered, held: '' };
  const { term } = cut.cut;
  const surprises = electionsDuring(run, cut).map((elected) =>
    needless(
      run,
      `Needless election ${since(cut.injectedMs, elected.t)} after "${cut.title}": ${elected.member}, term ${elected.term}, though ${leader} had a quorum`,
      elected.t,
    ),
  );
  const seen = firstLeaderSeen(run, cut, cut.injectingMs);
  // A report can be seconds late, so that election may be from before the cut.
  if (surprises.length === 0 && seen !== undefined && seen.t < cut.endsMs)
    return { broken: [], gaps: [neverLogged(seen)], held: '' };
  const reign = { leader, term, sinceMs: cut.injectedMs };
  if (surprises.length === 0) surprises.push(...needlessElections(run, cut, reign, boundMs));
  const next = successor(run, cut, reign, boundMs);
  const { stranded } = cut.effect;
  const without = stranded.length === 0 ? '' : `; ${listed(stranded)} had no leader`;
  return {
    broken: surprises,
    gaps: [...unwatched(run, leader, term), ...unwatchedEnd(run)],
    held: next
      ? `Leader unchanged during ${cut.continues ? 'this phase' : 'the fault'}: ${leader}, term ${term}${without}; ${next.member} was elected ${since(cut.endsMs, next.t)} later (term ${next.term})`
      : `Leader unchanged: ${leader}, term ${term}${without}`,
  };
}

function judgeMove(
  run: RecordedRun,
  cut: CutWindow,
  { from, to }: { readonly from: string | null; readonly to: readonly string[] },
  boundMs: number,
): ElectionFinding {
  const lost = from === null || cut.effect.down.includes(from);
  const what = lost ? `"${cut.title}"` : `${from} was cut off`;
  const elections = electionsDuring(run, cut);
  const broken = outsiders(run, cut);
  const elected =
    elections.find(({ member }) => to.includes(member)) ??
    (lost ? electionAfterEnd(run, cut, boundMs) : undefined);
  const seen = firstLeaderSeen(run, cut, cut.injectingMs);
  if (elected === undefined && seen !== undefined && seen.t <= cut.endsMs)
    return { broken, gaps: [neverLogged(seen)], held: '' };
  const reports = reportsFrom(run, cut.injectedMs).filter(({ t }) => t < cut.endsMs);
  const back = from === null ? leaderBack(run, cut, reports) : undefined;
  if (elected === undefined && back !== undefined)
    return judgeBack(back, broken, cut.injectedMs, boundMs);
  if (elected === undefined) {
    const lastedMs = cut.endsMs - cut.injectedMs;
    if (lastedMs >= boundMs) {
      const none = `No new leader in ${formatDuration(lastedMs)} (limit ${formatDuration(boundMs)}) after ${what}, though ${listed(to)} had a quorum`;
      const late = tooLate(none, { sinceMs: cut.injectedMs, tookMs: lastedMs, limitMs: boundMs });
      return { broken: [...broken, late], gaps: [], held: '' };
    }
    const short = `No election during "${cut.title}", but it lasted ${formatDuration(lastedMs)} and an election may take ${formatDuration(boundMs)}`;
    return { broken, gaps: isDueLater(run, cut, boundMs) ? [] : [short], held: short };
  }
  const isAfterLoss = cut.followsLoss === true && from === null;
  const dueMs = cut.due?.sinceMs ?? (isAfterLoss ? cut.injectingMs : undefined);
  // The members were already electing when the fault began.
  const isUnderWay = from === null && !cut.due && !cut.followsLoss;
  const time = timeOf(elected, boundMs, {
    fromMs: (from === null ? dueMs : cut.ledMs) ?? cut.injectedMs,
    byMs: cut.injectedMs,
    say: isAfterLoss
      ? afterQuorum
      : (took) => `New leader in ${took}${isUnderWay ? ' or more' : ''}`,
    doubt:
      cut.due || isAfterLoss
        ? 'the faults changed meanwhile'
        : `it is unknown when "${cut.title}" took effect`,
  });
  broken.push(...time.late);
  if (broken.length === 0) broken.push(...replaced(run, cut, elected, boundMs));
  const gaps = seen === undefined ? [neverReported(elected)] : [];
  return {
    ...time.finding,
    ...(isUnderWay && time.finding.held !== '' && { about: 'at least' }),
    broken,
    gaps: [...gaps, ...time.gaps],
    ...seenAfter(time.sinceMs, seen),
  };
}

function judgeImpossible(run: RecordedRun, whole: CutWindow, boundMs: number): ElectionFinding {
  const { cut, backoffMs } = apartFromBackoff(whole);
  const broken = outsiders(run, cut);
  if (isJudgedLater(run, whole))
    return { broken, gaps: [], held: `No leader possible during "${cut.title}"` };
  const never = `"${cut.title}" was never reverted, so no election could follow`;
  if (cut.revertedMs === Infinity) return { broken, gaps: [never], held: '' };
  const limitMs = boundMs + backoffMs;
  const elected = electionsFrom(run, cut, cut.endsMs)[0];
  // A leader that was paused, or that lacked its quorum for less than an election timeout, goes on.
  const back = leaderBack(run, cut, reportsFrom(run, cut.revertedMs));
  const isUnrelated =
    elected === undefined || elected.t > cut.revertedMs + limitMs || wasAskedFor(run, elected);
  if (back !== undefined && isUnrelated) return judgeBack(back, broken, cut.revertedMs, limitMs);
  const seen = firstLeaderSeen(run, cut, cut.endsMs);
  if (elected === undefined && seen !== undefined)
    return { broken, gaps: [neverLogged(seen)], held: '' };
  if (elected === undefined) {
    const watchedMs = (run.events.at(-1)?.t ?? 0) - cut.revertedMs;
    const none = `No new leader in the ${formatDuration(watchedMs)} after "${cut.title}" was reverted`;
    const told = `${none} (limit ${formatDuration(limitMs)})`;
    const late = tooLate(told, { sinceMs: cut.revertedMs, tookMs: watchedMs, limitMs });
    return watchedMs >= limitMs
      ? { broken: [...broken, late], gaps: [], held: '' }
      : {
          broken,
          gaps: [`${none}, but an election may take ${formatDuration(limitMs)}`],
          held: '',
        };
  }
  const { fromMs, byMs } = quorumBack(run, cut);
  // Links work again before drill has verified that. TCP's backoff does not count.
  const isByRevert = fromMs === cut.revertedMs && !cut.naturalRevert && backoffMs === 0;
  const time = timeOf(elected, limitMs, {
    fromMs: elected.t < fromMs || isByRevert ? cut.endsMs : fromMs,
    byMs,
    say: afterQuorum,
    doubt: `it is unknown ${isByRevert ? 'when the revert took effect' : 'how long the members took to start'}`,
  });
  const gaps = seen === undefined ? [neverReported(elected)] : [];
  return {
    ...time.finding,
    broken: [...broken, ...time.late],
    gaps: [...gaps, ...time.gaps],
    ...seenAfter(time.sinceMs, seen),
  };
}

type LeaderReport = JournalEventOf<'leader'>;

/** The leader's own report may come after those of the others. */
const answersWithinMs = 500;

/** The leader of before, if most members report it without an election. */
const leaderBack = (run: RecordedRun, cut: CutWindow, reports: readonly LeaderReport[]) =>
  reports.find(
    ({ leader, term, t }) =>
      leader !== null &&
      term === cut.cut.term &&
      !hadResigned(run, leader, cut.injectingMs, t + answersWithinMs),
  );

/** What most members report at `fromMs` and later, until a new cluster restarts the terms. */
function reportsFrom(run: RecordedRun, fromMs: number): LeaderReport[] {
  const next = run.history.epochStarts?.find(({ startedMs }) => startedMs > fromMs);
  const reports = eventsOf(run, 'leader').filter(({ t }) => t < (next?.startedMs ?? Infinity));
  const first = reports.findLastIndex(({ t }) => t <= fromMs);
  return reports
    .slice(Math.max(0, first))
    .map((report) => ({ ...report, t: Math.max(report.t, fromMs) }));
}

function judgeBack(
  { leader, t }: LeaderReport,
  broken: ElectionFinding['broken'],
  sinceMs: number,
  limitMs: number,
): ElectionFinding {
  const tookMs = Math.max(0, t - sinceMs);
  const held =
    tookMs === 0
      ? `${leader} still led when the quorum returned`
      : `${leader} led again after ${formatDuration(tookMs)} (limit ${formatDuration(limitMs)})`;
  const late = tooLate(held, { sinceMs, tookMs, limitMs });
  return { broken: tookMs > limitMs ? [...broken, late] : broken, gaps: [], held };
}

const electionsDuring = (run: RecordedRun, cut: CutWindow): JournalEventOf<'elected'>[] =>
  electionsFrom(run, cut, cut.injectingMs).filter(({ t }) => t < cut.endsMs);

function electionsFrom(
  run: RecordedRun,
  cut: CutWindow,
  fromMs: number,
): JournalEventOf<'elected'>[] {
  return electionsOf(run).filter(({ t, term }) => t >= fromMs && term > cut.cut.term);
}

/** A member may report the new leader before the new term. */
const firstLeaderSeen = (
  run: RecordedRun,
  cut: CutWindow,
  fromMs: number,
): JournalEventOf<'leader'> | undefined =>
  eventsOf(run, 'leader').find(
    ({ t, leader, term }) => t >= fromMs && leader !== null && term > cut.cut.term,
  );

const seenAfter = (sinceMs: number, seen: JournalEventOf<'leader'> | undefined) =>
  seen === undefined ? {} : { seenMs: Math.max(0, seen.t - sinceMs) };

/** Whoever was elected without a quorum. While a fault is being injected, a member may still have had one. */
const outsiders = (run: RecordedRun, cut: CutWindow): (Violation | string)[] =>
  electionsDuring(run, cut)
    .filter(({ t, member }) => t >= cut.injectedMs && !cut.effect.electable.includes(member))
    .map(
      ({ t, member, term }) =>
        `${member} was elected without a quorum, ${since(cut.injectedMs, t)} after "${cut.title}" (term ${term})`,
    );

/** Elections that replaced a member which was elected during the cut. */
const replaced = (
  run: RecordedRun,
  cut: CutWindow,
  { member, term, t }: JournalEventOf<'elected'>,
  boundMs: number,
): Violation[] => needlessElections(run, cut, { leader: member, term, sinceMs: t }, boundMs);

const neverReported = ({ member, term }: JournalEventOf<'elected'>): string =>
  `${member} was elected at term ${term}, but most members never reported a new leader`;

const neverLogged = ({ leader, term }: LeaderReport): string =>
  `Most members reported ${leader} as leader at term ${term}, but no log records its election`;
