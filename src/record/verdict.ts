import { z } from 'zod';

/** A figure that an assertion measured, with its limit if it has one. */
export const measurement = z.object({
  /** Stable name for comparing runs, e.g. `rto.cluster`. */
  name: z.string(),
  label: z.string(),
  value: z.number(),
  unit: z.enum(['ms', 'count', 'bytes', 'percent', 'per-second']),
  /** It may not be exceeded. */
  bound: z.number().optional(),
  /** Of several faults, of which `value` is the slowest. */
  mean: z.number().optional(),
  /** The true value may be higher, for example because drill could not send more requests. */
  isLowerBound: z.literal(true).optional(),
  /** The true value may be lower, for example because it is unknown when an election became due. */
  isUpperBound: z.literal(true).optional(),
  /** The time counts from the return of the quorum. */
  isAfterQuorum: z.literal(true).optional(),
  /** The summary of the verdict states this figure, so a headline does not repeat it. */
  isInSummary: z.literal(true).optional(),
});
export type Measurement = z.infer<typeof measurement>;

/** An event at one moment of the run, such as an election. */
const violationMoment = z.object({
  /** Milliseconds since the run's start. */
  t: z.number(),
  /** The member; absent for the whole cluster. */
  member: z.string().optional(),
  /** What happened, in a few words: `elected at term 3`. */
  text: z.string(),
});
export type ViolationMoment = z.infer<typeof violationMoment>;

/** One proof that a check failed. */
export const violation = z.object({
  message: z.string(),
  /** Positions in the history of the fewest operations that prove it. */
  operations: z.array(z.number().int()).optional(),
  /** Moments that prove it, drawn on the time axis of reports. */
  moments: z.array(violationMoment).optional(),
  /** The power cut, counted from 1, whose copy of the cluster shows it. */
  powerCut: z.int().optional(),
  /** The known flaw of etcd that explains it: `15247`, `GHSA-xg4h-6gfc-h4m8`. */
  knownFlaw: z.string().optional(),
  /** The version of the member at fault, because a run may use several. */
  etcdVersion: z.string().optional(),
  /** Writes stopped, and did not resume before the run ended. */
  writesNeverResumed: z.literal(true).optional(),
  /** The check is inconclusive if the machine was stalled for `forMs` between these times. */
  unlessStalled: z.object({ fromMs: z.number(), toMs: z.number(), forMs: z.number() }).optional(),
});
export type Violation = z.infer<typeof violation>;

const judged = {
  /** File name of the assertion in `src/assertions`. */
  assertion: z.string(),
  title: z.string(),
  /** One sentence: what was found, with its figures. */
  summary: z.string(),
  /** What the verdict is based on, e.g. `{ writes: 5120, unknown: 3 }`. */
  counts: z.record(z.string(), z.number()),
  measurements: z.array(measurement),
};

/** `inconclusive`: evidence is missing; `not-exercised`: the check did not apply to the run. */
export const verdict = z.discriminatedUnion('status', [
  z.object({ status: z.literal('held'), ...judged }),
  z.object({
    status: z.literal('violated'),
    ...judged,
    violations: z.array(violation).min(1),
    /** What else it could not judge. It counts if the violations are excused. */
    gaps: z.array(z.string()).optional(),
  }),
  z.object({ status: z.literal('inconclusive'), ...judged }),
  z.object({ status: z.literal('not-exercised'), ...judged }),
]);
export type Verdict = z.infer<typeof verdict>;
