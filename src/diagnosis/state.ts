import { z } from 'zod';
import { because, seen } from './seen.ts';
import { certificate } from './state/certificate.ts';
import { disk } from './state/disk.ts';
import {
  type data,
  type gauges,
  type links,
  type machine,
  memberState,
  type status,
} from './state/member.ts';
import { repairChecks } from './state/repairs.ts';
import { silentMember } from './state/silent-member.ts';
import type { activity, probe } from './state/watch.ts';

const unknown = z.literal('unknown');
const texts = z.array(z.string()).readonly();

const listedMember = z.object({
  id: z.string(),
  name: z.string(),
  peerUrls: texts,
  clientUrls: texts,
  isLearner: z.boolean(),
});

const alarm = z.object({
  memberId: z.string(),
  alarm: z.enum(['NOSPACE', 'CORRUPT']),
  /** The members that list it, if others do not. */
  onlyOn: texts.optional(),
});

/** An estimate from a few keys. The empty prefix stands for all that were not named. */
const prefix = z.object({ prefix: z.string(), keys: z.number(), bytes: z.number() });

const newestWrites = z.object({
  /** The newest revision to which a compaction keeps every key, if one of the last revisions does. */
  compactTo: z.union([z.number(), z.literal('none')]),
  /** The newest of the last revisions to which a compaction loses keys. */
  rewrittenAt: z.number().optional(),
  /** The revision of a recent compaction that no metric shows. */
  compactedUpTo: z.number().optional(),
});

const backups = z.object({
  /** The folder, if one was named. */
  folder: z.string().optional(),
  /** When the newest intact one was taken. */
  newestAt: z.string().optional(),
  /** This user may not read that one. */
  isUnread: z.boolean().optional(),
  /** The revision of the newest one with this cluster's id, even if the cluster is behind it. */
  revision: z.number().optional(),
  /** What the newest one found in the database, even if that makes it unusable. */
  finds: z
    .object({
      takenAt: z.string(),
      lostKeys: z.number().optional(),
      orphanedKeys: z.number().optional(),
      staleMembers: z.number().optional(),
    })
    .optional(),
});

const watch = z.object({
  /** For how long drill's own machine stood still. */
  blindMs: z.number(),
  /** By how many the Raft term rose, if there was a leader at both ends. */
  terms: z.number().optional(),
});

/** What members ask of clients. Absent if they did not tell. */
const access = {
  /** Whether clients have to log in. */
  hasAuth: z.union([z.boolean(), unknown]).optional(),
  /** The members on which authentication is off, if it is on for others. */
  withoutAuth: texts.optional(),
  /** The members whose v2 API answers without a login, although authentication is on. */
  withOpenV2: texts.optional(),
  needsCertificate: z.boolean().optional(),
  /** The members that need no certificate, if others do. */
  openMembers: texts.optional(),
};

/** What recommended commands need besides an endpoint. */
const login = {
  /** Flags with the names of files and of the user. */
  login: texts.optional(),
  /** Whether drill logged in as a user without the role root, to whom etcd refuses almost every command. */
  lacksRoot: z.boolean().optional(),
  /** The cluster file for repairs, and the commands that write it if `--on` named none. */
  clusterFile: z.string().optional(),
  saveCommands: texts.optional(),
  /** `--on` and `--context`, and the flags with which drill logged in there: for commands that change nothing. */
  clusterFlags: texts.optional(),
  accessFlags: texts.optional(),
  /** Whether the shell names the endpoints by variable. etcdctl refuses to get them by a flag, too. */
  hasVariable: z.boolean().optional(),
  /** Variables that are set for flags in `login`: `etcdctl` refuses to run with both. */
  overridden: texts.optional(),
};

/** What matters for a change of the version. */
const versions = {
  /** As members report it, `3.6.0`: it follows the oldest member within seconds. */
  clusterVersion: z.string(),
  /** Set while a downgrade is enabled, `3.6.0`. */
  downgradesTo: z.string().optional(),
  /** Whether a member of 3.5 refused to tell that. */
  isDowngradeUnknown: z.boolean().optional(),
  /** Highest Raft index that members below 3.6 may have written, which 3.7 cannot read; 0 if there never were any. */
  oldEntriesUpTo: z.union([z.number(), unknown]),
  /** Whether users exist, although authentication is off. */
  hasUsers: z.union([z.boolean(), unknown]).optional(),
  /**
   * Whether the store of the v2 API has keys. `unread`: the API may be on, but did not tell. `served`: it is on, and
   * lists none. `locked`: it is on, and needs a login.
   */
  v2Keys: z.enum(['none', 'some', 'unknown', 'unread', 'served', 'locked']).optional(),
};

/**
 * What drill observed of a live cluster: all that rules read. It has no secrets, so it can be saved and judged by somebody
 * else.
 */
export const clusterState = z.object({
  format: z.literal(2),
  /** By this machine's clock. */
  takenAt: z.string(),
  clusterId: z.string(),
  /** The newest one that a member reports. */
  revision: z.number(),
  members: z.array(memberState).readonly(),
  /** Everybody in the member list, also members that have never started. */
  listed: z.array(listedMember).readonly(),
  /** Named addresses that do not answer, and that belong to no member in the list. */
  strangers: texts,
  /** Named addresses at which a member answers that is not in the list. */
  unlisted: z.array(z.object({ address: z.string(), id: z.string() })).readonly(),
  /** Active alarms, each once. */
  alarms: z.array(alarm).readonly(),
  /** Whether `--on` names hosts or containers. */
  namesMachines: z.boolean(),
  /** Those of its hosts and containers that do not answer. */
  silentMembers: z.array(silentMember).readonly().optional(),
  /** Only with hosts or containers, and if the cluster may have begun without its data. */
  disks: z.array(disk).readonly().optional(),
  watch: seen(watch),
  /** None without TLS. */
  certificates: seen(z.array(certificate).readonly()),
  /** The largest first. */
  prefixes: seen(z.array(prefix).readonly()),
  newestWrites: seen(newestWrites),
  backups: seen(backups),
  repairs: seen(z.array(repairChecks).readonly()).default({ unseen: because.notSaved }),
  ...access,
  ...login,
  ...versions,
});

export type ClusterState = z.infer<typeof clusterState>;
export type MemberState = z.infer<typeof memberState>;
export type Listed = z.infer<typeof listedMember>;
export type Status = z.infer<typeof status>;
export type Gauges = z.infer<typeof gauges>;
export type MachineFacts = z.infer<typeof machine>;
export type Links = z.infer<typeof links>;
export type Data = z.infer<typeof data>;
export type Probe = z.infer<typeof probe>;
export type Activity = z.infer<typeof activity>;
export type Certificate = z.infer<typeof certificate>;
export type Prefix = z.infer<typeof prefix>;
export type NewestWrites = z.infer<typeof newestWrites>;
export type Backups = z.infer<typeof backups>;
