import { z } from 'zod';

/** What drill has read, or why it could not. No rule passes on what is unseen. */
export type Seen<T> =
  | { readonly value: T; readonly unseen?: never }
  | { readonly value?: never; readonly unseen: string };

export const seenOr = <T>(value: T | undefined, unseen: string): Seen<T> =>
  value === undefined ? { unseen } : { value };

/** The schema of a `Seen`. */
export const seen = <T>(value: z.ZodType<T>): z.ZodType<Seen<T>> =>
  z.union([z.object({ value }), z.object({ unseen: z.string() })]);

/** The names of the fields of `T` that may be unseen. */
export type Observation<T> = {
  [K in keyof T]-?: T[K] extends Seen<unknown> ? K : never;
}[keyof T];

/** `T`, if the observations `K` were made. */
export type Having<T, K> = {
  [P in keyof T]: P extends K ? Exclude<T[P], { readonly unseen: string }> : T[P];
};

/** The usual reasons. */
export const because = {
  noAnswer: 'no answer',
  noMachines: 'needs `--on` with hosts, containers or pods',
  unreadMachine: 'could not be read from the host or container',
  scripted: 'a script in the pod makes the settings, and its log no longer has them',
  noMetrics: 'not in the metrics of the client port',
  noWatch: 'needs a watch, without `--quick`',
  restarted: 'a restart interrupted the watch',
  notRead: 'not read',
  notSaved: 'not in a state of an older drill',
};
