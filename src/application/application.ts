import { durationMs } from '../lib/duration.ts';
import type { z } from 'zod';
import { probeFields } from './application-file.ts';

/** What runs on etcd during a drill, and how to ask it. */
export interface Application {
  /** As `--app` names it. */
  readonly file?: string;
  /** The absolute path of the Compose file that drill starts. */
  readonly compose?: string;
  /** External volumes that its services may use. */
  readonly allowedVolumes?: readonly string[];
  readonly readyWithinMs: number;
  readonly settleMs: number;
  readonly probes: readonly Probe[];
}

export interface Probe {
  readonly name: string;
  readonly kind: 'http' | 'command';
  /** URLs or commands. They may hold secrets, so no message or record contains them. */
  readonly requests: readonly string[];
  readonly method: string;
  /** Services of the Compose file to ask in. Without these and `host`: this machine. */
  readonly services: readonly string[];
  /** A host to ask on, through SSH. */
  readonly host?: string;
  /** Where commands on this machine run. */
  readonly folder: string;
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly maxGapMs?: number;
  readonly backWithinMs: number;
  readonly atMostOne: boolean;
  readonly readBack?: string;
  readonly shows?: { readonly key: string; readonly withinMs: number };
}

/** An application that runs already should answer at once. */
export const runningReadyMs = 10_000;

/** Fills in the defaults. */
export function probeOf(name: string, given: z.input<typeof probeFields>, folder: string): Probe {
  const {
    http,
    run,
    method = 'GET',
    maxGap,
    readBack,
    shows,
    ...fields
  } = probeFields.parse(given);
  return {
    name,
    kind: http === undefined ? 'command' : 'http',
    requests: [http ?? run ?? []].flat(),
    method,
    services: [...new Set([fields.in ?? []].flat())],
    folder,
    everyMs: durationMs(fields.every),
    timeoutMs: durationMs(fields.timeout),
    ...(maxGap !== undefined && { maxGapMs: durationMs(maxGap) }),
    backWithinMs: durationMs(fields.backWithin),
    atMostOne: fields.atMostOne,
    ...(readBack !== undefined && { readBack }),
    ...(shows && { shows: { key: shows.key, withinMs: durationMs(shows.within) } }),
  };
}

/** The application with more probes, or one that has only these. Undefined if there is nothing to ask. */
export function withProbes(
  application: Application | undefined,
  probes: readonly Probe[],
): Application | undefined {
  if (probes.length === 0) return application;
  const known = application ?? { readyWithinMs: runningReadyMs, settleMs: 0, probes: [] };
  return { ...known, probes: [...known.probes, ...probes] };
}
