import { neededMetrics, type Part, partsOf } from './promql.ts';
import {
  type During,
  type ExpressionValues,
  pointsIn,
  product,
  type RunValues,
} from './reasons.ts';
import type { AlertTest } from './tests.ts';

/** Whether the recorded values show that a silent rule is wrong. Otherwise it may wait for another or a worse fault. */
export function isWronglySilent(
  expr: string,
  test: AlertTest,
  during: During,
  values: RunValues,
  wasPending: boolean,
): boolean {
  const parts = partsOf(expr);
  if (parts.some(({ kind }) => kind === 'rated')) return true;
  const comparisons = parts.filter(({ kind }) => kind === 'value');
  const seen = (part: Part): Point[] => pointsIn(values.get(part.expr), during);
  const isPlain = !/\b(?:unless|offset)\b/i.test(expr);
  if (isPlain && !wasPending && wereAllTrue(comparisons, seen)) return true;
  return comparisons.some((part) => {
    if (!neededMetrics(part.expr).some((name) => test.moves?.test(name))) return false;
    const points = seen(part);
    // Its metrics exist, so their labels do not match. A share of no requests has no value either.
    if (points.length === 0)
      return isPlain && comparisons.length === 1 && values.size > 0 && !part.expr.includes(handled);
    const most = Math.max(...points.map(([, , value]) => value));
    return points.every((point) => timesTrue(part, point) === 0) && isUnreachable(part, most, test);
  });
}

type Point = ExpressionValues['points'][number];

/**
 * Two comparisons that are true only for some members may be so for different ones. A short peak may come between two
 * evaluations, so they must be true for a third of the time.
 */
function wereAllTrue(comparisons: readonly Part[], seen: (part: Part) => Point[]): boolean {
  const trueAt = new Map<number, number>();
  for (const part of comparisons)
    for (const point of seen(part))
      trueAt.set(point[0], (trueAt.get(point[0]) ?? 0) + timesTrue(part, point));
  const { length } = [...trueAt.values()].filter((times) => times >= 2 * comparisons.length - 1);
  return length > 0 && length >= trueAt.size / 3;
}

/** For how many of the smallest and the largest value a comparison with a number is true. */
const timesTrue = ({ operator = '', limit = '' }: Part, [, ...both]: Point): number =>
  both.filter((value) => relations[operator]?.(value, product(limit))).length;

const relations: Readonly<Record<string, (value: number, limit: number) => boolean>> = {
  '>': (value, limit) => value > limit,
  '>=': (value, limit) => value >= limit,
  '<': (value, limit) => value < limit,
  '<=': (value, limit) => value <= limit,
  '==': (value, limit) => value === limit,
  '!=': (value, limit) => value < limit || value > limit,
};

const handled = 'grpc_server_handled_total';

/** A limit that is further away than this has the wrong unit, such as milliseconds for seconds. */
const harsher = 20;

/** A lower latency is that of members without the fault, as in a rule that waits until all are slow. */
const healthySeconds = 0.2;

/** Whether a worse fault would not reach a limit either; `most` is the largest value in this one. */
function isUnreachable(
  { expr, operator = '', limit: text = '' }: Part,
  most: number,
  { id }: AlertTest,
): boolean {
  const limit = product(text);
  if (Number.isNaN(limit)) return false;
  const isAbove = operator.startsWith('>');
  switch (id) {
    case 'disk-slow':
    case 'network-slow':
    case 'leader-changes': {
      const isMoved = most > (id === 'leader-changes' ? 0 : healthySeconds);
      return isAbove && isMoved && limit >= harsher * most && !growsWithLoad.test(expr);
    }
    case 'space-full':
      // etcd allocates 16 MiB ahead, so the share in use stays lower with a small quota.
      return isAbove && limit >= 2 * most && /db_total_size.*\/.*quota_backend_bytes/s.test(expr);
    case 'certificates':
      return !isAbove && limit > 0;
    case 'member-down':
    case 'quorum-lost':
      // `count(up)` includes members that are down.
      return operator === '<' && ofUp.test(expr) && (limit <= 0 || expr.startsWith('count'));
    default:
      return false;
  }
}

/** Counts of requests, unless they are shares: drill's load is small. */
const growsWithLoad = /^[^/]*(?:_count|slow_apply_total)\b[^/]*$/;

/** `sum by (job) (up{job="etcd"})` */
const ofUp = /^(?:sum|count)(?:\s*by\s*\([^)]*\))?\s*\(up(?:\{[^}]*\})?\)(?:\s*by\s*\([^)]*\))?$/;
