import { z } from 'zod';
import { eventsOf, type RecordedRun } from './journal/recorded-run.ts';

/** A keyspace at one moment. Revisions can be compared only within one cluster. */
const position = z.object({ revision: z.int(), clusterId: z.string().optional() });

/** What a repair records for its report, each fact as soon as it is true. It has no key and no value. */
const repairFacts = z
  .object({
    /** What was restored. Only a manifest tells when it was taken. */
    backup: z.object({
      path: z.string(),
      takenAt: z.iso.datetime().optional(),
      /** The revision of a rescued backup. Then `takenAt` is the time of the rescue. */
      rescuedUpTo: z.int().optional(),
    }),
    /** The cluster had no leader before the repair. */
    wasDown: z.boolean(),
    /** It started too few members for a quorum, or the old cluster had none. */
    staysDown: z.boolean(),
    /** Writes after this are dropped: the backup, or for an undo the start of the restored cluster. */
    dropsAfter: position,
    /** The newest data that a member had, shortly before the members stopped. */
    replaced: position,
    /** The backup of that data. */
    savedTo: z.string(),
    /** Where the data that the repair has replaced is now. */
    aside: z.array(z.object({ member: z.string(), folder: z.string() })),
    /** The command that shows what an undo would drop. */
    undo: z.string(),
    /** It ended after it had begun to change the hosts. Lines that say what to do; commands are indented. */
    ifUnfinished: z.string(),
  })
  .partial();
export type RepairFacts = z.infer<typeof repairFacts>;
export type Aside = NonNullable<RepairFacts['aside']>;

export const repairObservation = 'repair';

/** Empty for the repairs of 0.4, which recorded none. */
export function repairFactsOf(run: Pick<RecordedRun, 'events'>): RepairFacts {
  const parts = eventsOf(run, 'observation').filter(({ name }) => name === repairObservation);
  return repairFacts.parse(Object.assign({}, ...parts.map(({ data }) => data)));
}
