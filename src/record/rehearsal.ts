import { z } from 'zod';
import { instant } from '../lib/format.ts';
import { eventsOf, type RecordedRun } from './journal/recorded-run.ts';

/** A fact about the restored cluster, or the reason why it is unknown. */
const found = <T extends z.ZodType>(value: T) =>
  z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('found'), value }),
    z.object({ kind: z.literal('unknown'), reason: z.string(), isTimeout: z.boolean().optional() }),
  ]);
export type Found<T> =
  | { readonly kind: 'found'; readonly value: T }
  | { readonly kind: 'unknown'; readonly reason: string; readonly isTimeout?: boolean | undefined };

const alarms = z.array(z.object({ memberId: z.string(), alarm: z.enum(['NOSPACE', 'CORRUPT']) }));
const keyCount = z.object({ keys: z.int(), bytes: z.int().describe('Names and values') });

const snapshot = z.object({
  path: z.string(),
  sizeBytes: z.int().describe('Includes the checksum'),
  databaseBytes: z.int().describe('Initial size of a restored database, to compare with the quota'),
  sha256: z.string().describe('Of the database, in hexadecimal'),
  isRaw: z.literal(true).optional().describe('A raw copy of the database, without a checksum'),
  revision: z.int(),
  compactRevision: z.int().describe('0 if it was never compacted'),
  keys: z.int().describe('Without deleted ones'),
  keyBytes: z.int(),
  valueBytes: z.int(),
  leasedKeys: z.int(),
  orphanedKeys: z.int().optional().describe('Keys whose lease is missing'),
  leases: z.int(),
  revisions: z.int().describe('Includes overwritten and deleted keys'),
  tombstones: z.int(),
  version: z.string().describe('Of the storage format; empty below etcd 3.6'),
  clusterVersion: z.string().describe('From the oldest member; empty if it was never set'),
  consistentIndex: z.int().describe('Raft index of the last applied entry'),
  term: z.int().describe('Raft term of that entry; 0 below etcd 3.5'),
  members: z.array(
    z.object({
      id: z.string().describe('Hexadecimal, as etcd logs it'),
      name: z.string(),
      peerUrls: z.array(z.string()),
      clientUrls: z.array(z.string()),
      isLearner: z.boolean(),
    }),
  ),
  alarms,
  authEnabled: z.boolean(),
  users: z.int(),
  roles: z.int(),
});

/** What a rehearsal learned about a backup. It has no key and no value, only prefixes and counts. */
export const rehearsal = z.object({
  snapshot,
  manifest: z
    .looseObject({
      takenAt: z.string(),
      isRescued: z.literal(true).optional().describe('`takenAt` is the time of a rescue'),
      clusterId: z.string(),
      survivor: z.literal(true).optional().describe('Its member had no leader'),
      lostKeys: z.int().optional().describe('Keys that etcd counted, but had lost'),
    })
    .nullable()
    .describe('null: there is none next to the file'),
  manifestErrors: z.array(z.string()).describe('Where file and manifest differ'),
  quota: z.object({
    bytes: z.int(),
    isDefault: z.boolean().describe('etcd’s own, because `--quota` was not given'),
  }),
  prefixes: z.array(
    keyCount.extend({
      prefix: z.string().nullable().describe('null: all other prefixes'),
      served: keyCount.nullable().describe('By the restored cluster; null: unknown'),
    }),
  ),
  restored: z
    .object({
      members: z.array(
        z.object({
          name: z.string(),
          dbSizeBytes: found(z.int()),
          hash: found(z.int()).describe('HashKV at the revision of the backup'),
        }),
      ),
      write: found(z.int()).describe('Revision of the first write'),
      alarms: found(alarms),
      comparison: found(
        z.object({
          served: z.int(),
          matched: z.int().describe('Same value, revisions, version and lease as in the file'),
          lost: z.int(),
          changed: z.int(),
          extra: z.int(),
          differences: z.array(z.string()).describe('The first ones'),
        }),
      ),
      keysAtEnd: found(z.int()).describe('Includes the key of the first write'),
    })
    .optional(),
  nextMinor: z
    .discriminatedUnion('kind', [
      z.object({ kind: z.literal('started'), version: z.string(), keys: found(z.int()) }),
      z.object({ kind: z.literal('failed'), version: z.string(), reason: z.string() }),
      z.object({ kind: z.literal('unknown'), version: z.string(), reason: z.string() }),
      z.object({ kind: z.literal('not-tried'), reason: z.string() }),
    ])
    .optional(),
  live: found(
    z.object({ endpoint: z.string(), clusterId: z.string(), keys: z.int(), revision: z.int() }),
  ).optional(),
  changes: z
    .discriminatedUnion('kind', [
      z.object({
        kind: z.literal('compared'),
        revisions: z.int(),
        keys: z.int(),
        differing: z.int(),
      }),
      z.object({ kind: z.literal('not-compared'), isAcrossGap: z.boolean() }),
      z.object({ kind: z.enum(['failed', 'unknown']), reason: z.string() }),
    ])
    .optional()
    .describe('The replay of saved changes from one full backup to the next'),
  peakMemoryBytes: z.int().optional().describe('Of drill, up to the end of the comparison'),
});
export type Rehearsal = z.infer<typeof rehearsal>;

/** `backup of 2026-01-14 09:30:00 UTC` */
export const backupText = ({ isRescued, takenAt }: NonNullable<Rehearsal['manifest']>): string =>
  `backup ${isRescued ? 'rescued at' : 'of'} ${instant(takenAt)}`;

/** Name of the observations that a rehearsal records, each with further properties. */
export const rehearsalObservation = 'rehearsal';

/** null for a run that rehearsed no backup. */
export function rehearsalOf(run: RecordedRun): Rehearsal | null {
  const parts = eventsOf(run, 'observation').filter(({ name }) => name === rehearsalObservation);
  if (parts.length === 0) return null;
  return rehearsal.parse(Object.assign({}, ...parts.map(({ data }) => data)));
}
