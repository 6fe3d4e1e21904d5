import type { Span } from '../facts/span.ts';
import type { Place } from './events.ts';

export type Cause =
  | 'full-disk'
  | 'damaged-data'
  | 'stopped'
  | 'crash'
  | 'certificates'
  | 'frozen'
  | 'cut-link'
  | 'defragmentation'
  | 'slow-disk'
  | 'large-requests'
  | 'quota'
  | 'clocks';

/** A cause that the logs show, and while it lasted. Its texts are sentences without their last full stop. */
export interface Finding extends Span {
  readonly cause: Cause;
  /** The ids of the members where the cause lies. Empty if it lies with the cluster, or the logs do not show where. */
  readonly members: readonly string[];
  /** Follows the names of the members, if there are any: `was frozen for 5.5 s`. */
  readonly what: string;
  /** What shows it. */
  readonly why: string;
  readonly evidence: readonly Place[];
  readonly remedy: string;
}
