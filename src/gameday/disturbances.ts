import { absences } from '../facts/absences.ts';
import { type Fault, faultsOf } from '../facts/faults.ts';
import { without } from '../facts/span.ts';
import { stepsOf } from '../facts/steps.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { StageEnd } from './judge-stage.ts';

export type Disturbance = Pick<
  Fault,
  'injectingMs' | 'injectedMs' | 'endMs' | 'isLasting' | 'isMomentary' | 'flapsForMs'
>;

type Times = Omit<StageEnd, 'state'>;

/** When a stage disturbed the cluster. `dayMs` has the time of the day for each time of its run. */
export function timesOf(run: RecordedRun, dayMs: ReadonlyMap<number, number>): Times {
  const [faults, disturbances] = [faultsOf(run), disturbancesOf(run)];
  const [first] = disturbances;
  const firstMs = first && dayMs.get(first.injectingMs);
  if (first === undefined || firstMs === undefined) return {};
  const causesMs = laterCauses(run).flatMap((t) => dayMs.get(t) ?? []);
  const common = { causesMs, faultMs: longestFaultMs(disturbances) };
  // Without a fault, any of the stops may be the one that lasted.
  if (faults.length === 0)
    return { ...common, actedMs: firstMs, onsetMs: Math.max(...disturbances.map(onsetOf)) };
  const next = faults.find(({ injectingMs }) => injectingMs > (faults[0]?.endsMs ?? Infinity));
  return {
    ...common,
    injectedMs: firstMs,
    onsetMs: onsetOf(first),
    ...(next && { againMs: firstMs + next.injectingMs - first.injectingMs }),
  };
}

const onsetOf = ({ injectingMs, injectedMs }: Disturbance): number => injectedMs - injectingMs;

/** The longest time for which some fault was active without a break. Infinite if the effect has no known end. */
export function longestFaultMs(all: readonly Disturbance[]): number {
  // A reset is over at once, and does not make up for a fault that was too short.
  const faults = all.filter(({ isMomentary }) => !isMomentary);
  if (faults.length === 0 || faults.some(({ isLasting }) => !isLasting)) return Infinity;
  let [fromMs, toMs, longestMs] = [0, -Infinity, 0];
  for (const { injectingMs, endMs, flapsForMs = Infinity } of faults) {
    if (injectingMs > toMs) fromMs = injectingMs;
    toMs = Math.max(toMs, Math.min(endMs, injectingMs + flapsForMs));
    longestMs = Math.max(longestMs, toMs - fromMs);
  }
  return longestMs;
}

/** What may raise an alert in a stage: its faults, or else its steps and the stops of members. */
export function disturbancesOf(run: RecordedRun): readonly Disturbance[] {
  const faults = faultsOf(run)
    .flatMap((fault) => whilePresent(run, fault))
    .toSorted((a, b) => a.injectingMs - b.injectingMs);
  const steady = stepsOf(run).find(
    ({ role, outcome }) => role?.kind === 'steady' && outcome !== 'running',
  );
  if (faults.length > 0 || steady === undefined) return faults;
  const lastMs = run.events.at(-1)?.t ?? steady.endMs;
  const stops = stopsIn(run, lastMs);
  const starts = eventsOf(run, 'step.started')
    .filter(({ t, role }) => t >= steady.endMs && role?.kind !== 'wait' && role?.kind !== 'added')
    .map(({ t }) => t);
  // It may have acted at any time.
  if (stops.length + starts.length === 0) return [lasting(steady.endMs, lastMs, lastMs)];
  // Any step may be the cause, so silence proves something only after the last.
  if (stops.length === 0) return starts.map((t) => lasting(t, t, t === starts.at(-1) ? lastMs : t));
  const steps = starts.map((t) => lasting(t, t, t));
  return [...stops, ...steps].toSorted((a, b) => a.injectingMs - b.injectingMs);
}

/** A fault raises no alert while it has nothing to act on. */
function whilePresent(run: RecordedRun, fault: Fault): Disturbance[] {
  const { injectingMs } = fault;
  const parts = without({ startMs: injectingMs, endMs: fault.endMs }, absences(run, fault));
  return (parts.length > 0 ? parts : [{ startMs: injectingMs, endMs: injectingMs }]).map(
    ({ startMs, endMs }) => ({
      ...fault,
      injectingMs: startMs,
      injectedMs: Math.max(startMs, fault.injectedMs),
      endMs,
    }),
  );
}

/** When something began or took effect that may raise an alert, after the first disturbance. */
export function laterCauses(run: RecordedRun): number[] {
  const [first, ...others] = disturbancesOf(run);
  // Beside a fault, most steps only wait.
  const acts = eventsOf(run, 'step.started').flatMap(({ t, effect }) => (effect ? t : []));
  const times = [...others, ...stopsIn(run, Infinity)].flatMap((each) => [
    each.injectingMs,
    each.injectedMs,
  ]);
  return [...new Set([...times, ...acts])].filter((t) => first && t > first.injectedMs);
}

function stopsIn(run: RecordedRun, lastMs: number): Disturbance[] {
  const states = eventsOf(run, 'member.state');
  const ends = eventsOf(run, 'observation').filter(({ name }) => name === 'ended');
  return states
    .filter(({ state }) => ['stopped', 'killed', 'paused'].includes(state))
    .map(({ t, member }) => {
      const follows = (each: { t: number; member?: string | undefined }): boolean =>
        each.member === member && each.t >= t;
      const backMs = states.find((each) => each.state === 'running' && follows(each))?.t;
      const endedMs = ends.find((each) => follows(each) && each.t <= (backMs ?? Infinity))?.t;
      return lasting(t, endedMs ?? t, backMs ?? lastMs);
    });
}

const lasting = (injectingMs: number, injectedMs: number, endMs: number): Disturbance => ({
  injectingMs,
  injectedMs,
  endMs,
  isLasting: true,
});
