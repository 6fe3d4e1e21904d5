import { distance } from 'fastest-levenshtein';
import { z } from 'zod';
import { get } from '../../alerts/prometheus.ts';
import { metricOf } from '../../alerts/promql.ts';
import type { Range } from './server.ts';

const labelValues = z.object({ data: z.array(z.string()) });

/**
 * Names a metric that has no series, and never will: one of etcd that is misspelt, or a recorded one without its rule.
 * Any other may be a counter that appears with the first failure.
 */
export async function wrongName(
  prometheus: string,
  selectors: readonly string[],
  { from }: Range,
): Promise<string | undefined> {
  const metrics = selectors.map(metricOf).filter((name) => isOfEtcd(name) || isRecorded(name));
  if (metrics.length === 0) return undefined;
  const known = labelValues.parse(
    await get(prometheus, `api/v1/label/__name__/values?start=${from - 3600}`),
  ).data;
  for (const metric of metrics.filter((name) => !known.includes(name))) {
    if (isRecorded(metric)) return `Prometheus has no series and no rule named ${metric}`;
    const meant = known.find((name) => distance(stemOf(name), stemOf(metric)) <= 2);
    // A rule for several releases reads a metric under both of its names.
    if (meant !== undefined && !metrics.includes(meant))
      return `Prometheus has no series named ${metric}, but it has ${meant}`;
  }
  return undefined;
}

/** Also with a typing error. Names with digits are not of etcd itself, and often differ only in them. */
const isOfEtcd = (metric: string): boolean => /^[etcd]{3,5}_\D+$/.test(metric);

/** By the convention of Prometheus. */
const isRecorded = (metric: string): boolean => metric.includes(':');

/** Releases move metrics out of `etcd_debugging`, and people forget or misspell the suffix. */
const stemOf = (metric: string): string =>
  metric.replaceAll(/(?<=^etcd)_debugging|_(?:tot[a-z]*|bucket)$/g, '');
