import { activityBetween } from '../diagnosis/activity.ts';
import { blankMember, blankState } from '../diagnosis/blank-state.ts';
import { diagnose } from '../diagnosis/diagnose.ts';
import type { MemberState } from '../diagnosis/state.ts';
import { faultsOf } from '../facts/faults.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';

/** Members whose disk was slow already before the first fault, which may explain why a run did not pass. */
export function bottlenecksIn(run: RecordedRun): string[] {
  const [fault] = faultsOf(run);
  const before = eventsOf(run, 'metrics').filter(({ t }) => t < (fault?.injectingMs ?? Infinity));
  const members = [...Map.groupBy(before, ({ member }) => member)].map(
    ([name, samples]): MemberState => {
      const [first, last] = [samples[0], samples.at(-1)].map(
        (sample) => sample && { atMs: sample.t, metrics: sample.values },
      );
      const activity = first && last && activityBetween(first, last, []);
      return { ...blankMember(name), ...(activity && { activity: { value: activity } }) };
    },
  );
  const state = { ...blankState(members), watch: { value: { blindMs: 0 } } };
  const when = fault === undefined ? 'During the run' : 'Before the first fault';
  return diagnose(state, ['slow-disk']).findings.map(({ why }) => `${when}, ${why}.`);
}
