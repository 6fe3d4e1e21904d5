import { accepts, matchersOf, neededMetrics, type Part, partsOf } from './promql.ts';
import { type During, pointsIn, type RunValues } from './reasons.ts';
import { type AlertTest, metricsOf } from './tests.ts';

/** Why a silent rule may wait for another or a worse fault than that of the test; undefined if it had to fire. */
export function beyondFault(
  expr: string,
  test: AlertTest,
  during: During,
  values: RunValues,
): string | undefined {
  const moved = metricsOf(expr).filter((name) => test.moves?.test(name));
  const only = (metric: string): boolean => moved.every((name) => name === metric);
  const countsChanges = /\b(?:changes|resets)\s*\(/.test(expr);
  if (only('etcd_server_is_leader') && !countsChanges)
    return 'it does not count changes of the leader';
  if (countsChanges && test.lasts) return 'it counts changes, and the fault occurred only once';
  if (/\b(?:hour|minute|month|day_of_\w+)\s*\(/.test(expr)) return 'it applies only at some times';
  if (/\boffset\s+\d|\bprocess_start_time_seconds\b/.test(expr))
    return 'it may need an older cluster than that of the test';
  if (test.id === 'space-unused' && expr.includes('quota_backend_bytes'))
    return 'the cluster of this test has no quota';
  if (only(handled) && !seesFailedRequests(expr))
    return 'it does not watch the requests that failed';
  if (moved.length > 0 && metricsOf(expr).every((name) => name.endsWith('_seconds_count')))
    return 'it counts requests, and does not watch their time';
  const parts = partsOf(expr);
  if (only('up') && parts.some(waitsForAll)) return 'no test stops all members';
  if (only('up') && parts.some(watchesSize)) return 'it watches the size of the cluster';
  // Without `rate()`, the limit is not what keeps it silent.
  if (parts.some(({ kind }) => kind === 'rated')) return undefined;
  if (isBand(parts)) return 'the fault may be outside of its two limits';
  const unreached = parts.find((part) => isOutOfReach(part, test, during, values));
  return unreached && `the fault was too mild for its limit of ${unreached.limit}`;
}

/** The aggregation of an expression without a comparison inside, such as `sum`. */
const aggregation = (expr = ''): string | undefined =>
  /^\(*(max|sum|count)\b[^=<>]*(?:\{.*\})?[^=<>]*$/.exec(expr)?.[1];

/** `max(up) == 0`, `sum(up) < 1`, `count(up == 0) == count(up)` */
const waitsForAll = ({ expr, operator, limit }: Part): boolean =>
  aggregation(expr) === undefined
    ? operator === '==' && aggregation(limit) === 'count' && !limit?.includes('/')
    : aggregation(expr) !== 'count' && ['== 0', '<= 0', '< 1'].includes(`${operator} ${limit}`);

/** `count(up) > 5`, `count(up) % 2 == 0`: members that are down count, too. */
const watchesSize = ({ expr, operator = '' }: Part): boolean =>
  aggregation(expr) === 'count' && (operator.startsWith('>') || /% *2/.test(expr));

/** Warnings may end where a critical rule begins: `x > 0.8 < 0.95`, or `3 <= x < 20`. */
function isBand(parts: readonly Part[]): boolean {
  const bounds = parts.flatMap(({ expr, operator = '', limit }) => {
    if (limit === undefined || !/^[<>]/.test(operator)) return [];
    const [left = '', right = ''] = [expr, limit].map((side) => neededMetrics(side).join());
    const isLower = operator.startsWith('>') === (right === '');
    return left && right ? [] : { metrics: left || right, isLower };
  });
  return bounds.some((one) =>
    bounds.some(({ metrics, isLower }) => metrics === one.metrics && isLower !== one.isLower),
  );
}

const handled = 'grpc_server_handled_total';

/** Without a quorum, reads and writes end with these codes instead of `OK`. */
const codes = ['OK', 'Canceled', 'Unknown', 'DeadlineExceeded', 'Unavailable'];

function seesFailedRequests(expr: string): boolean {
  const own = matchersOf(expr).filter(({ metric }) => metric === handled);
  const selects = (name: string, ...texts: readonly string[]): boolean =>
    own.some((each) => each.label === name && texts.some((text) => accepts(each, text)));
  const allows = (name: string, ...texts: readonly string[]): boolean =>
    own.every(({ label }) => label !== name) || selects(name, ...texts);
  return (
    selects('grpc_code', ...codes) &&
    allows('grpc_service', 'etcdserverpb.KV') &&
    allows('grpc_method', 'Range', 'Put', 'Txn')
  );
}

/** A limit that is further away than this has the wrong unit, such as milliseconds for seconds. */
const harsher = 20;

function isOutOfReach(
  { expr, operator = '', limit }: Part,
  { id }: AlertTest,
  during: During,
  values: RunValues,
): boolean {
  const points = pointsIn(values.get(expr), during);
  if (limit === undefined || neededMetrics(limit).length > 0 || points.length === 0) return false;
  const bound = Number(limit);
  // The certificates of the test are expired only for seconds.
  if (id === 'certificates') return operator.startsWith('<') && bound <= 0;
  const most = Math.max(...points.map(([, , value]) => value));
  const least = Math.min(...points.map(([, value]) => value));
  // Teams have larger databases and more clients than the test. A limit such as `2 * 1024 ^ 3` is NaN here.
  if (/db_total_size|proposals_pending/.test(expr) && !expr.includes('quota'))
    return operator.startsWith('>')
      ? !(most > bound)
      : operator.startsWith('<') && !(least < bound);
  const hasDegrees = ['disk-slow', 'network-slow', 'leader-changes'].includes(id);
  return hasDegrees && operator.startsWith('>') && most <= bound && bound < harsher * most;
}
