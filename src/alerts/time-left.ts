/** How long runs take together, if each one starts in this order as soon as one of the `workers` is free. */
export function timeLeftMs(runsMs: readonly number[], workers: number): number {
  const busyMs = Array.from({ length: workers }, () => 0);
  for (const runMs of runsMs) {
    const free = busyMs.indexOf(Math.min(...busyMs));
    busyMs[free] = (busyMs[free] ?? 0) + runMs;
  }
  return Math.max(...busyMs);
}
