import { milliseconds } from '../../lib/format.ts';
import { leastLateMs, stallMs } from '../activity.ts';
import { median } from '../median.ts';
import { wasSilent } from '../outages.ts';
import { defineRule, type Gap, gapFor, type Problem, problemsOf } from '../rule.ts';
import {
  explained,
  onePerMember,
  outliers,
  percent,
  slowMember,
  type Watched,
  watchedIn,
} from '../speed.ts';
import type { ClusterState } from '../state.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests, mayBeHeavy } from './heavy-requests.ts';

/** Share of the time slices in which a CPU limit stops a member that is not only busy for a moment. */
const mostThrottled = 0.2;
/** Share of the answers. */
const mostLate = 0.2;
/** Share of the time in which a member answers nothing. */
const mostStalled = 0.2;
/** If all answer this late, it may be the way from here. */
const slowMs = 100;
/** No way explains this. */
const lateMs = 1000;
/** A way that is this much longer than another, as through a VPN, also varies more. */
const detourMs = 10;

/** A member without CPU time answers late even what it knows by heart. */
export const starvedCpu = defineRule({
  name: 'starved-cpu',
  summary: 'Every member gets enough CPU time',
  needs: ['watch', 'activity'],
  judge(state) {
    const causes = busyMembers(state);
    const watched = watchedIn(state, causes);
    const problems = onePerMember([...starved(state, watched), ...stalling(state, watched)]);
    if (problems.length > 0) return { problems };
    return {
      gaps: [...explained(causes), ...doubts(watched)],
      passed: `half of the answers take at most ${milliseconds(Math.max(0, ...watched.map(answerMs)))} on each member`,
    };
  },
});

const busyMembers = (state: ClusterState): Problem[] =>
  [defragmentation, heavyRequests].flatMap((rule) => problemsOf(rule, state));

/** What also explains slow syncs and round trips of a member. Stalls do not: a disk or a network can cause them. */
export function slowProcesses(state: ClusterState): Problem[] {
  const busy = busyMembers(state);
  return [...busy, ...starved(state, watchedIn(state, busy))];
}

const answerMs = ({ answers }: Watched): number => answers.p50Ms;

function starved(state: ClusterState, watched: readonly Watched[]): Problem[] {
  const limited = watched
    .filter(({ throttled = 0 }) => throttled > mostThrottled)
    .map((each) =>
      slowMember(state, each, {
        code: 'throttled',
        why: `${each.name} lacks CPU time: its limit stops it in ${percent(each.throttled ?? 0)} of all time slices`,
        remedy: `Raise the CPU limit of ${each.name}`,
      }),
    );
  const late = lateMembers(watched)
    .filter((each) => !mayBeFar(each, watched))
    .map((each) =>
      slowMember(state, each, {
        code: 'late',
        why: `${each.name} probably lacks CPU time: ${each.evidence}, without any use of its disk${answerMs(each) < lateMs ? '. A congested connection from here to it would look the same' : ''}`,
        remedy: mayBeHeavy(each)
          ? 'It is busy with slow requests: look for reads of many keys in its log ("took too long"). Otherwise give it more CPU time'
          : 'Raise its CPU limit, or move other programs away from its host',
      }),
    );
  return [...limited, ...late];
}

function lateMembers(watched: readonly Watched[]) {
  const atLeast = median(watched.map(answerMs)) >= slowMs ? lateMs : leastLateMs;
  const always = outliers(watched, answerMs, { atLeast, times: 3 }).map((each) => ({
    ...each,
    evidence: `it answers after ${milliseconds(each.value)} (others: ${milliseconds(each.usual)})`,
  }));
  // A limit that stops it for less than half of the time leaves the median alone.
  const often = outliers(watched, ({ late }) => late, { atLeast: mostLate, times: 4 }).map(
    (each) => ({
      ...each,
      evidence: `${percent(each.value)} of its answers take ${leastLateMs} to ${stallMs} ms (others: ${percent(each.usual)})`,
    }),
  );
  return [...always, ...often];
}

/** Even the quickest answer of a starved member can be late, but then its syncs are about as slow as its answers. */
function mayBeFar(member: Watched, watched: readonly Watched[]): boolean {
  const shortestMs = Math.min(...watched.map(({ wayMs }) => wayMs));
  if (answerMs(member) >= lateMs || member.wayMs < shortestMs + detourMs) return false;
  return !outliers(watched, ({ syncs }) => syncs.p50Ms, { atLeast: leastLateMs, times: 3 }).some(
    ({ name, value }) => name === member.name && value < 1.5 * answerMs(member),
  );
}

/** A stall is one answer, however long it lasts, so the median misses a member that stalls every few seconds. */
function stalling(state: ClusterState, watched: readonly Watched[]): Problem[] {
  const limits = { atLeast: mostStalled, times: 4 };
  const long = outliers(watched, ({ stalled }) => stalled, limits);
  // A probe sent near the end of a stall counts as late, so short stalls show only in the sum.
  const short = outliers(
    watched,
    ({ stalled, late }) => Math.min(1, stalled + late),
    limits,
  ).filter(({ stalled }) => stalled >= mostStalled / 2);
  // Another rule reports a member that hangs.
  return [...long, ...short]
    .filter(({ member, standsStill }) => !standsStill && !wasSilent(member))
    .map((each) =>
      slowMember(state, each, {
        code: 'stalls',
        why: `${each.name} stalls: it answers nothing for ${percent(each.value)} of the time (others: ${percent(each.usual)})`,
        remedy: 'Check its host for steal time, swapping and lost packets',
      }),
    );
}

/** Late answers that no comparison pins on a member. */
function doubts(watched: readonly Watched[]): Gap[] {
  const late = lateMembers(watched).map(({ name }) => name);
  const doubtful = watched.filter(
    (each) =>
      late.includes(each.name) ||
      answerMs(each) >= slowMs ||
      each.late >= mostLate ||
      each.stalled >= mostStalled ||
      wasSilent(each.member),
  );
  return gapFor(
    doubtful,
    'late-answers',
    (names) => `why ${names} answered late: a lack of CPU time, or the way from here`,
  );
}
