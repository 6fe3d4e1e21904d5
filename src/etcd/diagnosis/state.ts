import { z } from 'zod';
import { activity } from './activity-schema.ts';

const unknown = z.literal('unknown');
const texts = z.array(z.string()).readonly();
const spans = z.array(z.tuple([z.number(), z.number()])).readonly();

const listedMember = z.object({
  id: z.string(),
  name: z.string(),
  peerUrls: texts,
  clientUrls: texts,
  isLearner: z.boolean(),
  /** Whether it announces an IPv4 address or a name in brackets, which the URLs here lack. */
  hasBrackets: z.boolean().optional(),
});

const memberState = z.object({
  name: z.string(),
  /** Absent if the member does not answer. */
  id: z.string().optional(),
  /** Where clients reach it, as `etcdctl --endpoints` takes it. */
  endpoint: z.string().optional(),
  /** Empty if the member does not answer. */
  version: z.string(),
  /** Version of its database format, `3.6.0`; from 3.6 on. */
  storageVersion: z.string().optional(),
  /** Why the member is not healthy. */
  unhealthy: z.string().optional(),
  /** The cluster that it runs in instead of this one. */
  otherCluster: z.string().optional(),
  /** Whether a member without an answer at least accepts connections. */
  isReached: z.boolean().optional(),
  /** The URL that it announces to clients, if it answers at another one, and its certificate is not for this one. */
  refusedAt: z.string().optional(),
  isLeader: z.boolean().optional(),
  /** The Raft term in which it leads. */
  leadsTerm: z.number().optional(),
  isLearner: z.boolean(),
  /** Whether the member list calls this learner a voter. */
  isForgotten: z.boolean().optional(),
  /** Whether it was promoted from a learner, which the member list does not show. */
  wasLearner: z.union([z.boolean(), unknown]),
  dbSizeBytes: z.number(),
  /** The rest is free for new data, but counts for the quota until a defragmentation. */
  inUseBytes: z.number().optional(),
  /** Negative if it is switched off. */
  quotaBytes: z.number().optional(),
  /** Raft index of the newest snapshot on disk, from which the log is replayed; 0 without one. */
  snapshotIndex: z.union([z.number(), unknown]),
  /** Its id in the member list, also if it does not answer. */
  listedId: z.string().optional(),
  /** Index of its newest log entry. */
  raftIndex: z.number().optional(),
  /** How far its clock is ahead of this machine's; etcd tells it to the second. */
  clockAheadMs: z.number().optional(),
  /** When it last removed old revisions, 0 for never, and when it started: by its own clock, in ms since 1970. */
  compactedAtMs: z.number().optional(),
  startedAtMs: z.number().optional(),
  /** Whether it started again while it was watched. */
  hasRestarted: z.boolean().optional(),
  /** How often at least: a quick restart can go unnoticed. */
  starts: z.number().optional(),
  /** The longest time without an answer while it was watched. */
  silentMs: z.number().optional(),
  /** The same if it began before the watch, or on an open connection: a member that stops closes these first. */
  hungMs: z.number().optional(),
  /** Like `silentMs`, but refused and broken connections count, too. */
  unreachedMs: z.number().optional(),
  /** For how long drill's own machine stood still meanwhile. */
  blindMs: z.number().optional(),
  /** The longest time in which it answered that it has no leader. */
  leaderlessMs: z.number().optional(),
  /** The sum of these times. */
  allLeaderlessMs: z.number().optional(),
  /** From when to when it did not answer, by a clock that is the same for all members. */
  downMs: spans.optional(),
  /** Those of these times that count as `starts`. */
  refusedMs: spans.optional(),
  /** Like `downMs`, but includes slow answers and outages of the connection to it, such as a dropped tunnel. */
  absentMs: spans.optional(),
  /** Up to which revision it removed old ones, −1 for never. It remembers that. */
  compactedRevision: z.number().optional(),
  /** The flags, `ETCD_…` variables and settings in the file of etcd, if known; some without their values. */
  flags: texts.optional(),
  /** Keys without a value in its configuration file. */
  emptyKeys: texts.optional(),
  /** The types of the values in that file, as `typeof` names them. */
  keyTypes: z.record(z.string(), z.string()).optional(),
  /** When that file was last written, by the clock of the member. */
  fileChangedAtMs: z.number().optional(),
  /** The same for its systemd unit, and for what a start script reads. */
  unitChangedAtMs: z.number().optional(),
  /** Whether its unit would start it with the flags and variables that it has, if that can be told. */
  nextStart: z.enum(['same', 'other']).optional(),
  /** Settings by the names of their flags, if it is known how etcd was started. */
  settings: z.record(z.string(), z.string()).optional(),
  /** The flags that it reports; most without their values. */
  commandLine: texts.optional(),
  /** Its flag `--initial-cluster`, as it reports it. */
  initialCluster: z.string().optional(),
  /** Whether it reports the flag `--force-new-cluster`. */
  isForced: z.boolean().optional(),
  /** Whether its unit now has that flag. */
  isForcedNext: z.boolean().optional(),
  /** The host that runs it, if known. */
  host: z.string().optional(),
  /** Whether it runs in a container, where a loopback address leads to no other program. */
  hasOwnNetwork: z.boolean().optional(),
  /** Why it would not come back from a restart. */
  lost: z.string().optional(),
  /** Whether `--on` names hosts or containers, but drill could not read this member's settings. */
  hasUnreadMachine: z.boolean().optional(),
  /** Whether drill could not look at its files, although it knows its machine. */
  hidesFiles: z.boolean().optional(),
  /** Why it may not come back from a restart. */
  doubt: z.string().optional(),
  /** Whether the file that it has preallocated for its write-ahead log was deleted. */
  lacksSpareLog: z.boolean().optional(),
  /** Whether its data is part of its container. */
  hasNoVolume: z.boolean().optional(),
  /** Only for k3s, RKE2 and k0s: whether it would join another server if it had no data. */
  joins: z.enum(['yes', 'no', 'unknown']).optional(),
  activity: activity.optional(),
  /** Ids of the members that it hears from, read only if one does not answer. */
  peers: texts.optional(),
  /** Ids of the members to which it has a connection, which one that hangs keeps; read with `peers`. */
  connected: texts.optional(),
  /** When the watch began, it took the request for its status, which reads the database, and did not answer. */
  heldStatus: z.literal(true).optional(),
  /** It answered when the watch began. Now only its peers hear it, for longer than a stop takes. */
  isLost: z.literal(true).optional(),
  /** Ids of the members to which it could connect when it was last asked. */
  reaches: texts.optional(),
  /** Ids of members among which it did not hear from at least one, although their connections look open. */
  doubts: texts.optional(),
  /** How many revisions it has. */
  revision: z.number().optional(),
  /** Ids of the members that executed the same log, but have another revision or hash, or other users or leases. */
  differsFrom: texts.optional(),
  /** One of the users or leases that only other members have. */
  lacks: z.string().optional(),
  /** Whether it was asked for its users and leases, and did not list them. */
  hidesUsersOrLeases: z.boolean().optional(),
  /** Of its data, if it can be compared with that of the others. */
  hash: z.number().optional(),
  /** The error with which it refused to hash its data. */
  notHashed: z.string().optional(),
});

/**
 * What is known about a live cluster: all that rules read. What is absent was not looked at. Contains no secrets, so that
 * it can be saved and judged by somebody else.
 */
export const clusterState = z.object({
  /** By this machine's clock. */
  takenAt: z.string().optional(),
  clusterId: z.string().optional(),
  /** As members report it, `3.6.0`: it follows the oldest member within seconds. */
  clusterVersion: z.string(),
  /** Set while a downgrade is enabled, `3.6.0`. */
  downgradesTo: z.string().optional(),
  /** Whether a member of 3.5 refused to tell that. */
  isDowngradeUnknown: z.boolean().optional(),
  /**
   * Highest Raft index that members below 3.6 may have written, which 3.7 cannot read. 0 if no member
   * ever ran such a version.
   */
  oldEntriesUpTo: z.union([z.number(), unknown]),
  members: z.array(memberState).readonly(),
  /** Everybody in the member list, also members that have never started. */
  listed: z.array(listedMember).readonly().optional(),
  /** If members joined or left while drill watched: how many voters there were before, and until when at most. */
  firstWatch: z.object({ voters: z.number(), untilMs: z.number() }).optional(),
  /** Named addresses that do not answer, and that belong to no member in the list. */
  strangers: texts.optional(),
  /** Named addresses at which a member answers that is not in the list. */
  unlisted: z
    .array(z.object({ address: z.string(), id: z.string() }))
    .readonly()
    .optional(),
  /** Active alarms, each once. */
  alarms: z
    .array(
      z.object({
        memberId: z.string(),
        alarm: z.enum(['NOSPACE', 'CORRUPT']),
        /** The members that list it, if others do not. */
        onlyOn: texts.optional(),
      }),
    )
    .readonly(),
  /** The newest one that a member reports. */
  revision: z.number(),
  /** The newest revision to which a compaction keeps every key, if one of the last revisions does. */
  compactTo: z.union([z.number(), z.literal('none')]).optional(),
  /** The newest of the last revisions to which a compaction loses keys. */
  rewrittenAt: z.number().optional(),
  /** Whether clients have to log in. */
  hasAuth: z.union([z.boolean(), unknown]).optional(),
  /** The members on which authentication is off, if it is on for others. */
  withoutAuth: texts.optional(),
  /** The members whose v2 API answers without a login, although authentication is on. */
  withOpenV2: texts.optional(),
  /** Whether clients need a certificate. */
  needsCertificate: z.boolean().optional(),
  /** The members that need no certificate, if others do. */
  openMembers: texts.optional(),
  /** Whether users exist, although authentication is off. */
  hasUsers: z.union([z.boolean(), unknown]).optional(),
  /** Whether the store of the v2 API has keys; 3.6 does not start with them. `unread`: the API may be on, but did not tell. `served`: it is on, and lists none. `locked`: it is on, and needs a login. */
  v2Keys: z.enum(['none', 'some', 'unknown', 'unread', 'served', 'locked']).optional(),
  /** Of members and clients; none without TLS. `endsAt` is absent if a port could not be reached. */
  certificates: z
    .array(
      z.object({
        whose: z.string(),
        endsAt: z.string().optional(),
        /** Of a peer port, with its intermediate authorities, and of an authority. Of others, if it is in the future. */
        beginsAt: z.string().optional(),
        /** Of a member, client or intermediate authority, if it is a few days at most. */
        lifetimeMs: z.number().optional(),
        /** Of an authority: whether a peer certificate relies on it. */
        isOfPeers: z.boolean().optional(),
        /** Whether its port answers that it cannot load it. */
        isUnusable: z.boolean().optional(),
        /** The names in the certificate of a peer port, if the address of the port is not one of them. */
        onlyFor: z.string().optional(),
        /** Of a peer port: `--peer-cert-allowed-cn` compares it. */
        commonName: z.string().optional(),
        /** Of a peer port: members also use it as clients of each other. */
        isForServersOnly: z.boolean().optional(),
        /** Of a member, by the rules of Go. */
        isForClientsOnly: z.boolean().optional(),
        /** Of a peer port: who signed it, and the intermediate authorities that come with it. */
        issuers: z.array(z.object({ name: z.string(), keyId: z.string().optional() })).optional(),
        /** Of a peer port, and if false of the client: whether the authority in `--cacert` signed it. */
        isSigned: z.boolean().optional(),
        /** Why Go refuses the authorities that signed it. */
        chainFlaw: z.string().optional(),
        /** Of a peer port: whether every member lists its authority, and that of another member, as trusted. Absent if one lists none. */
        isInRotation: z.boolean().optional(),
        /** Of a root that comes with a chain, and is not in `--cacert`: members use the one in their own file. */
        isCopy: z.boolean().optional(),
        /** Of a member or the client: whether it, or an intermediate authority, is signed with SHA-1. */
        hasSha1: z.boolean().optional(),
        hasNegativeSerial: z.boolean().optional(),
        /** Whether a key identifier, or the address of its issuer, is marked critical. */
        hasCriticalHint: z.boolean().optional(),
        hasRepeatedPolicy: z.boolean().optional(),
        /** Of an authority: whether an unused certificate in `--cacert` has one of these three flaws. */
        hasNegativeSerialInFile: z.boolean().optional(),
        /** Of an authority: the first end of one in `--cacert` that signed no certificate that drill saw, unless it is long past. */
        unusedEndsAt: z.string().optional(),
        /** Whether etcd made it itself, with `--auto-tls` or `--peer-auto-tls`. Members verify no such certificate. */
        isAutomatic: z.boolean().optional(),
      }),
    )
    .readonly()
    .optional(),
  /** Estimates from a few keys of each, the largest first. An empty prefix stands for all that were not told apart. */
  prefixes: z
    .array(z.object({ prefix: z.string(), keys: z.number(), bytes: z.number() }))
    .readonly()
    .optional(),
  /** When the newest known backup was taken; null if there is none. */
  backupAt: z.string().nullable().optional(),
  /** The revision of the newest backup with this cluster's id, if the cluster is behind it. */
  backupAhead: z.number().optional(),
  /** What the newest backup found in the database, even if that makes it unusable. */
  backupFinds: z
    .object({
      takenAt: z.string(),
      lostKeys: z.number().optional(),
      orphanedKeys: z.number().optional(),
      staleMembers: z.number().optional(),
    })
    .optional(),
  isBackupUnread: z.literal(true).optional(),
  /** The folder of the backups, if one was named. */
  backupFolder: z.string().optional(),
  /** What commands need besides an endpoint: the names of files with certificates, and of the user. */
  login: texts.optional(),
  /** Whether drill logged in as a user without the role root, to whom etcd refuses almost every command. */
  lacksRoot: z.boolean().optional(),
  /** The revision of a recent compaction that no metric shows. */
  compactedUpTo: z.number().optional(),
  /** The file in which drill found the cluster. */
  clusterFile: z.string().optional(),
  /** Whether the shell names the endpoints by variable. etcdctl refuses to get them by a flag, too. */
  hasVariable: z.boolean().optional(),
  /** Variables that are set for flags in `login`: `etcdctl` refuses to run with both. */
  overridden: texts.optional(),
});

export type ClusterState = z.infer<typeof clusterState>;
export type MemberState = z.infer<typeof memberState>;
export type Activity = z.infer<typeof activity>;
