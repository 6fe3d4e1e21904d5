import { atMost, type Clock, type Deadline, deadline } from '../../facts/deadline.ts';
import type { Reign } from '../../facts/elections.ts';
import { faultsOf } from '../../facts/faults.ts';
import { canAskMajority, timesWithoutLeader } from '../../facts/leader-reports.ts';
import { isKeptFromQuorum } from '../../facts/service.ts';
import { joined, lengthOf, longestOf, overlaps, type Span, without } from '../../facts/span.ts';
import {
  type Certainty,
  hasQuorum,
  isCertain,
  jointEffect,
  type Segment,
} from '../../facts/timeline.ts';
import type { Vacancy } from '../../facts/vacancies.ts';
import { formatDuration } from '../../lib/duration.ts';
import { listed } from '../../lib/listed.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { type Lateness, lateness, type Wording, wordingOf } from './late.ts';

/** How a vacancy ended. */
export interface Succession extends Lateness {
  /** Set if that was certainly in time. */
  readonly held?: string;
  /** Set if a new leader was certainly in time, or certainly late. */
  readonly time?: ElectionTime;
}

interface ElectionTime {
  readonly electedMs: number;
  /** Until most members reported the new leader. */
  readonly reportedMs: number | undefined;
  readonly limitMs: number;
  /** The times are only bounds. */
  readonly about: 'at most' | 'at least' | undefined;
  /** The times count from the return of the quorum. */
  readonly hadNoQuorum: boolean;
}

export function judgeVacancy(run: RecordedRun, vacancy: Vacancy, limitMs: number): Succession {
  const timed = deadline(run, vacancy, limitMs + backoffMs(vacancy), vacancy.clock);
  const { reign, successor, outcome } = vacancy;
  if (successor && successor.epoch !== reign.epoch)
    return { violations: [], gaps: [`A new cluster began before ${reign.member} was replaced`] };
  // A report can be seconds late, so it does not time an election.
  if (successor?.isLogged === false) return { violations: [], gaps: [] };
  if (successor !== undefined) return judgeElection(vacancy, successor, timed);
  return outcome === 'stayed' ? judgeReturn(vacancy, timed) : judgeOpen(vacancy, timed);
}

/** Times in which most members reported no leader for longer than the limit, although one was possible. */
export function judgeLeaderless(
  run: RecordedRun,
  vacancies: readonly Vacancy[],
  limitMs: number,
): Lateness {
  // The election after a loss of the quorum is judged with its vacancy.
  const judged = vacancies.filter(({ segments }) =>
    segments.some((segment) => lacksQuorum(segment) && mustHaveLeader(segment) === 'no'),
  );
  const timesOf = (spans: readonly Span[], counts: Clock): Deadline[] =>
    spans
      .flatMap((span) => without(span, judged))
      .map((span) => deadline(run, span, limitMs, counts));
  const all = timesWithoutLeader(run).filter(({ atStart }) => !atStart);
  const found = all.flatMap(({ proven, unseen }) => {
    const late = timesOf(proven, mustHaveLeader).filter(({ status }) => status === 'late');
    const timed =
      late.length > 0
        ? late
        : timesOf(joined([...proven, ...unseen]), (segment) => atMost(mustHaveLeader(segment)));
    return timed.map((each) =>
      lateness(
        each,
        ({ took, limit, span }) => {
          const none = `No leader for ${took} ${limit} from ${formatDuration(span.startMs)} on`;
          return each.status === 'late' ? `${none}, ${circumstances(run, span)}` : none;
        },
        tooFewAnswered,
      ),
    );
  });
  return {
    violations: found.flatMap(({ violations }) => violations),
    gaps: found.flatMap(({ gaps }) => gaps),
  };
}

/** A crash excuses no time without a leader, unless a fault had left the cluster nothing to spare. */
function mustHaveLeader(segment: Segment): Certainty {
  if (!canAskMajority(segment) || isKeptFromQuorum(segment)) return 'no';
  const { hindrances, canCommit } = segment;
  if (hindrances.some(({ cause }) => cause === 'fault')) return canCommit;
  const byDrill = hindrances.filter(({ cause }) => cause !== 'exit');
  return hasQuorum(jointEffect(segment, byDrill)) ? 'yes' : canCommit;
}

const tooFewAnswered = 'too few members answered to be sure';

const lacksQuorum = ({ canCommit }: Segment): boolean => canCommit === 'no';

/** If the quorum returns only when TCP retries, the limit grows by that backoff. */
function backoffMs({ segments }: Vacancy): number {
  const endMs = segments.findLast(lacksQuorum)?.endMs;
  const backoffs = segments
    .flatMap(({ hindrances }) => hindrances)
    .filter(({ cause, startMs }) => cause === 'backoff' && startMs === endMs);
  return Math.max(0, ...backoffs.map(lengthOf));
}

/** Less doubt than that is not worth a word. */
const doubtfulMs = 500;

function judgeElection(vacancy: Vacancy, successor: Reign, timed: Deadline): Succession {
  const { status, certain, last, limitMs } = timed;
  const { member, term, reportedMs } = successor;
  const surest = longestOf(certain);
  const isBound = lengthOf(last) - (surest ? lengthOf(surest) : 0) >= doubtfulMs;
  const bound = status === 'late' ? 'at least' : 'at most';
  const about = isBound && status !== 'unknown' ? bound : undefined;
  const hadNoQuorum = vacancy.segments.some(lacksQuorum);
  const say = ({ took, limit }: Wording): string => {
    const time = about ? `${about} ${took}` : took;
    const when = hadNoQuorum ? `${time} after quorum returned` : `in ${time}`;
    return `New leader ${when} ${limit}: ${member}, term ${term}`;
  };
  const { violations, gaps } = lateness(
    timed,
    say,
    `it is unknown from when ${vacancy.reign.member} could not lead`,
  );
  if (status === 'unknown') return { violations, gaps };
  const { startMs, endMs } = status === 'late' && surest ? surest : last;
  const time = {
    electedMs: endMs - startMs,
    reportedMs: reportedMs === undefined ? undefined : Math.max(0, reportedMs - startMs),
    limitMs,
    about,
    hadNoQuorum,
  } as const;
  const unreported = `${member} was elected at term ${term}, but most members never reported a new leader`;
  return {
    violations,
    gaps: reportedMs === undefined && successor.endMs === Infinity ? [unreported] : [],
    time,
    ...(status === 'in-time' && { held: say(wordingOf(last, limitMs)) }),
  };
}

/** A leader that was paused, or that lacked its majority for less than an election timeout, may go on. */
function judgeReturn(vacancy: Vacancy, timed: Deadline): Succession {
  const { reign, lost, segments } = vacancy;
  if (lost === undefined) return { violations: [], gaps: unprovenReturn(vacancy, timed) };
  const mustMove = segments.some(
    ({ canLead, canCommit }) => canLead === 'no' && canCommit === 'yes',
  );
  if (mustMove) return judgeOpen(vacancy, timed);
  const say = ({ took, limit }: Wording): string =>
    `${reign.member} led again after ${took} ${limit}`;
  if (timed.status !== 'in-time') return lateness(timed, say, tooFewAnswered);
  const held =
    lengthOf(timed.last) === 0
      ? `${reign.member} still led when the quorum returned`
      : say(wordingOf(timed.last, timed.limitMs));
  return { violations: [], gaps: [], held };
}

/** Under a fault that acts at unknown moments, a leader that stays shows nothing, unless it went on writing. */
function unprovenReturn({ segments }: Vacancy, { status, mostMs, limitMs }: Deadline): string[] {
  const hindrances = segments
    .filter(({ canCommit }) => canCommit === 'yes')
    .flatMap((segment) => segment.hindrances);
  const stall = hindrances.find(({ cause }) => cause === 'stalled-disk');
  if (stall && status !== 'in-time')
    return [
      `No write and no new leader in ${formatDuration(mostMs)} (limit ${formatDuration(limitMs)}) during "${stall.title}"`,
    ];
  const flapping = hindrances.find(({ cause, links }) => cause === 'flapping' && links.length > 0);
  return flapping
    ? [
        `No election during "${flapping.title}", but its cuts may have been too short. Inject the partition in a loop instead`,
      ]
    : [];
}

/** No election came. */
function judgeOpen(vacancy: Vacancy, timed: Deadline): Succession {
  const { lost = vacancy.segments[0] } = vacancy;
  const cause = lost ? titlesOf(lost) : '';
  const although = timed.status === 'late' ? ', although a majority could elect one' : '';
  const say = ({ took, limit }: Wording): string =>
    `No new leader in ${took} ${limit} after ${cause}${although}`;
  if (timed.status !== 'in-time') return lateness(timed, say, tooFewAnswered);
  if (timed.mostMs === 0)
    return { violations: [], gaps: [`No election was possible after ${cause}`] };
  const possible = `one was possible for ${formatDuration(timed.mostMs)} and may take ${formatDuration(timed.limitMs)}`;
  return { violations: [], gaps: [`No election after ${cause}, but ${possible}`] };
}

/** What took the leader away. Without a hindrance it has restarted, or left the cluster. */
function titlesOf(segment: Segment): string {
  const { hindrances, reign } = segment;
  const certain = hindrances.filter((hindrance) => isCertain(hindrance, segment));
  const titles = (certain.length > 0 ? certain : hindrances).map(({ title }) => `"${title}"`);
  return listed([...new Set(titles)]) || `${reign?.member} left`;
}

function circumstances(run: RecordedRun, span: Span): string {
  const titles = faultsOf(run)
    .filter(({ cut, isLasting }) => !cut && isLasting)
    .filter(({ injectingMs, endsMs }) => overlaps({ startMs: injectingMs, endMs: endsMs }, span))
    .map(({ title }) => `"${title}"`);
  return titles.length > 0
    ? `during ${listed(titles)}`
    : 'although drill had not cut off or stopped a majority';
}
