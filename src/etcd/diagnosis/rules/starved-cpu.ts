import { milliseconds } from '../../../lib/format.ts';
import {
  judgedTogether,
  median,
  outliers,
  slowMember,
  noneLeft,
  wasSilent,
  type Watched,
  watchedIn,
} from '../compare-members.ts';
import { leastLateMs, stallMs } from '../activity.ts';
import { type Rule, worseOf } from '../rule.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests, mayBeHeavy } from './heavy-requests.ts';

/** Share of the time slices in which a CPU limit stops a member that is not only busy for a moment. */
const mostThrottled = 0.2;

/** Which may also be the way from here, in states that older versions saved. */
const slowMs = 100;
/** Which no way explains. */
const lateMs = 1000;

/** A way that is this much longer than another, as through a VPN, also varies more. */
const detourMs = 10;

/** Share of the answers that are late. */
const mostLate = 0.2;

/** Share of the time in which a member answers nothing. */
const mostStalled = 0.2;

/** A probe sent near the end of a stall counts as late, not as stalled, so short stalls show only in the sum. */
const stillShare = ({ activity: { stalled = 0, late = 0 } }: Watched): number =>
  Math.min(1, stalled + late);

/** A stall is one answer, however long it lasts, so the median misses a member that stalls every few seconds. */
export const starvedCpu: Rule = (state) => {
  const steady = alwaysStarved(state);
  // Another rule reports a member that hangs.
  const silent = state.members.filter(wasSilent).map(({ name }) => name);
  const watched = watchedIn(state, defragmentation(state), heavyRequests(state));
  const limits = { atLeast: mostStalled, times: 4 };
  const long = outliers(watched, ({ activity }) => activity.stalled ?? 0, limits);
  const short = outliers(watched, stillShare, limits).filter(
    ({ name, activity: { stalled = 0 } }) =>
      stalled >= mostStalled / 2 && long.every((each) => each.name !== name),
  );
  const problems = [...long, ...short]
    .filter(({ name, standsStill }) => !standsStill && !silent.includes(name))
    .map(({ name, value, usual }) =>
      slowMember(state, name, {
        why: `${name} stalls: it answers nothing for ${Math.round(100 * value)}% of the time (others: ${Math.round(100 * usual)}%)`,
        remedy: 'Check its host for steal time, swapping and lost packets',
      }),
    );
  if (problems.length > 0) return worseOf(steady, { problems });
  const most = Math.max(0, ...watched.map(({ activity }) => activity.stalled ?? 0));
  return 'passed' in steady && most >= mostStalled
    ? {
        unseen: `why drill waited for answers ${Math.round(100 * most)}% of the time: the members or the network of this machine may be the cause`,
      }
    : steady;
};

/** A member without CPU time answers late even what it knows by heart. Unlike stalls, that also explains slow syncs and round trips. */
export const alwaysStarved: Rule = (state) => {
  const watched = watchedIn(state, defragmentation(state), heavyRequests(state));
  if (watched.length === 0) return noneLeft(state);
  const limited = watched
    .filter(({ activity: { throttled = 0 } }) => throttled > mostThrottled)
    .map(({ name, activity: { throttled = 0 } }) =>
      slowMember(state, name, {
        why: `${name} lacks CPU time: its limit stops it in ${Math.round(100 * throttled)}% of all time slices`,
        remedy: `Raise the CPU limit of ${name}`,
      }),
    );
  const usualMs = median(watched.map(({ activity }) => activity.answers.p50Ms));
  const slowest = outliers(watched, ({ activity }) => activity.answers.p50Ms, {
    atLeast: usualMs >= slowMs ? lateMs : leastLateMs,
    times: 3,
  });
  // A limit that stops it for less than half of the time leaves the median alone.
  const often = outliers(watched, ({ activity }) => activity.late ?? 0, {
    atLeast: mostLate,
    times: 4,
  })
    .filter(({ name }) => slowest.every((each) => each.name !== name))
    .map((each) => ({
      ...each,
      said: `${Math.round(100 * each.value)}% of its answers take ${leastLateMs} to ${stallMs} ms (others: ${Math.round(100 * each.usual)}%)`,
    }));
  const suspects = [
    ...slowest.map((each) => ({
      ...each,
      said: `it answers after ${milliseconds(each.value)} (others: ${milliseconds(each.usual)})`,
    })),
    ...often,
  ];
  const shortestWayMs = Math.min(...watched.map(({ activity }) => activity.wayMs ?? 0));
  // Even the quickest answer of a starved member can be late, but then its syncs are about as slow as its answers.
  const starving = outliers(watched, ({ activity }) => activity.syncs.p50Ms, {
    atLeast: leastLateMs,
    times: 3,
  })
    .filter(({ value, activity }) => value < 1.5 * activity.answers.p50Ms)
    .map(({ name }) => name);
  const far = suspects.filter(
    ({ name, activity: { answers, wayMs = 0 } }) =>
      answers.p50Ms < lateMs && wayMs >= shortestWayMs + detourMs && !starving.includes(name),
  );
  const late = suspects
    .filter((each) => !far.includes(each))
    .map(({ name, said, activity }) =>
      slowMember(state, name, {
        why: `${name} probably lacks CPU time: ${said}, without any use of its disk${activity.answers.p50Ms < lateMs ? '. A congested connection from here to it would look the same' : ''}`,
        remedy: mayBeHeavy(activity)
          ? 'It is busy with slow requests: look for reads of many keys in its log ("took too long"). Otherwise give it more CPU time'
          : 'Raise its CPU limit, or move other programs away from its host',
      }),
    );
  if (limited.length === 0 && late.length === 0 && usualMs >= slowMs)
    return {
      unseen: `whether all members lack CPU time: they answer after ${milliseconds(usualMs)}, which may also be the way from here`,
    };
  if (limited.length === 0 && late.length === 0 && far[0])
    return {
      unseen: `whether ${far[0].name} lacks CPU time: ${far[0].said}, which may also be the longer way from here`,
    };
  const most = Math.max(...watched.map(({ activity }) => activity.late ?? 0));
  if (limited.length === 0 && late.length === 0 && most >= mostLate)
    return {
      unseen: `whether the members lack CPU time: up to ${Math.round(100 * most)}% of their answers are late, which may also be the way from here`,
    };
  // A long silence is only a few of its answers, so the median misses it.
  const silent = state.members.filter(wasSilent).map(({ name }) => name);
  if (limited.length > 0) return worseOf({ problems: limited }, { problems: late });
  return judgedTogether(
    state,
    watched.filter(({ name }) => !silent.includes(name)),
    late,
    `half of the answers take at most ${milliseconds(Math.max(...watched.map(({ activity }) => activity.answers.p50Ms)))} on each member`,
    'silent for a while, or slow for another reason',
  );
};
