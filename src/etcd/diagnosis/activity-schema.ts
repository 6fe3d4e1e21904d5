import { z } from 'zod';

const timing = z.object({ count: z.number(), p50Ms: z.number(), p99Ms: z.number() });

/** What a member did while drill watched. */
export const activity = z.object({
  seconds: z.number(),
  /** Processors that etcd used, on average. */
  cores: z.number(),
  /** Share of the scheduler's periods in which its CPU limit stopped it. */
  throttled: z.number().optional(),
  /** Syncs of the log. */
  syncs: timing,
  /** Log entries that it executed. */
  applied: z.number().optional(),
  /** The estimated share of the time that it spent in syncs of 64 ms or more. */
  slowSyncing: z.number().optional(),
  /** The same for commits, which sync twice, of 128 ms or more. */
  slowCommitting: z.number().optional(),
  /** What its slowest sync took at least. */
  longestSyncMs: z.number().optional(),
  /** Commits of the database, which may be on another disk than the log. */
  commits: timing.optional(),
  longestCommitMs: z.number().optional(),
  /** Answers that need no disk and no other member, without the way to the member and back. */
  answers: timing,
  /** That way, as the quickest answer shows it. */
  wayMs: z.number().optional(),
  /** Share of these answers that took from 20 to 200 ms. */
  late: z.number().optional(),
  /** Share of the time in which one of these answers was very late. */
  stalled: z.number().optional(),
  /** The mean time of drill's latest linearizable reads without the slowest, if all were answered. */
  quorumReadMs: z.number().optional(),
  /** Share of the time in which one of them waited for a second or more. */
  readsStalled: z.number().optional(),
  /** Round trips to other members, by their ids, as etcd measures them every 30 s. */
  roundTripsMs: z.record(z.string(), z.number()),
  defragmentations: z.number(),
  /** What they took together; absent while one is under way. */
  defragmentedMs: z.number().optional(),
  /** How often it got another leader. */
  leaderChanges: z.number().optional(),
  /** Sent to clients. */
  sentBytes: z.number(),
  /** A generous estimate of the part that watches and snapshots sent. */
  streamedBytes: z.number().optional(),
  /** Requests that took longer than 100 ms to execute. */
  slowRequests: z.number(),
  reads: z.number(),
  writes: z.number(),
  /** By how much the part of the database in use grew. */
  grownBytes: z.number(),
  /** The same per second, in the slowest of three parts of the watch. */
  slowestGrowth: z.number().optional(),
  /** How many more watches it has, and how many it gained per second in the slowest of three parts of the watch. */
  newWatches: z.number().optional(),
  slowestWatches: z.number().optional(),
  /** By how much its memory grew. */
  memoryGrownBytes: z.number().optional(),
  /** Whether it compacted. */
  hasCompacted: z.boolean().optional(),
  /** By how much its file grew. */
  fileGrownBytes: z.number().optional(),
  /** Keys that it gained, per put; negative if it lost some. */
  newKeys: z.number().optional(),
  /** How many more, or fewer, keys it has than before. */
  gainedKeys: z.number().optional(),
  lostKeys: z.number().optional(),
  /** How many more leases were granted than ended. */
  newLeases: z.number().optional(),
  /** By how many the revision rose. Not every write makes one. */
  revisions: z.number().optional(),
});
