import { z } from 'zod';

/** What a fault declares about itself. Checks ask for these, and never for its name. */
export const faultTrait = z.enum([
  /** etcd may have no choice but to exit. */
  'may-end-etcd',
  /** That exit is a SIGKILL, which leaves etcd no time for an error. */
  'kills',
  /** It kills and starts its targets for as long as it is active. */
  'restarts',
  /** The processes of its targets stand still, and go on afterwards. */
  'freezes',
  /** It leaves wrong bytes in files of etcd. */
  'corrupts-data',
  /** It removes the files of etcd. */
  'deletes-data',
  /** What etcd has written may never reach the disk. */
  'drops-writes',
  /** Writes fail for lack of space. */
  'fills-disk',
  /** A write fails only when it is synced, which may be after the revert. */
  'fails-late',
  /** It may delay every answer of its targets. */
  'slows',
  /** Other programs write to a disk of its targets. */
  'loads-disk',
  /** Its targets cannot sync, so they can neither vote nor lead. */
  'stalls-disk',
  /** The kernel keeps its targets from the processors, which looks like a stall of the machine. */
  'throttles-cpu',
  /** It changes only the time of day, which Raft does not use. */
  'skews-clock',
  /** Its revert resets no connections, so TCP's backoff outlasts it. */
  'leaves-backoff',
  /** It comes and goes, as its parameters `on`, `off` and `cycles` say. */
  'repeats',
  /** It keeps the client in its parameter `client` from hearing etcd in time. */
  'parts-client',
]);
export type FaultTrait = z.infer<typeof faultTrait>;
