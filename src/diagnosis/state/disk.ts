import { z } from 'zod';
import { seen } from '../seen.ts';

/** A `member` folder with a write-ahead log. Times are by the clock of its host, in ms since 1970. */
const memberFolder = z.object({
  path: z.string(),
  /** Empty if its log does not tell. */
  clusterId: z.string(),
  /** When the member started that proposed the first request in its log: etcd puts that time into the ids of requests. */
  firstRequestAtMs: z.number().optional(),
  /** Its log reaches back to the founding of a cluster without data. */
  beginsEmpty: z.boolean(),
  /** When etcd last touched its log, which it also does at every start. */
  changedAtMs: z.number(),
  /** Counted only if a finding depends on it. */
  keys: z.number().optional(),
});

/** The data on the host, or in the volumes, of one member of a cluster file. */
export const disk = z.object({
  name: z.string(),
  /** It belongs to the members that serve the clients. */
  serves: z.boolean(),
  folders: seen(
    z.object({
      /** The one that etcd uses. */
      own: memberFolder.optional(),
      /** Those in or beside its data folder. */
      others: z.array(memberFolder).readonly(),
    }),
  ),
});

export type Disk = z.infer<typeof disk>;
export type MemberFolder = z.infer<typeof memberFolder>;
