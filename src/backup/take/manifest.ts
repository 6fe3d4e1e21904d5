import { existsSync } from 'node:fs';
import { z } from 'zod';
import { DrillError, explained, isSystemError } from '../../lib/errors.ts';
import { readText } from '../../lib/read-text.ts';
import { describeIssue } from '../../lib/schema-issue.ts';
import { packers } from '../packed/packers.ts';

const revision = z.int().min(1);

/** Describes a backup, so that it can be identified and checked without its cluster. */
export const manifestSchema = z.strictObject({
  /** Version of this schema. */
  format: z.literal(1),
  /** The version of drill that took the backup. */
  drillVersion: z.string(),
  /** The backup's file name. */
  file: z.string(),
  /** When the backup started. */
  takenAt: z.iso.datetime(),
  /** When the file was last verified. */
  verifiedAt: z.iso.datetime(),
  /** The size of the file. */
  sizeBytes: z.int(),
  /** The checksum of the database, in hexadecimal; etcd appends it to the file. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/, 'expected 64 hexadecimal digits'),
  /** The revision of the backup. */
  revision,
  /** The revision that the cluster had acknowledged before the backup. */
  acknowledgedRevision: revision,
  /** How many keys it has. */
  keys: z.int(),
  /** The id of the cluster. */
  clusterId: z.string(),
  /** The member that served it. */
  member: z.strictObject({ id: z.string(), name: z.string() }),
  /** The members, without those of earlier clusters, which the file may list, too. */
  members: z.array(z.strictObject({ name: z.string(), peerUrls: z.array(z.string()) })),
  /** The version of that member. */
  etcdVersion: z.string(),
  /** The version of the storage format; empty below etcd 3.6. */
  storageVersion: z.string(),
  /** The member had no leader, so the latest acknowledged writes may be missing. */
  survivor: z.literal(true).optional(),
  /** The members that did not answer when a survivor was backed up. Their files may have newer data. */
  silentMembers: z.array(z.string()).optional(),
  /** The members that had other data at this revision. */
  differingMembers: z.array(z.string()).optional(),
  /** The members that were asked first, and whose snapshot was rejected for another reason than its age. */
  rejectedMembers: z.array(z.string()).optional(),
  /** How many keys etcd counted, but had lost from its database. */
  lostKeys: z.int().optional(),
  /** How many keys have a lease that the file lacks. */
  orphanedKeys: z.int().optional(),
  /** How many members the database has, but not the member list. Only since 3.6, which lists them after a restart. */
  staleMembers: z.int().optional(),
  /** Active alarms, which a restore brings back. */
  alarms: z
    .array(z.strictObject({ memberId: z.string(), alarm: z.enum(['NOSPACE', 'CORRUPT']) }))
    .optional(),
  /** Where `drill rescue` took the data from. */
  rescued: z
    .strictObject({
      /** The member or backup whose database it began with; absent if the logs had everything. */
      database: z.string().optional(),
      /** The members whose logs were applied. */
      logs: z.array(z.string()),
      /** The index of the last entry that was applied. */
      lastEntry: z.int(),
      /** Why acknowledged writes may be missing, as codes; empty if none is. */
      doubts: z.array(z.string()),
      /** The replay was stopped at an earlier revision with `--until`. */
      isPointInTime: z.literal(true).optional(),
    })
    .optional(),
  /** The full backup that saved changes were replayed onto. Then `takenAt` is the time of the replayed moment. */
  replayed: z.strictObject({ file: z.string(), sha256: z.string() }).optional(),
});
export type Manifest = z.infer<typeof manifestSchema>;

/** Whether a backup has everything that its cluster had acknowledged. */
export const isWhole = (manifest: Manifest): boolean => {
  const { survivor, lostKeys, orphanedKeys, rescued } = manifest;
  return !(
    survivor ||
    lostKeys ||
    orphanedKeys ||
    rescued?.doubts.length ||
    isPointInTime(manifest)
  );
};

/** The cluster may have had later writes when the file was made, so it is never the newest backup of a folder. */
export const isPointInTime = ({ rescued, replayed }: Manifest): boolean =>
  rescued?.isPointInTime === true || replayed !== undefined;

/** Whether `takenAt` is the time of a rescue, which says nothing about the age of the data. */
export const isRescued = ({ rescued, replayed }: Manifest): boolean =>
  rescued !== undefined && replayed === undefined;

/** A backup keeps its manifest when it is packed. */
export function manifestPath(backup: string): string {
  const { suffix = '' } = packers.find((each) => backup.endsWith(`.db${each.suffix}`)) ?? {};
  return `${backup.slice(0, backup.length - suffix.length)}.json`;
}

/** Reads the manifest of a backup, or the `named` one. Snapshots saved by `etcdctl` have none. Throws a `DrillError`. */
export async function readManifest(backup: string, named?: string): Promise<Manifest | undefined> {
  const path = named ?? manifestPath(backup);
  if (named === undefined && !existsSync(path)) return undefined;
  const remedy = 'Copy it again, or remove it to check the file alone.';
  const input: unknown = explained(
    () => JSON.parse(readText(path)),
    (reason, error) =>
      `Could not read the manifest ${path}: ${reason}. ${isSystemError(error) ? 'Check the path and its permissions.' : remedy}`,
  );
  const parsed = manifestSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  if (!issue) throw parsed.error;
  const wrong = describeIssue(issue, 'manifest', () => Object.keys(manifestSchema.shape), input);
  throw new DrillError(`${path} is not a manifest of a backup: ${wrong}. ${remedy}`);
}

/** A backup with its manifest. */
export interface Taken {
  readonly path: string;
  readonly manifest: Manifest;
}
