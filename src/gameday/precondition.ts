import type { Fields } from '../lib/read-yaml.ts';

/** One thing that has to be right before the day; `problem` says what is wrong and what to do. */
export interface Precondition {
  readonly what: string;
  /** Where it is in the plan. */
  readonly at?: Fields;
  readonly problem?: string | undefined;
}
