import { z } from 'zod';
import { durationPattern } from '../lib/duration.ts';

/** What has just happened in the cluster when an action begins. */
export const moments = ['recovery', 'revert', 'election', 'snapshot'] as const;

const duration = z.string().regex(durationPattern, 'expected a duration such as "500ms"');

/** Begins a moment that is a line in a log. */
export const logMoment = 'log:';

const logLine = z.string().startsWith(logMoment);

/** One fault or operation of a sequence. */
export const action = z.strictObject({
  /**
   * When it begins: this long after the previous action took effect, or as soon as something has happened since then.
   * `recovery`: every fault is over, and all members agree; `revert`: the previous action is over; `election`: there is
   * a new leader; `snapshot`: a member received a snapshot from the leader; `log:TEXT`: a member logged a line with this text.
   */
  at: z.union([z.enum(moments), duration, logLine]),
  /** A fault of `drill fault list`, or an operation. */
  do: z.string(),
  /**
   * `leader` (the default), `follower 1`, `follower 2` … among the members that no other action uses, or the `same` as
   * before.
   */
  on: z
    .string()
    .regex(/^(leader|follower [1-9]|same)$/, 'expected `leader`, `follower 1` or `same`')
    .exactOptional(),
  /** How long a fault lasts, or for how long an operation is repeated. Default: once. */
  for: duration.exactOptional(),
  /** Settings of the fault or the burst, as for `--set`. */
  with: z.record(z.string(), z.string()).exactOptional(),
});
export type Action = Readonly<z.infer<typeof action>>;

/** What a random run does, in order. Times are relative, because no two runs of a cluster take the same time. */
export type Sequence = readonly Action[];
