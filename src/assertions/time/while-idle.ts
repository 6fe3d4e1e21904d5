import { faultsOf } from '../../facts/faults.ts';
import { contains, type Span } from '../../facts/span.ts';
import { stopsOf } from '../../facts/stops.ts';
import { wasLed } from '../../facts/writes.ts';
import { eventsOf, observed, type RecordedRun } from '../../record/journal/recorded-run.ts';

export const whileIdle = (event: string): string =>
  `${event} while the load was idle or just before, so no client saw whether writes paused`;

/** A longer pause is measured although the load stops in it. */
const measuredFromMs = 1000;
/** A leader may still acknowledge writes for this long. */
const takesEffectMs = 100;

/** Whether the load was idle at `t`, or stopped before a write showed that the cluster still served. */
export function wasUnseen(run: RecordedRun, t: number): boolean {
  const idle = observed(run, 'idle').find(
    (each) => each.beganMs - measuredFromMs <= t && t < each.t,
  );
  return idle !== undefined && !wasLed(run, { startMs: t + takesEffectMs, endMs: idle.beganMs });
}

/** The stops and removals of members in a span whose effect no client saw. */
export const unseenStops = (run: RecordedRun, span: Span): string[] =>
  [
    ...stopsOf(run).filter((stop) => !isInjection(run, stop)),
    ...eventsOf(run, 'membership').flatMap(({ t, member, standing }) =>
      standing === 'out' ? { t, member, state: 'removed' } : [],
    ),
  ]
    .filter(({ t, member }) => {
      // drill records a stop before it sends the signal.
      const ended = eventsOf(run, 'observation').find(
        (each) => each.name === 'ended' && each.member === member && each.t >= t,
      );
      const isLate = ended !== undefined && ended.t - t < measuredFromMs && wasUnseen(run, ended.t);
      return contains(span, t) && (isLate || wasUnseen(run, t));
    })
    .map(({ member, state }) => whileIdle(`${member} was ${state}`));

/** Such a stop is judged with its fault. */
const isInjection = (run: RecordedRun, { t, member }: { t: number; member: string }): boolean =>
  faultsOf(run).some(
    ({ targets, injectingMs, injectedMs, endsMs }) =>
      targets.includes(member) && injectingMs <= t && t <= Math.min(injectedMs, endsMs),
  );

export const unseenFaults = (run: RecordedRun, span: Span): string[] =>
  faultsOf(run)
    .filter(({ injectedMs }) => contains(span, injectedMs) && wasUnseen(run, injectedMs))
    .map(({ title }) => whileIdle(`"${title}" was injected`));
