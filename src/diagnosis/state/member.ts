import { z } from 'zod';
import { seen } from '../seen.ts';
import { activity, probe, watchGrowth } from './watch.ts';

const texts = z.array(z.string()).readonly();
const unknown = z.literal('unknown');

export const status = z.object({
  version: z.string(),
  /** Version of its database format, `3.6.0`; from 3.6 on. */
  storageVersion: z.string().optional(),
  hasLeader: z.boolean(),
  isLeader: z.boolean(),
  /** The first error that it reports, apart from alarms. */
  error: z.string().optional(),
  /** Index of its newest log entry. */
  raftIndex: z.number(),
  dbSizeBytes: z.number(),
  /** The rest is free for new data, but counts for the quota until a defragmentation. */
  inUseBytes: z.number().optional(),
  /** From 3.6 on. Negative if it is switched off. */
  quotaBytes: z.number().optional(),
});

/** Each is absent in some releases. Times are by its own clock, in ms since 1970. */
export const gauges = z.object({
  /** How far its clock is ahead of this machine's; etcd tells it to the second. */
  clockAheadMs: z.number().optional(),
  startedAtMs: z.number().optional(),
  /** When it last removed old revisions; 0 if it has not since its start. */
  compactedAtMs: z.number().optional(),
  /** Up to which revision it removed them, −1 for never. It remembers that across restarts. */
  compactedRevision: z.number().optional(),
  /** How often it has found a leader since its start, the first included. */
  leadersSeen: z.number().optional(),
  quotaBytes: z.number().optional(),
});

/** What only its host or container shows. */
export const machine = z.object({
  host: z.string().optional(),
  /** It is a container with its own loopback address. */
  hasOwnNetwork: z.boolean().optional(),
  /** Settings by the names of their flags. */
  settings: z.record(z.string(), z.string()),
  /** Its flags, `ETCD_…` variables and keys in its configuration file; without their values. */
  flags: texts,
  /** The types of the values in that file, as `typeof` names them. */
  keyTypes: z.record(z.string(), z.string()).optional(),
  startedAtMs: z.number().optional(),
  /** When that file was last written, by the clock of the member. */
  fileChangedAtMs: z.number().optional(),
  /** The same for its systemd unit, and for what a start script reads. */
  unitChangedAtMs: z.number().optional(),
  /** Whether its unit would start it with the flags and variables that it has, if that can be told. */
  nextStart: z.enum(['same', 'other']).optional(),
  /** Its unit now has `--force-new-cluster`. */
  isForcedNext: z.boolean().optional(),
  /** Why it would not come back from a restart: `its data in … is on a tmpfs, which…` */
  lost: z.string().optional(),
  /** Why it may not come back from a restart. */
  doubt: z.string().optional(),
  /** drill cannot look at its files: in k3s, or in an image without a shell. */
  hidesFiles: z.boolean().optional(),
  /** The file that it has preallocated for its write-ahead log was deleted. */
  lacksSpareLog: z.boolean().optional(),
  /** What it may still use on the disk of its database. */
  freeBytes: z.number().optional(),
  /** Its data is part of its container. */
  hasNoVolume: z.boolean().optional(),
  /** Only for k3s, RKE2 and k0s: whether it would join another server if it had no data. */
  joins: z.enum(['yes', 'no', 'unknown']).optional(),
});

export const links = z.object({
  /** Ids of the members to which it can connect. */
  reaches: texts,
  /** Ids of members among which it did not hear from at least one, although their connections look open. */
  doubts: texts.optional(),
});

const traffic = z.object({
  /** Ids of the members from which it receives anything. Followers hear only the leader. */
  hears: texts,
  /** Ids of the members to which it has a connection, which one that hangs keeps. */
  connected: texts,
});

/** Its data, compared with that of the other members. */
export const data = z.object({
  revision: z.number(),
  /** Ids of the members that executed the same log, but have another revision or hash, or other users or leases. */
  differsFrom: texts,
  /** Of its keys and values, if it can be compared with that of the others. */
  hash: z.number().optional(),
  /** Set if it refused to hash them. `isTransient`: it would have refused anybody, because of a compaction. */
  notHashed: z.object({ error: z.string(), isTransient: z.boolean() }).optional(),
  /** One of the users or leases that only other members have. */
  lacks: z.string().optional(),
  /** It was asked for its users and leases, and did not list them. */
  hidesUsersOrLeases: z.boolean().optional(),
});

export const memberState = z.object({
  /** Its address, if other members have the same name. */
  name: z.string(),
  id: z.string(),
  /** Where clients reach it, as `etcdctl --endpoints` takes it. */
  endpoint: z.string(),
  /** If only pods reach it: the words before and after a command of `etcdctl`. */
  inPod: z.object({ exec: texts, login: texts }).optional(),
  isLearner: z.boolean(),
  /** The member list calls this learner a voter. */
  isForgotten: z.boolean().optional(),
  /** Whether it was promoted from a learner. Only a drill knows that. */
  wasLearner: z.union([z.boolean(), unknown]),
  /** Raft index of the newest snapshot on disk, 0 without one. Only a drill knows that. */
  snapshotIndex: z.union([z.number(), unknown]),
  /** Unseen, with the error, if it does not answer as a member of this cluster. */
  status: seen(status),
  /** Without a status: whether it at least accepts connections. */
  isReached: z.boolean().optional(),
  /** Without a status: the cluster that it runs in instead of this one. */
  otherCluster: z.string().optional(),
  /** The URL that it announces to clients, if it answers at another one, and its certificate is not for this one. */
  refusedAt: z.string().optional(),
  metrics: seen(gauges),
  /** The flags that it reports; most without their values. */
  commandLine: seen(texts),
  machine: seen(machine),
  links: seen(links),
  /** Read only if a member does not answer. */
  traffic: seen(traffic),
  data: seen(data),
  probes: seen(z.array(probe).readonly()),
  /** Whether another process ran at the end of the watch than at its start. */
  restarted: seen(z.boolean()),
  activity: seen(activity),
  watchGrowth: seen(watchGrowth),
});
