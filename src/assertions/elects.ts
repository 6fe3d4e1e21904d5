import { mean } from 'simple-statistics';
import { z } from 'zod';
import { downtimesOf } from '../facts/downtimes.ts';
import { electionsOf, reignsOf } from '../facts/elections.ts';
import { faultsOf, mayAct, spanOf } from '../facts/faults.ts';
import { type Hindrance, hindrancesOf } from '../facts/hindrances.ts';
import { loadEndMs } from '../facts/load-end.ts';
import { contains, joined, overlaps } from '../facts/span.ts';
import { segmentAt } from '../facts/timeline.ts';
import { vacanciesOf, type Vacancy } from '../facts/vacancies.ts';
import { listed } from '../lib/listed.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement } from '../record/verdict.ts';
import { atLeastIf, defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { butAssumed } from './time/excuses.ts';
import { judgeLeaderless, judgeVacancy, type Succession } from './time/missing-leader.ts';
import { assumesTimeouts, electionBound } from './time/timeouts.ts';
import { unwatched, unwatchedEnd } from './time/unwatched.ts';
import { electedWithoutQuorum, needlessElections } from './time/wrong-elections.ts';

const options = z.strictObject({ within: durationOption.optional() });

/**
 * What must happen follows from the timeline, not from the drill:
 * - a leader that loses its majority or its process is replaced, or goes on, within the limit. Only time in which the
 *   cluster can commit counts;
 * - a leader that keeps its majority stays during a cut. With pre-vote, it also stays when the isolated members return;
 * - no member is elected without a majority;
 * - whatever the cause, members never report no leader for longer than the limit.
 *
 * The limit is `within`, by default 4 × election timeout + 2 × heartbeat (see `electionBound`). Elections are those in
 * the members' logs, confirmed by what most members report.
 */
export const elects = defineCheck(
  'elects',
  'A new leader is elected in time, and only when needed',
  judge,
  options,
);

function judge(run: RecordedRun, { within }: z.output<typeof options>): Findings {
  const cuts = cutsOf(run);
  const counts = { cuts: joined(cuts).length, elections: eventsOf(run, 'elected').length };
  const limitMs = within ?? electionBound(run);
  if (limitMs === undefined)
    return { gaps: ['The election and heartbeat timeouts of this run are unknown'], counts };
  const vacancies = vacanciesOf(run, limitMs);
  const judged = new Map(
    vacancies.flatMap((vacancy) =>
      ofInterest(run, vacancy, cuts, limitMs).map((found) => [vacancy, found]),
    ),
  );
  const successions = [...judged.values()];
  const needless = needlessElections(run, cuts, vacancies, limitMs);
  const leaderless = judgeLeaderless(run, [...judged.keys()], limitMs);
  const broken = [
    ...electedWithoutQuorum(run, cuts),
    ...successions.flatMap(({ violations }) => violations),
    ...needless.violations,
  ];
  // A missing election explains the time without a leader: report only the first.
  const wrong = broken.length > 0 ? broken : leaderless.violations;
  const isGuess = within === undefined && assumesTimeouts(run);
  const guessed = wrong.filter(({ unlessStalled }) => isGuess && unlessStalled);
  const open = successions.flatMap(({ gaps }) => gaps);
  const told = successions.filter(({ held }) => held !== undefined);
  return {
    violations: wrong.filter((violation) => !guessed.includes(violation)),
    gaps: [
      ...guessed.map(({ message }) => message + butAssumed),
      ...missingEvidence(run, cuts),
      ...open,
      ...needless.gaps,
      ...(open.length > 0 ? [] : leaderless.gaps),
    ],
    counts,
    measurements: measure(successions),
    ...summarize(run, cuts, told, limitMs),
  };
}

/** What tests the elections: faults that cut links or keep members down, and sudden ends of members under load. */
function cutsOf(run: RecordedRun): Hindrance[] {
  // A leader that is stopped hands over to another member first.
  const isGraceful = ({ startMs, down }: Hindrance): boolean =>
    downtimesOf(run).some(
      (each) => each.state === 'stopped' && each.startMs === startMs && down.includes(each.member),
    );
  // A fault that ends a pod does not keep its member down.
  const isEndOfPod = ({ startMs, down }: Hindrance): boolean =>
    faultsOf(run).some(
      ({ isMomentary, targets, injectingMs, injectedMs }) =>
        isMomentary &&
        down.some((member) => targets.includes(member)) &&
        contains({ startMs: injectingMs, endMs: injectedMs }, startMs),
    );
  return hindrancesOf(run).filter((hindrance) => {
    const { cause, startMs } = hindrance;
    if (cause === 'fault' || (cause === 'step' && isEndOfPod(hindrance))) return true;
    const isByDrill = cause === 'step' || cause === 'forced' || cause === 'damage';
    return isByDrill && startMs < loadEndMs(run) && !isGraceful(hindrance);
  });
}

/** Judges a vacancy as far as drill brought it about. */
function ofInterest(
  run: RecordedRun,
  vacancy: Vacancy,
  cuts: readonly Hindrance[],
  limitMs: number,
): Succession[] {
  const hindrances = vacancy.segments.flatMap((segment) => segment.hindrances);
  const found = judgeVacancy(run, vacancy, limitMs);
  if (hindrances.some(isByFault)) return [found];
  if (!hindrances.some((hindrance) => cuts.includes(hindrance))) {
    // A slow election after a stop, an exit or a removal must not hide behind a pass.
    const isTested = cuts.length > 0 && vacancy.outcome === 'replaced';
    const isLossy = hindrances.some(({ cause }) => cause === 'loss');
    const gaps = [
      ...found.gaps,
      ...found.violations.map(
        ({ message }) => `${message}, but it is unknown from when that election was due`,
      ),
    ];
    return isTested && !isLossy && found.held === undefined ? [{ violations: [], gaps }] : [];
  }
  // Beside faults, steps mostly prepare or repair, so only those count that can be judged.
  const isBesideFaults = hindrancesOf(run).some(isByFault);
  return isBesideFaults && found.violations.length === 0 && found.gaps.length > 0 ? [] : [found];
}

const isByFault = ({ cause }: Hindrance): boolean =>
  cause === 'fault' || cause === 'flapping' || cause === 'stalled-disk';

function missingEvidence(run: RecordedRun, cuts: readonly Hindrance[]): string[] {
  const faults = faultsOf(run).filter(({ cut }) => cut !== undefined);
  const replaced = faults.filter((fault) =>
    run.history.epochStarts?.some(({ startedMs }) => contains(spanOf(fault), startedMs)),
  );
  const reigns = reignsOf(run).filter(({ endMs }) => endMs > (cuts[0]?.startMs ?? Infinity));
  // A missing election is evidence only if the leader that stayed was seen.
  const stayed = reigns.filter((reign) =>
    cuts.some((cut) => contains(reign, cut.startMs) && cut.releasedMs <= reign.endMs),
  );
  return [
    ...faults.flatMap(({ doubts }) => doubts),
    ...replaced.map(({ title }) => `A new cluster began while "${title}" was active`),
    ...(cuts.length > 0 && reigns.length === 0 ? ['No leader was seen'] : []),
    ...reigns
      .filter((reign) => !reign.isLogged || stayed.includes(reign))
      .flatMap(({ member, term }) => unwatched(run, member, term)),
    ...(stayed.length > 0 ? unwatchedEnd(run) : []),
  ];
}

function measure(successions: readonly Succession[]): Measurement[] {
  const times = successions.flatMap(({ time }) => time ?? []);
  const [slowest] = times.toSorted((one, other) => other.electedMs - one.electedMs);
  if (slowest === undefined) return [];
  const longest = (name: string, label: string, all: number[], limitMs?: number) => {
    if (all.length === 0) return [];
    const isUpperBound = slowest.about === 'at most';
    const told = isUpperBound ? `${label}, at most` : label;
    const figure = atLeastIf(slowest.about === 'at least', {
      ...measurement(name, told, Math.max(...all), 'ms', limitMs),
      ...(isUpperBound && { isUpperBound }),
      ...(slowest.hadNoQuorum && { isAfterQuorum: true }),
    });
    return all.length === 1 ? figure : { ...figure, mean: mean(all) };
  };
  const elected = times.map(({ electedMs }) => electedMs);
  const reported = times.flatMap(({ reportedMs }) => reportedMs ?? []);
  return [
    longest('election.time', 'Time to elect', elected, slowest.limitMs),
    longest('election.seen', 'Time until most members report the new leader', reported),
  ].flat();
}

/** The slowest election speaks for all. */
function summarize(
  run: RecordedRun,
  cuts: readonly Hindrance[],
  told: readonly Succession[],
  limitMs: number,
) {
  const [slowest] = told.toSorted(
    (one, other) => (other.time?.electedMs ?? -1) - (one.time?.electedMs ?? -1),
  );
  const unchecked = uncheckedFaults(run, slowest !== undefined);
  const apart = unchecked && `. Not checked: ${unchecked}`;
  if (slowest !== undefined) {
    const { length } = told.filter(({ time }) => time);
    const among = length > 1 ? ` (slowest of ${length} elections)` : '';
    return { held: `${slowest.held}${among}${apart}` };
  }
  if (cuts.length > 0) return { held: `${withoutVacancy(run, cuts, limitMs)}${apart}` };
  return {
    skipped: unchecked
      ? `Elections cannot be checked during ${unchecked}`
      : 'No fault cut off a member or kept it down, and no step killed or paused one',
  };
}

/** Under faults that act at unknown moments, no election can be called needless. */
function uncheckedFaults(run: RecordedRun, wasReplaced: boolean): string {
  const unchecked = faultsOf(run).filter((fault) => {
    if (fault.lossy) return electionsOf(run).some(({ t }) => mayAct(fault, t, t));
    const flaps = fault.flaps && fault.flaps.scope !== 'client' && fault.flaps.links.length > 0;
    const hitsLeader = wasReplaced && fault.targets.includes(fault.leader ?? '');
    return (flaps || fault.traits.has('stalls-disk')) && !hitsLeader;
  });
  return listed(unchecked.map(({ title }) => `"${title}"`));
}

function withoutVacancy(run: RecordedRun, cuts: readonly Hindrance[], limitMs: number): string {
  const reigns = reignsOf(run).filter((reign) =>
    cuts.some(({ startMs, endMs }) =>
      overlaps(reign, { startMs, endMs: Math.min(endMs + limitMs, loadEndMs(run)) }),
    ),
  );
  const last = reigns.at(-1);
  const leader = `${last?.member}, term ${last?.term}`;
  if (reigns.length > 1) return `No needless election; the last leader is ${leader}`;
  const stranded = cuts.flatMap(({ startMs }) => segmentAt(run, startMs)?.atWorst.stranded ?? []);
  const without = stranded.length > 0 ? `; ${listed([...new Set(stranded)])} had no leader` : '';
  return `Leader unchanged: ${leader}${without}`;
}
