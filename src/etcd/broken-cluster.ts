import { DrillError } from '../lib/errors.ts';

/** A cluster that answers, but is too broken to be read. For commands that judge a cluster, this is the result. */
export class BrokenCluster extends DrillError {
  /** A clause with the evidence. */
  readonly why: string;
  /** An instruction without a full stop. */
  readonly remedy: string;
  constructor(why: string, remedy: string) {
    super(`${why.charAt(0).toUpperCase()}${why.slice(1)}. ${remedy}.`);
    this.why = why;
    this.remedy = remedy;
  }
}

/** For `catch`: throws all other errors again. */
export function ifBroken(error: unknown): BrokenCluster {
  if (error instanceof BrokenCluster) return error;
  throw error;
}
