import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';

/** The run was stopped while clients still sent, so what had not happened by then could still have come. */
export const wasCutShort = (run: RecordedRun): boolean =>
  eventsOf(run, 'load.started').length > 0 && eventsOf(run, 'load.ended').length === 0;

/** When the load had ended; `Infinity` if it never did. */
export const loadEndMs = (run: RecordedRun): number =>
  eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;

/** At the end of a run, clients go on until a write is acknowledged, at most for this long: more than an election takes by default. */
export const lastWriteWithinMs = 5000;

/** Then the state of all members is read until they agree, at most for this long. */
export const agreeWithinMs = 5000;

/** When the clients of a load stopped sending. After that they only waited for answers. */
export const sendingEndMs = ({ t, sentUntilMs }: JournalEventOf<'load.ended'>): number =>
  sentUntilMs ?? t;
