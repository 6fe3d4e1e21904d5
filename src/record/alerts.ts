import { z } from 'zod';

const ms = z.number();

/** What a run with alert rules records, by name. */
export const alertObservations = {
  /** A change of one alert; `series` has its labels as JSON. */
  alert: z.object({
    rule: z.string(),
    setup: z.string(),
    series: z.string(),
    state: z.enum(['pending', 'firing', 'inactive']),
    /** Absent if it is infinite or no number, which JSON turns into null. */
    value: z.number().optional().catch(undefined),
    /** An annotation whose template failed. */
    unreadable: z.string().optional(),
  }),
  /** The first evaluation of a rule that failed. */
  'alert-error': z.object({
    rule: z.string(),
    setup: z.enum(['hosts', 'pods']),
    reason: z.string(),
  }),
  /** With how many made-up seconds until a certificate expires an expression would have a result. */
  'alert-expiries': z.object({ expr: z.string(), firing: z.array(z.number()) }),
  /** At which made-up sizes an expression would have a result. With `one-`, a single member has the size. */
  'alert-fillings': z.object({
    expr: z.string(),
    firing: z.array(z.enum(['quarter', 'third', 'one-third', 'earlier', 'full', 'one-full'])),
  }),
  /** With how many members down for good an expression would have no result. */
  'alert-outages': z.object({
    expr: z.string(),
    silent: z.array(z.enum(['none', 'one', 'two', 'all', 'only-up'])),
  }),
  'alert-rule': z.object({
    rule: z.string(),
    name: z.string(),
    expr: z.string(),
    forMs: ms,
    severity: z.string().optional(),
    /** As JSON; older journals lack them. */
    annotations: z.string().optional(),
  }),
  /** What an expression returned: a time, and the smallest and largest value. */
  'alert-values': z.object({
    expr: z.string(),
    /** Of a metric. */
    type: z.string().optional(),
    points: z.array(z.tuple([ms, z.number(), z.number()])),
  }),
  'alerts-unknown': z.object({ setup: z.string(), reason: z.string() }),
};
