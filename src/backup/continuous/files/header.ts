import { z } from 'zod';

export const changesFormat = 1;

const gapReason = z.enum([
  'first',
  'compacted',
  'users',
  'other-history',
  'missing-revision',
  'damaged',
]);
/** Why a chain does not continue the one before it. */
export type GapReason = z.infer<typeof gapReason>;

/** The first frame of a file of changes. It has all that a follower needs to go on without reading earlier files. */
export const headerSchema = z.object({
  /** Version of the file format. */
  format: z.literal(changesFormat),
  /** The name of the file that this one continues; absent at the beginning of a chain. */
  previous: z.string().optional(),
  /** At the beginning of a chain: why it does not continue an earlier one. */
  reason: gapReason.optional(),
  /** When the file was begun. */
  startedAt: z.iso.datetime(),
  /** The changes of this file come after this revision. */
  revision: z.int().min(1),
  /** That revision has every write that was acknowledged before this time. */
  currentAt: z.iso.datetime(),
  /** How many keys the cluster had at that revision. */
  keys: z.int(),
  /** A SHA-256 of the events of that revision, which the next watch must repeat. */
  digest: z.string(),
  /** The id of the cluster. */
  clusterId: z.string(),
  /** Whether authentication was on, and the revision of its users and roles. */
  auth: z.object({ enabled: z.boolean(), revision: z.int() }),
  /** The name and checksum of the newest full backup of the chain. */
  backup: z.object({ file: z.string(), sha256: z.string() }),
});
export type Header = z.infer<typeof headerSchema>;

/** A place in a chain. */
export interface Position {
  readonly revision: number;
  readonly keys: number;
  /** The revision existed at this time. */
  readonly seenMs: number;
  /** It has every write that was acknowledged before this time. */
  readonly currentMs: number;
}

export const positionOf = ({ revision, keys, startedAt, currentAt }: Header): Position => ({
  revision,
  keys,
  seenMs: Date.parse(startedAt),
  currentMs: Date.parse(currentAt),
});
