import { z } from 'zod';

/** What `run.started` says about the application. It has names only: a URL or command may hold a secret. */
export const applicationHeader = z.object({
  /** As `--app` names it. */
  file: z.string().optional(),
  probes: z.array(z.object({ name: z.string(), everyMs: z.number(), atMostOne: z.boolean() })),
});

const probe = z.string();
/** Whole numbers that grow, and that no other run has used. */
const value = z.number();

/** The observations of probes, by name. Each is recorded when its request ends. */
export const probeObservations = {
  /** One attempt at one place. */
  'probe-answer': z.object({
    probe,
    /** A container, a host, or the position in a list of URLs or commands. */
    place: z.string(),
    startMs: z.number(),
    /** Absent if it succeeded. */
    error: z.string().optional(),
    /** The value that it wrote, if that is read back. */
    wrote: value.optional(),
    /** The newest value of the probe's key in its output. */
    showed: value.optional(),
  }),
  /** etcd has acknowledged a new value of the key that a probe shows. */
  'probe-key': z.object({ probe, value }),
  /** Which values that the probe had written by `startMs` were not read back, or why that is unknown. */
  'probe-read-back': z.object({
    probe,
    startMs: z.number(),
    missing: z.array(value),
    error: z.string().optional(),
  }),
} as const;

type Recorded<N extends keyof typeof probeObservations> = Readonly<
  z.infer<(typeof probeObservations)[N]> & { t: number }
>;
export type ProbeAnswer = Recorded<'probe-answer'>;
export type KeyWrite = Recorded<'probe-key'>;
export type ReadBack = Recorded<'probe-read-back'>;

/** Everything that one probe has recorded, in the order of time. */
export interface ProbeLog {
  readonly name: string;
  readonly everyMs: number;
  readonly answers: readonly ProbeAnswer[];
  readonly keyWrites: readonly KeyWrite[];
  readonly readBacks: readonly ReadBack[];
}

export const succeeded = ({ error }: ProbeAnswer): boolean => error === undefined;
