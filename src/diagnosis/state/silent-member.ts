import { z } from 'zod';
import { seen } from '../seen.ts';

/** How the last start of etcd ended. */
const exit = z.object({
  /** 128 plus the number of a signal. Absent if its log does not tell. */
  code: z.number().optional(),
  /** The line of its log that says why. */
  line: z.string().optional(),
  isOutOfMemory: z.boolean().optional(),
});

const machine = z.object({
  /** `etcd.service on etcd-1` */
  runsAs: z.string(),
  dataFolder: z.string(),
  /** Whether it has a write-ahead log. */
  hasData: z.boolean(),
  /** Absent while its process runs. */
  exit: exit.optional(),
  /** Commands for a shell of this machine. The kubelet starts a pod by itself. */
  start: z.string().optional(),
  showLog: z.string(),
});

/** A member of a cluster file that does not answer, as its host or container shows it. */
export const silentMember = z.object({
  /** Of its host or container if its settings are unseen. */
  name: z.string(),
  address: z.string(),
  /** What the connection to it said, and what to do if that is about certificates or logins. */
  error: z.string(),
  remedy: z.string().optional(),
  machine: seen(machine),
});

export type SilentMember = z.infer<typeof silentMember>;
export type SilentMachine = z.infer<typeof machine>;
export type Exit = z.infer<typeof exit>;
