import { upperMedian } from '../../src/lib/upper-median.ts';

/** Milliseconds that `work` takes. */
export async function timed(work: () => Promise<void>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

export const seconds = (durationMs: number): string => (durationMs / 1000).toFixed(1);

export const median = (values: readonly number[]): number => upperMedian(values) ?? Number.NaN;
