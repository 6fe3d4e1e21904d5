import { z } from 'zod';

/** One request that a member answers from memory. Times are by one clock, which stops while drill's own machine does. */
export const probe = z.object({
  atMs: z.number(),
  ms: z.number(),
  /**
   * `hung`: no answer on an open connection. `silent`: no new connection, and no refusal either. `refused`: nothing
   * listens. `lost`: the connection broke.
   */
  outcome: z.enum(['answered', 'leaderless', 'hung', 'silent', 'refused', 'lost']),
});

const timing = z.object({ count: z.number(), p50Ms: z.number(), p99Ms: z.number() });

/** What a member did while drill watched. */
export const activity = z.object({
  seconds: z.number(),
  /** Processors that etcd used, on average. */
  cores: z.number(),
  /** Share of the scheduler's periods in which its CPU limit stopped it. Needs its machine. */
  throttled: z.number().optional(),
  /** Log entries that it executed. */
  applied: z.number(),

  /** Syncs of the log. */
  syncs: timing,
  /** The estimated share of the time that it spent in syncs of 64 ms or more. */
  slowSyncing: z.number(),
  /** What its slowest sync took at least. */
  longestSyncMs: z.number(),
  /** Commits of the database, which may be on another disk than the log. */
  commits: timing,
  /** Commits sync twice, so they are slow from 128 ms on. */
  slowCommitting: z.number(),
  longestCommitMs: z.number(),

  /** Of the probes, without the way to the member and back. */
  answers: timing,
  /** That way, as the quickest probe shows it. */
  wayMs: z.number(),
  /** Share of the probes that took from 20 to 200 ms. */
  late: z.number(),
  /** Share of the time that drill waited for longer ones. */
  stalled: z.number(),
  /** The mean time of drill's latest linearizable reads without the slowest, if all were answered. */
  quorumReadMs: z.number().optional(),
  /** Share of the time in which one of them waited for a second or more. */
  readsStalled: z.number(),
  /** Round trips to other members, by their ids, as etcd measures them every 30 s. */
  roundTripsMs: z.record(z.string(), z.number()),
  /** How often it got another leader, or found the same one again. */
  leaderChanges: z.number(),

  defragmentations: z.number(),
  /** What they took together; absent while one is under way. */
  defragmentedMs: z.number().optional(),

  /** Sent to clients. */
  sentBytes: z.number(),
  /** A generous estimate of the part that watches and snapshots sent. */
  streamedBytes: z.number(),
  /** Requests that took longer than 100 ms to execute. */
  slowRequests: z.number(),
  reads: z.number(),
  writes: z.number(),

  /** By how many the revision rose, from 3.4 on. Not every write makes one. */
  revisions: z.number().optional(),
  /** By how much the part of the database in use grew. */
  grownBytes: z.number(),
  /** The same per second, in the slowest of three parts of the watch. */
  slowestGrowth: z.number().optional(),
  /** By how much its file grew. */
  fileGrownBytes: z.number(),
  hasCompacted: z.boolean(),
  /** Keys that it gained, per put; negative if it lost some. */
  newKeys: z.number(),
  /** How many more leases were granted than ended. */
  newLeases: z.number(),
});

/** How the number of its clients' watches changed. */
export const watchGrowth = z.object({
  seconds: z.number(),
  gained: z.number(),
  /** In the slowest of three parts of that time. */
  leastPerSecond: z.number(),
  memoryGrownBytes: z.number(),
});
