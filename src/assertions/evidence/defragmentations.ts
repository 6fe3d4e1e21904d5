import { lasting, type Span } from '../../facts/span.ts';
import { observed, type RecordedRun } from '../../record/journal/recorded-run.ts';

export interface Defragmentation extends Span {
  readonly member: string;
  /** Size of the database file; absent if it was not read. */
  readonly beforeBytes?: number | undefined;
  readonly afterBytes?: number | undefined;
}

export function defragmentations(run: RecordedRun): Defragmentation[] {
  return observed(run, 'defragmented')
    .filter(({ member, error }) => member !== '' && error === undefined)
    .map(({ startedMs, durationMs, ...each }) => ({ ...each, ...lasting(startedMs, durationMs) }));
}
