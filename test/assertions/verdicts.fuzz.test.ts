import { expect, test } from 'vitest';
import type { Assertion } from '../../src/assertions/assertion.ts';
import { elects } from '../../src/assertions/elects.ts';
import { exercised } from '../../src/assertions/exercised.ts';
import { isolatedRefuses } from '../../src/assertions/isolated-refuses.ts';
import { keepsQuorum } from '../../src/assertions/keeps-quorum.ts';
import { oneLeaderPerTerm } from '../../src/assertions/one-leader-per-term.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import { stableLeader } from '../../src/assertions/stable-leader.ts';
import { throughput } from '../../src/assertions/throughput.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import { writeGapWithin } from '../../src/assertions/write-gap-within.ts';
import { acknowledgedWrite } from '../../src/record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../src/record/journal/recorded-run.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import { seeded } from '../checker/support/random.ts';
import { tickMs } from './support/faults.ts';
import { simulate, type Simulation } from './support/simulate.ts';

const cases = Number(process.env['DRILL_FUZZ'] ?? 300);

/** What the words of a check allow, given the truth: more than one where a figure is close to its limit. */
type Allowed = readonly Verdict['status'][];
const any: Allowed = ['held', 'violated', 'inconclusive', 'not-exercised'];
/** While faults are injected and reverted, checks do not know their effect. */
const unclearTicks = 5;

const checks: readonly (readonly [Assertion, (truth: Simulation) => Allowed])[] = [
  [elects(), leaderInTime],
  [recoversWithin('5s'), writesInTime],
  [writeGapWithin('5s', { during: 'work' }), writesDuringSteps],
  [exercised({ faultLasted: '5s', writesDuringFault: 10 }), tookEffect],
  [stableLeader(), leaderStayed],
  [throughput({ atLeast: 3, during: 'work' }), keptPace],
  [
    keepsQuorum(),
    ({ moments, run }) => {
      if (moments.some(({ up, voters }) => up.length <= voters.length / 2)) return ['violated'];
      const isSame = run.events.every(
        ({ type }) => type !== 'member.state' && type !== 'membership',
      );
      return isSame ? ['not-exercised'] : ['held'];
    },
  ],
  [
    oneLeaderPerTerm(),
    ({ flaw, flawMs, endMs }) => (flaw === 'twins' && flawMs < endMs ? ['violated'] : ['held']),
  ],
  [
    isolatedRefuses(),
    ({ flaw, moments, faults, operations, run }) => {
      if (faults.some(({ isProven }) => !isProven)) return any;
      const alone = moments.filter(({ isolated }) => isolated.length > 0);
      const isBroken = operations.some(
        ({ outcome, member, invokedMs }) =>
          outcome.status === 'ok' &&
          alone.some(({ t, isolated }) => t === invokedMs && isolated.includes(member)),
      );
      // What steps and crashes do is judged only together with a fault.
      if (wasDownOtherwise(run)) return isBroken ? any : ['held', 'inconclusive', 'not-exercised'];
      if (alone.length === 0) return ['not-exercised', 'inconclusive'];
      if (alone.length <= unclearTicks) return any;
      return flaw === 'stale' && isBroken ? ['violated', 'inconclusive'] : ['held', 'inconclusive'];
    },
  ],
];

test(`the checks agree with the truth of ${cases} simulated runs`, { timeout: 3_600_000 }, () => {
  const told = new Map<string, number>();
  for (let seed = 1; seed <= cases; seed += 1) {
    const truth = simulate(seeded(seed));
    for (const [check, allowedBy] of checks) {
      const { status, summary, measurements } = excuse(truth.run, check.judge(truth.run));
      const over = measurements.find(({ value, bound = Infinity }) => value > bound);
      if (status === 'held' && over !== undefined)
        expect.fail(`seed ${seed}: ${check.name} passed, but ${over.name} is over its limit`);
      const allowed = allowedBy(truth);
      if (!allowed.includes(status))
        expect.fail(
          `seed ${seed}: ${check.name} is ${status} ("${summary}"), expected ${allowed.join(' or ')}`,
        );
      const name = `${check.name} ${status}`;
      told.set(name, (told.get(name) ?? 0) + 1);
    }
  }
  for (const [{ name }] of checks) {
    expect(told.get(`${name} held`), name).toBeGreaterThan(cases / 50);
    if (name !== 'exercised')
      expect(told.get(`${name} violated`), name).toBeGreaterThan(cases / 100);
  }
});

/** Whether a member was down by a step or a crash, and not by a fault. */
const wasDownOtherwise = (run: RecordedRun): boolean =>
  eventsOf(run, 'member.state').some(({ state }) => state === 'stopped' || state === 'exited');

interface Late {
  readonly fromMs: number;
  readonly toMs: number;
  readonly limitMs: number;
}

/** A time over its limit is a violation, unless the machine stalled for the difference. */
function judgeTimes(
  { stall }: Simulation,
  times: readonly Late[],
  fuzzMs: number,
  otherwise: Allowed,
): Allowed {
  const judged = times.map(({ fromMs, toMs, limitMs }) => {
    const overMs = toMs - fromMs - limitMs;
    const stalledMs = Math.max(0, Math.min(toMs, stall.toMs) - Math.max(fromMs, stall.fromMs));
    if (Math.abs(overMs) <= fuzzMs || (stalledMs > 0 && Math.abs(stalledMs - overMs) <= fuzzMs))
      return 'near';
    if (overMs < 0) return 'in time';
    return stalledMs > overMs ? 'stalled' : 'late';
  });
  if (judged.includes('late')) return ['violated'];
  if (judged.includes('near')) return any;
  return judged.includes('stalled') ? ['inconclusive'] : otherwise;
}

/** Times between acknowledged writes. After the last one they must resume before the load ends. */
function pausesOf({ operations, endMs, isCutShort }: Simulation, limitMs: number) {
  const times = [0, ...operations.filter(acknowledgedWrite).map(({ returnedMs }) => returnedMs)];
  return times.map((fromMs, nth) => {
    const isLast = nth === times.length - 1;
    return {
      fromMs,
      toMs: times[nth + 1] ?? endMs,
      isLast,
      limitMs: isLast && !isCutShort ? 1000 : limitMs,
    };
  });
}

/** When a step first stopped or removed a member. */
const stoppedMs = ({ run, endMs }: Simulation): number | undefined =>
  eventsOf(run, 'member.state').find(
    ({ t, state }) => (state === 'stopped' || state === 'removed') && t < endMs,
  )?.t;

function writesInTime(truth: Simulation): Allowed {
  const { faults, moments, endMs } = truth;
  const [first] = faults;
  const sinceMs = Math.min(first?.injectingMs ?? Infinity, stoppedMs(truth) ?? Infinity);
  if (sinceMs === Infinity) return ['not-exercised'];
  if (endMs <= (first?.injectedMs ?? sinceMs)) return any;
  const doubtful = faults.filter(({ isProven }) => !isProven);
  const excused = moments.filter(
    ({ t, possible }) =>
      possible.length === 0 ||
      doubtful.some((fault) => t >= fault.injectingMs && t <= fault.revertedMs),
  );
  const times = pausesOf(truth, 5000)
    .filter(({ toMs }) => toMs > sinceMs)
    // A pause that ends before the first fault counts from the stop that may have caused it.
    // So does one that had lasted a second already.
    .map((pause) =>
      (first && pause.toMs < first.injectingMs) || sinceMs - pause.fromMs >= 1000
        ? { ...pause, fromMs: Math.max(pause.fromMs, sinceMs) }
        : pause,
    )
    .flatMap(({ fromMs, toMs, limitMs }) => {
      const within = excused.filter(({ t }) => t + tickMs > fromMs && t < toMs);
      // The parts in which a write was possible.
      const starts = [fromMs, ...within.map(({ t }) => t + tickMs)];
      return starts.map((startMs, nth) => ({
        fromMs: startMs,
        toMs: within[nth]?.t ?? toMs,
        limitMs: doubtful.length > 0 || nth < within.length ? 5000 : limitMs,
      }));
    });
  return judgeTimes(
    truth,
    times,
    800,
    doubtful.length > 0 ? ['inconclusive', 'violated'] : ['held', 'inconclusive'],
  );
}

function writesDuringSteps(truth: Simulation): Allowed {
  const { steps } = truth;
  if (steps.length === 0) return ['inconclusive'];
  const times = pausesOf(truth, 5000).filter(
    ({ fromMs, toMs, isLast }) =>
      (isLast && toMs - fromMs > 4900) ||
      steps.some((step) => step.fromMs < toMs && fromMs < step.toMs),
  );
  // The time under an earlier fault, or without a quorum, does not count.
  const earlier = [
    ...truth.faults.map(({ endsMs }) => endsMs),
    ...truth.moments.flatMap(({ t, electable }) => (electable.length === 0 ? t : [])),
  ];
  const beganEarlier = times.some(({ fromMs, toMs }) =>
    steps.some(
      (step) => step.fromMs < toMs && earlier.some((t) => fromMs <= t && t <= step.fromMs),
    ),
  );
  return beganEarlier ? any : judgeTimes(truth, times, 200, ['held', 'inconclusive']);
}

function leaderInTime(truth: Simulation): Allowed {
  const { moments, needlessMs, faults } = truth;
  const cuts = faults.filter(({ kind }) => kind !== 'delay');
  const isSure = cuts.every(({ isProven }) => isProven);
  // A cut from clients expects nothing if it began without a leader.
  const isCut = cuts.some(
    ({ kind, injectedMs, endsMs }) =>
      kind !== 'clients' && injectedMs + 400 < needlessMs && needlessMs < endsMs - 400,
  );
  // Then something else may have caused the election.
  const isDisturbed =
    faults.length > cuts.length ||
    faults.some(({ injectingMs }) => Math.abs(injectingMs - needlessMs) < 1000) ||
    moments.at(-1)?.voters.length !== moments[0]?.voters.length;
  if (isSure && isCut && !isDisturbed) return ['violated'];
  if (needlessMs > 0 || truth.flaw === 'twins') return any;
  let sinceMs: number | undefined;
  const times = moments.flatMap(({ t, leader, electable }) => {
    const isDoubtful = cuts.some(
      ({ isProven, injectingMs, revertedMs }) => !isProven && t >= injectingMs && t <= revertedMs,
    );
    const isExcused = leader !== null || electable.length === 0 || isDoubtful;
    sinceMs = isExcused ? undefined : (sinceMs ?? t);
    return sinceMs === undefined ? [] : [{ fromMs: sinceMs, toMs: t + tickMs, limitMs: 4200 }];
  });
  const otherwise: Allowed = isSure ? ['held', 'inconclusive'] : ['inconclusive'];
  const wasDown = wasDownOtherwise(truth.run);
  if (wasDown && cuts.length === 0) return any;
  // Such a member has 5 s to rejoin.
  const fuzzMs = wasDown ? 5200 : 3500;
  const allowed = judgeTimes(truth, times, fuzzMs, cuts.length > 0 ? otherwise : ['not-exercised']);
  // drill cannot see how long a leader is missing if it reaches too few members.
  const isHidden = cuts.some(({ kind }) => kind === 'clients');
  return isHidden && allowed.includes('violated') ? any : allowed;
}

function tookEffect({ faults, moments, operations, endMs }: Simulation): Allowed {
  const lacks = faults.map(({ isProven, injectedMs, endsMs }) => {
    const toMs = Math.min(endsMs, endMs);
    const during = (t: number) => t >= injectedMs && t < toMs;
    const lost = moments.filter(({ t, possible }) => possible.length === 0 && during(t)).length;
    const writes = operations.filter(
      (one) => acknowledgedWrite(one) && during(one.returnedMs),
    ).length;
    if (!isProven || toMs - injectedMs < 5000 || (lost === 0 && writes < 10)) return 'yes';
    return writes < 10 && lost <= unclearTicks ? 'unclear' : 'no';
  });
  if (lacks.length === 0 || lacks.includes('yes')) return ['inconclusive'];
  return lacks.includes('unclear') ? any : ['held'];
}

function leaderStayed(truth: Simulation): Allowed {
  const { faults, moments, flaw, endMs } = truth;
  const sinceMs = faults[0]?.injectingMs ?? stoppedMs(truth);
  if (sinceMs === undefined) return ['not-exercised'];
  const spans = faults.length > 0 ? faults : [{ injectingMs: sinceMs, endsMs: endMs }];
  const nameBefore = (nth: number) => moments.slice(0, nth).findLast((one) => one.leader)?.leader;
  const isLost = (marginMs: number) =>
    spans.some(({ injectingMs, endsMs }) =>
      moments.some(
        ({ t, leader }, nth) =>
          t >= injectingMs + marginMs &&
          t < endsMs - marginMs &&
          // A leader that lacks its majority for less than an election timeout goes on.
          (leader === null
            ? marginMs < 0 || moments[nth + 6]?.leader === null
            : leader !== nameBefore(nth)),
      ),
    );
  if (isLost(1400)) return ['violated', 'inconclusive'];
  if (isLost(-1400) || flaw === 'twins') return any;
  return ['held', 'inconclusive'];
}

function keptPace({ steps, operations }: Simulation): Allowed {
  if (steps.length === 0) return ['inconclusive'];
  const paces = steps.map(({ fromMs, toMs }) => {
    const writes = operations.filter(
      (one) => acknowledgedWrite(one) && one.returnedMs >= fromMs && one.returnedMs < toMs,
    );
    return writes.length / ((toMs - fromMs) / 1000);
  });
  if (paces.some((one) => Math.abs(one - 3) < 0.6)) return any;
  return paces.some((one) => one < 3) ? ['violated', 'inconclusive'] : ['held'];
}
