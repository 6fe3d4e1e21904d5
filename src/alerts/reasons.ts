import type { Setup } from '../facts/alerts.ts';
import { formatDuration } from '../lib/duration.ts';
import {
  appliedFunctions,
  keptLabels,
  type Matcher,
  matchersOf,
  type Part,
  partsOf,
  rangesOf,
} from './promql.ts';
import type { Rule } from './judge-rule.ts';
import { promDurationMs } from './read-rules.ts';
import { isOfAnotherJob } from './setups.ts';

/** What expressions returned during a run. Those without any result are missing. */
export type RunValues = ReadonlyMap<string, ExpressionValues>;

export interface ExpressionValues {
  /** Of a metric: `counter`, `gauge` … */
  readonly type?: string | undefined;
  /** A time, and the smallest and largest value. */
  readonly points: readonly (readonly [number, number, number])[];
}

export interface During {
  readonly startMs: number;
  readonly endMs: number;
}

/** An alert that is pending so soon after a fault is its effect. */
export const soonMs = 60_000;

/** These exist only with `--metrics=extensive`. */
const extensive = /^grpc_server_handling_seconds/;

/** What drill serves. `etcd_request_…` and `etcd_db_total_…` are of Kubernetes, and a name with `:` of a recording rule. */
const isServed = (selector: string): boolean =>
  /^(?:up\b(?!:)|(?:etcd_(?!request|db_total)|grpc_server_|process_|go_|os_)[^:{]*(?:\{|$)|probe_ssl_earliest_cert_expiry)/.test(
    selector,
  ) &&
  !matchersOf(selector).some(
    (each) => isOfAnotherJob(each) || isOfAnotherApi(each) || each.label === 'instance',
  );

/** Without locks and elections: drill does not call them, so they have no series. */
const etcdApi =
  /etcdserverpb|Range|Put|Txn|Compact|Watch|Lease|Member|Auth|Alarm|Defragment|Snapshot/;

/** Every gRPC server has the same metrics. */
const isOfAnotherApi = ({ label, operator, value }: Matcher): boolean =>
  /^grpc_(?:service|method)$/.test(label) && operator.startsWith('=') && !etcdApi.test(value);

/** These have a series for each peer or reason, from its first event on. */
const appearsLater =
  /^etcd_(?:network_(?:snapshot_(?:send|receive)_|(?:peer_(?:sent|received)_failures|disconnected_peers|server_stream_failures)_total\b)|server_learner_promote_failures\b)/;

const missingParts = ({ expr }: Rule, values: RunValues): Part[] =>
  partsOf(expr).filter(
    (part) =>
      values.size > 0 &&
      (part.kind === 'metric' || part.kind === 'selector') &&
      !values.has(part.expr),
  );

/** What a rule needs of other programs; without it, its silence proves nothing. */
export const foreignIn = (rule: Rule, values: RunValues): string | undefined =>
  missingParts(rule, values).find(({ expr }) => !isServed(expr))?.expr;

/** What a rule needs of events that did not happen. */
export const unusedIn = (rule: Rule, values: RunValues): string | undefined =>
  missingParts(rule, values).find(({ expr }) => appearsLater.test(expr))?.expr;

/** What a rule asks of etcd in vain; undefined if everything is there, or if nothing was recorded. */
export function missingFor(rule: Rule, values: RunValues): string | undefined {
  const missing = missingParts(rule, values).find(
    ({ expr }) => isServed(expr) && !appearsLater.test(expr),
  );
  if (missing === undefined) return undefined;
  const { kind, expr } = missing;
  if (kind === 'selector') return `\`${expr}\` matches nothing`;
  return extensive.test(expr)
    ? `etcd has \`${expr}\` only with \`--metrics=extensive\``
    : `this release of etcd has no metric \`${expr}\``;
}

/** Why a rule stayed silent, as the end of a sentence; empty if drill does not know it. */
export function whySilent(
  rule: Rule,
  during: During,
  wasPending: boolean,
  values: RunValues,
): string {
  const [value, limit] = sidesOf(rule);
  const seen = value && largest(values.get(value.expr), during);
  const rated = ratedOf(rule);
  const really = rated && largest(values.get(rated.expr), during);
  if (really !== undefined && seen !== undefined && really > seen)
    return `: without \`rate()\` it sees ${shown(seen, rule)}, not ${shown(really, rule)}, ${sinceStart}`;
  if (wasPending) return `: it was pending, but never for ${formatDuration(rule.forMs)} at a time`;
  if (seen === undefined || !value?.operator?.startsWith('>') || !limit) return '';
  const perSecond = /^\s*rate\(/.test(value.expr)
    ? ` per second, which is ${Number(limit.expr) * 900} in 15 minutes`
    : '';
  return `: it saw at most ${shown(seen, rule)}, and its limit is ${limit.expr}${perSecond}`;
}

/** How long a fault may have to last until it shows: `max_over_time(up[10m]) == 0` waits like `for: 10m`. */
export const windowMs = ({ expr }: Pick<Rule, 'expr'>): number =>
  /(?<!last)_over_time\s*\(/.test(expr) ? Math.max(0, ...rangesOf(expr).map(promDurationMs)) : 0;

/** Whether a rule is about how fast the database grows. */
export const watchesGrowth = ({ expr }: Rule): boolean =>
  expr.includes('db_total_size') && /\b(?:i?delta|deriv|predict_linear|offset)\b/i.test(expr);

/** Whether a rule fires when a counter stops growing. */
export const watchesStandstill = ({ expr }: Rule): boolean =>
  partsOf(expr).some(
    ({ kind, expr: value, operator = '' }) =>
      kind === 'value' &&
      /^[<=]/.test(operator) &&
      appliedFunctions(value).some(({ name }) => growth.includes(name)),
  );

const sinceStart = 'because it looks at all time since the start';

/** Why a rule still fires after its fault; undefined if it only looks back for a long time. */
export function whyNotCleared(rule: Rule, values: RunValues): string | undefined {
  if (ratedOf(rule)) return `without \`rate()\` it hardly changes, ${sinceStart}`;
  if (rangesOf(rule.expr).length > 0) return undefined;
  const counter = partsOf(rule.expr).find(({ expr }) => values.get(expr)?.type === 'counter');
  return (
    counter && `the counter \`${counter.expr}\` never decreases; use \`increase()\` or \`rate()\``
  );
}

/** Of `recent` in `AppliedFunction`. */
const recentMs = 2 * 60_000;
/** A busy machine may disturb a cluster after the fault, too. */
const calmMs = 5 * 60_000;

/** Whether a rule that still fires will clear by itself, because what it watches hardly grows any more. */
export function clearsLater(rule: Rule, values: RunValues, sinceMs: number): boolean {
  const metrics = partsOf(rule.expr).filter(({ kind }) => kind === 'metric');
  const growing = appliedFunctions(rule.expr).filter(({ name }) => growth.includes(name));
  const [, limit] = sidesOf(rule);
  const most = product(limit?.expr ?? '');
  const [range = ''] = rangesOf(rule.expr);
  // How much the whole range will have grown, if this goes on.
  const isSmall = (recent: number): boolean =>
    recent === 0 ||
    (growing.length === 1 &&
      growing[0]?.name === 'increase' &&
      (recent * promDurationMs(range)) / recentMs < most);
  const hasStopped = (recent: string): boolean => {
    const points = (values.get(recent)?.points ?? []).filter(([t]) => t > sinceMs);
    const [lastMs = 0] = points.at(-1) ?? [];
    // One late failure counts for much in a few minutes, and a slow end in a long time.
    return [lastMs - calmMs, sinceMs].some((fromMs) => {
      const latest = points.filter(([t]) => t > fromMs);
      const sum = latest.reduce((total, [, , value]) => total + value, 0);
      return latest.length >= 3 && isSmall(sum / latest.length);
    });
  };
  return (
    limit?.operator?.startsWith('>') === true &&
    most > 0 &&
    growing.length > 0 &&
    metrics.every(({ expr }) => growing.some(({ metric }) => metric === expr)) &&
    growing.every(({ recent }) => hasStopped(recent))
  );
}

/** `100*1024*1024` */
export const product = (text: string): number =>
  text.split('*').reduce((value, factor) => value * Number(factor || NaN), 1);

const growth: readonly string[] = ['increase', 'rate', 'irate'];

const ratedOf = ({ expr }: Rule) => partsOf(expr).find(({ kind }) => kind === 'rated');

/** What is wrong with a rule that fired although nothing was wrong; undefined if drill finds no mistake in it. */
export function mistakeOf(rule: Rule, setup: Setup, values: RunValues): string | undefined {
  const kept = keptLabels(rule.expr);
  if (setup === 'pods' && kept !== undefined)
    return `\`without (${kept})\` keeps the label \`pod\`, so each member counts as a cluster`;
  const limit = partsOf(rule.expr).find(({ kind }) => kind === 'limit');
  const limits = limit && values.get(limit.expr)?.points;
  if (limits?.some(([, least]) => least < 0))
    return `\`${limit?.expr.trim()}\` is ${limits[0]?.[1]}, because the cluster has no quota`;
  const gauge = appliedFunctions(rule.expr).find(
    ({ name, metric }) => growth.includes(name) && values.get(metric)?.type === 'gauge',
  );
  return (
    gauge &&
    `\`${gauge.name}()\` takes each decrease of the gauge \`${gauge.metric}\` for a restart; use \`delta()\``
  );
}

/** The worst value that a rule saw, as the end of a sentence. */
export function whatItSaw(rule: Rule, values: RunValues): string {
  const [value, limit] = sidesOf(rule);
  const seen = values.get(value?.expr ?? '')?.points.flatMap(([, ...both]) => both) ?? [];
  if (seen.length === 0 || !limit || limit.expr === '0') return '';
  const worst = limit.operator?.startsWith('>') ? Math.max(...seen) : Math.min(...seen);
  return `: it saw ${shown(worst, rule)}, and its limit is ${limit.expr}`;
}

const sidesOf = ({ expr }: Rule) => {
  const parts = partsOf(expr);
  return (['value', 'limit'] as const).map((kind) => parts.find((part) => part.kind === kind));
};

export const pointsIn = (values: ExpressionValues | undefined, { startMs, endMs }: During) =>
  values?.points.filter(([t]) => t >= startMs && t <= endMs) ?? [];

function largest(values: ExpressionValues | undefined, during: During): number | undefined {
  const found = pointsIn(values, during).map(([, , most]) => most);
  return found.length > 0 ? Math.max(...found) : undefined;
}

const shown = (value: number, { expr }: Rule): string =>
  /_seconds/.test(expr) && value < 1000
    ? formatDuration(value * 1000)
    : String(Number(value.toPrecision(3)));
