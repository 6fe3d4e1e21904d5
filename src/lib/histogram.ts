/** Values of metrics by name, with labels as in Prometheus' text format. */
export type Metrics = Readonly<Record<string, number>>;

/** What took longer than `fromMs` and at most `toMs`. */
export interface Bucket {
  readonly fromMs: number;
  readonly toMs: number;
  readonly count: number;
}

/** What the histogram `name`, in seconds, counted from one reading to the next, per bucket and over all other labels. */
export function bucketsBetween(name: string, earlier: Metrics, later: Metrics): Bucket[] {
  const counted = cumulative(name, later);
  const before = new Map(cumulative(name, earlier));
  const grown = counted.map(([toMs, count]) => [toMs, count - (before.get(toMs) ?? 0)] as const);
  // After a restart all buckets count from 0 again, even if not every count went down.
  const startedAnew = apart(grown).some(({ count }) => count < 0);
  return apart(startedAnew ? counted : grown);
}

/** As in Prometheus: interpolated within its bucket, and the last bound if it is above that. 0 if nothing was counted. */
export const quantile = (buckets: readonly Bucket[], share: number): number =>
  quantileRange(buckets, share).estimateMs;

/** The same with the bounds of its bucket, which are all that is known. */
export function quantileRange(buckets: readonly Bucket[], share: number) {
  const rank = share * buckets.reduce((sum, { count }) => sum + count, 0);
  let below = 0;
  for (const { fromMs, toMs, count } of buckets) {
    if (count > 0 && below + count >= rank) {
      const withinMs = toMs === Infinity ? 0 : ((rank - below) / count) * (toMs - fromMs);
      return { estimateMs: fromMs + withinMs, fromMs, toMs };
    }
    below += count;
  }
  return { estimateMs: 0, fromMs: 0, toMs: 0 };
}

/** In Prometheus a bucket includes all lower ones. */
function cumulative(name: string, metrics: Metrics): [toMs: number, count: number][] {
  const sums = new Map<number, number>();
  for (const [key, count] of Object.entries(metrics)) {
    if (!key.startsWith(`${name}_bucket{`)) continue;
    const [, le = ''] = /\ble="([^"]+)"/.exec(key) ?? [];
    const toMs = le === '+Inf' ? Infinity : Number(le) * 1000;
    sums.set(toMs, (sums.get(toMs) ?? 0) + count);
  }
  return [...sums].toSorted(([one], [other]) => one - other);
}

const apart = (buckets: readonly (readonly [toMs: number, count: number])[]): Bucket[] =>
  buckets.map(([toMs, count], index) => {
    const [fromMs, below] = buckets[index - 1] ?? [0, 0];
    return { fromMs, toMs, count: count - below };
  });
