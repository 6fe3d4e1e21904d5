import { type Fault, faultsOf } from '../facts/faults.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { steadyStep } from '../run/timeline.ts';

export type Disturbance = Pick<
  Fault,
  'injectingMs' | 'injectedMs' | 'endMs' | 'isLasting' | 'flapsForMs'
>;

/** What may raise an alert in a stage: its faults, or else the stops of members with which it begins, or else all that it does. */
export function disturbancesOf(run: RecordedRun): readonly Disturbance[] {
  const faults = faultsOf(run);
  const steps = eventsOf(run, 'step.started');
  const index = steps.findIndex(({ step }) => step === steadyStep);
  const steady = eventsOf(run, 'step.ended').find(({ step }) => step === steadyStep);
  if (faults.length > 0 || steady === undefined) return faults;
  const stops = stopsIn(run);
  const isFirst = stops[0] && stops[0].injectingMs < (steps[index + 2]?.t ?? Infinity);
  return isFirst ? stops : [lasting(steady.t, steady.t)];
}

function stopsIn(run: RecordedRun): Disturbance[] {
  const states = eventsOf(run, 'member.state');
  const ends = eventsOf(run, 'observation').filter(({ name }) => name === 'ended');
  return states
    .filter(({ state }) => ['stopped', 'killed', 'paused'].includes(state))
    .map(({ t, member }) => {
      const follows = (each: { t: number; member?: string | undefined }): boolean =>
        each.member === member && each.t >= t;
      const backMs = states.find((each) => each.state === 'running' && follows(each))?.t;
      const endedMs = ends.find((each) => follows(each) && each.t <= (backMs ?? Infinity))?.t;
      return lasting(t, endedMs ?? t, backMs);
    });
}

const lasting = (injectingMs: number, injectedMs: number, endMs = Infinity): Disturbance => ({
  injectingMs,
  injectedMs,
  endMs,
  isLasting: endMs < Infinity,
});
