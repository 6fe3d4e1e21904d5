import { wasIdle } from '../../facts/idle.ts';
import { stopsOf } from '../../facts/stops.ts';
import type { TimeSpan } from '../../facts/write-gaps.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';

export const whileIdle = (event: string): string =>
  `${event} while the load was idle, so no client saw whether writes paused`;

/** The members that the scenario took down in a span while its clients sent nothing. */
export const unseenStops = (run: RecordedRun, { startMs, endMs }: TimeSpan): string[] =>
  stopsOf(run)
    .filter(({ t }) => startMs <= t && t < endMs && wasIdle(run, t))
    .map(({ member, state }) => whileIdle(`${member} was ${state}`));
