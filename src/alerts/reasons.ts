import { formatDuration } from '../lib/duration.ts';
import type { Rule, RuleTest } from './judge-rule.ts';
import { watchesMembers } from './lasting-outage.ts';
import { accepts, acceptsAll } from './matcher.ts';
import {
  appliedFunctions,
  comparisonOf,
  delaysOf,
  groupedBy,
  matchersOf,
  partsOf,
  rangesOf,
} from './promql.ts';
import { promDurationMs, promSeconds } from './read-rules.ts';
import { everySeconds } from './setups.ts';
import { limitsTotals, weighsTotals } from './totals.ts';

/** What expressions returned during a run. Those without any result are missing. */
export type RunValues = ReadonlyMap<string, ExpressionValues>;

export interface ExpressionValues {
  /** Of a metric: `counter`, `gauge` … */
  readonly type?: string | undefined;
  /** A time, and the smallest and largest value. */
  readonly points: readonly (readonly [number, number, number])[];
}

const quota = 'etcd_server_quota_backend_bytes';
const changes = 'etcd_server_leader_changes_seen_total';

/** A mistake that a rule has on every cluster. Only a rule that is one comparison with a number is that certain. */
export function flawOf(rule: Rule, { values }: RuleTest): string | undefined {
  const { value = '', operator = '', limit = 0 } = comparisonOf(rule.expr) ?? {};
  if (!operator.startsWith('>') || /\[|\boffset\b/i.test(value)) return undefined;
  const rated = partsOf(rule.expr).find(({ kind }) => kind === 'rated');
  const [seen, really] = [value, rated?.expr].map((expr) => extreme(values, expr, operator));
  if (seen !== undefined && really !== undefined) {
    const sees = really > seen ? `sees ${shown(seen, rule)}, not ${shown(really, rule)}, and ` : '';
    return `without \`rate()\` it ${sees}looks at all time since the start`;
  }
  const bare = value.replaceAll(/\{[^}]*\}|\b(?:by|without)\s*\([^)]*\)|[\s()]/gi, '');
  const metric = bare.replace(/^(?:sum|max)/, '');
  if (values.get(metric)?.type === 'counter')
    return `the counter \`${metric}\` never decreases; use \`increase()\` or \`rate()\``;
  return bare === `etcd_mvcc_db_total_size_in_bytes/${quota}` && limit >= 2
    ? `a full database is at about 1, and its limit is ${limit}`
    : undefined;
}

/** A mistake that made a rule fire in this test, as it would on every cluster. */
export function miscountOf(rule: Rule, one: RuleTest, firedMs: number): string | undefined {
  const { value = '', operator = '', limit = 0 } = comparisonOf(rule.expr) ?? {};
  if (!operator.startsWith('>')) return undefined;
  const { test, electionsMs } = one;
  // Other gauges, such as `etcd_server_proposals_applied_total`, only grow.
  const gauge = appliedFunctions(value).find(
    ({ name, metric }) => /^(?:increase|i?rate)$/.test(name) && metric.includes('db_total_size'),
  );
  if (gauge && test.drill === 'defrag-under-load')
    return `\`${gauge.name}()\` takes each decrease of the gauge \`${gauge.metric}\` for a restart; use \`delta()\``;
  const real = electionsMs.filter((t) => t < firedMs).length;
  return countsChanges(value) && real < limit && ['restart', 'member-down'].includes(test.id)
    ? `the leader changed at most ${real === 1 ? 'once' : `${real} times`}, but the rule also counts restarts and gaps`
    : undefined;
}

/** After arithmetic, the limit is not a number of changes. `0 * absent(…)` only fills gaps. */
const countsChanges = (value: string): boolean =>
  value.includes(changes) &&
  !/\b(?:sum|count|i?rate)\b|[+*/^]/i.test(value.replaceAll(/\{[^}]*\}|\b0\s*\*\s*absent\b/g, ''));

/** Why a rule may have fired only because Prometheus extrapolates from the few samples of a young series. */
export function extrapolatedIn(
  { expr }: Rule,
  { electionsMs }: RuleTest,
  ageMs: number,
): string | undefined {
  if (!/\b(?:increase|rate|delta)\b/.test(expr) || !isYoung(expr, ageMs)) return undefined;
  const { value = expr, limit } = comparisonOf(expr) ?? {};
  const real = electionsMs.filter((t) => t < ageMs).length - 1;
  const isRounded = /\b(?:round|floor)\b/.test(value);
  const isReached = limit !== undefined && (isRounded ? real > limit : real >= limit);
  const hasLimit =
    limit === undefined ? /[<>]=?\s*(?:0\.0*)?[1-9]|[1-9][\d.]*\s*</.test(expr) : limit > 0;
  return !hasLimit || (countsChanges(value) && isReached)
    ? undefined
    : 'Prometheus overestimates the growth of a series that is younger than its range';
}

const isYoung = (expr: string, ageMs: number): boolean =>
  rangesOf(expr).some((range) => promDurationMs(range) > ageMs);

/** A young cluster has counted so little that a quantile, mean, share or limit without `rate()` seems to work. */
export const unratedIn = ({ expr }: Rule): string | undefined =>
  weighsTotals(expr) || limitsTotals(expr)
    ? 'without `rate()` it looks at all time since the start, so it may be silent on an older cluster'
    : undefined;

/** What the labels of a rule may do to its alerts, although the test did not show it. */
export function labelTrapIn({ expr, forMs, labels = '{}', severity }: Rule): string | undefined {
  if (severity?.includes('{{') && watchesMembers(expr))
    return 'its severity is a template, and a critical rule must wait until the quorum is lost; test a copy with each severity';
  const varies = partsOf(expr).some((part) => part.kind === 'selector' && !ofState.test(part.expr));
  if (forMs > 0 && varies && /\$value|\.Value\b/.test(labels))
    return 'a label has `$value`, and `for` starts anew whenever that label changes; use an annotation';
  const isPerMember =
    !/\b(?:sum|count|min|max|avg|quantile|group|absent\w*)\b/i.test(expr) ||
    groupedBy(expr).includes('instance');
  const isOne = matchersOf(expr).some(
    ({ label, operator }) => label === 'instance' && operator === '=',
  );
  const [, instance] = /"instance":"((?:[^"\\]|\\.)*)"/.exec(labels) ?? [];
  const isSame =
    instance !== undefined &&
    !/\{\{[^}]*(?:instance|pod|node|host|member|server|addr|\b(?:ip|name)\b)/i.test(instance);
  return isPerMember && !isOne && isSame
    ? 'its label `instance` may make the alerts of two members equal, and Prometheus then drops both'
    : undefined;
}

/** A rule about the leader may be right to fire if the test had more elections than it causes. */
export function unplannedElection(
  { expr }: Rule,
  { test, electionsMs }: RuleTest,
  firedMs: number,
): string | undefined {
  const afterFirst = electionsMs.filter((t) => t < firedMs).length - 1;
  return expr.includes('_leader') && afterFirst > (test.elections ?? 0)
    ? 'the cluster had an election that drill did not cause'
    : undefined;
}

/** Why a rule fires on a cluster without a quota. */
export function withoutQuota({ expr }: Rule, values: RunValues): string | undefined {
  const isNegative = partsOf(expr).some(
    ({ kind, expr: limit }) =>
      kind === 'limit' && limit.includes(quota) && (extreme(values, limit, '>') ?? 0) < 0,
  );
  return isNegative ? `\`${quota}\` is -1, because the cluster has no quota` : undefined;
}

/** These depend only on which members run and lead. All other values depend on load, data or hardware. */
const ofState =
  /^(?:up|etcd_server_(?:id|has_leader|is_leader|leader_changes_seen_total))\s*(?:\{|$)/;

/** Labels that have one value for all members of a cluster. */
const ofWholeCluster =
  /^(?:__name__|job|cluster|namespace|env|environment|service|endpoint|container)$/;

/** Why a rule that fired after `ageMs` might be silent on another cluster; undefined if it would fire there, too. */
export function dependenceOf({ expr }: Rule, ageMs: number): string | undefined {
  if (partsOf(expr).some((part) => part.kind === 'selector' && !ofState.test(part.expr)))
    return 'its values depend on the load, data and hardware of the test';
  const other = partsOf(expr).find((part) => part.kind === 'selector' && mayBeOtherJob(part.expr));
  if (other)
    return `drill gave the members the labels of \`${other.expr}\`, which may select another program`;
  const label = [
    ...matchersOf(expr).flatMap((matcher) => (acceptsAll(matcher) ? [] : matcher.label)),
    ...groupedBy(expr).filter((name) => name !== 'instance'),
  ].find((name) => !ofWholeCluster.test(name));
  if (label) return `it depends on the label \`${label}\`, which may differ between your members`;
  const bare = expr.replaceAll(/\{[^}]*\}|\[[^\]]*\]/g, '');
  const isShort = rangesOf(expr).some((range) => promSeconds(range) < 2 * everySeconds);
  if (isShort || /\b(?:(?:sum|count)_over_time|timestamp|irate)\b/.test(bare))
    return 'its numbers may be for another scrape interval';
  const hasNumber = bare.match(/\b\d[\d.]*/g)?.some((text) => ![0, 1].includes(Number(text)));
  if (hasNumber && /\b(?:sum|count|count_values|avg|topk|bottomk|limitk)\b/i.test(bare))
    return 'its numbers may be for more than three members';
  const countsGroups = /\bcount\b.*\b(?:count|sum|min|max|avg|group)\b/is.test(bare);
  if (countsGroups && groupedBy(expr).some((name) => name !== 'instance'))
    return 'it may count clusters, and the test had one';
  const weighsRange = /_over_time|\b(?:deriv|predict_linear|holt_winters|double_exponential_)/;
  return /\boffset\b/i.test(bare) || (isYoung(expr, ageMs) && weighsRange.test(bare))
    ? 'it may look back to before the start of the cluster'
    : undefined;
}

/** A rule cannot fire if its `offset` is longer than the cluster has been running. */
export function tooYoungFor({ expr }: Rule, { endMs }: RuleTest): string | undefined {
  const offsets = delaysOf(expr).map(({ delays }) =>
    delays.flatMap((delay) => ('offset' in delay ? delay.offset : [])),
  );
  // An offset that is an expression has no known length.
  const isShort = (texts: readonly string[]): boolean =>
    texts.reduce((sum, text) => sum + 1000 * promSeconds(text), 0) <= endMs - firstScrapeMs;
  const long = offsets.find((texts) => texts.length > 0 && !isShort(texts))?.join(' + ');
  return long && `with \`offset ${long}\` it may look back to before the start of the cluster`;
}

/** A rule that fires on one failed scrape of one member is silent by chance if all restarts fall between two scrapes. */
export function missedRestarts(
  { expr, forMs, everyMs = 0 }: Rule,
  { test, values }: RuleTest,
  tests: readonly RuleTest[],
): string | undefined {
  // A range keeps a failed scrape in view.
  const inViewMs = 1000 * (everySeconds + Math.max(0, ...rangesOf(expr).map(promSeconds)));
  if (test.id !== 'restart' || !(forMs <= inViewMs)) return undefined;
  const selectors = partsOf(expr).flatMap((part) => (part.kind === 'selector' ? part.expr : []));
  const ups = selectors.filter((each) => /^up\b/.test(each));
  if (everyMs <= inViewMs && ups.some((each) => extreme(values, each, '<') === 0)) return undefined;
  // Without the test with one member down, nothing shows that the rule waits for more.
  const ids = ['member-down', 'quorum-lost'];
  // That test stops a follower, but a restart also meets the leader.
  if (ups.length === 0 && expr.includes('_leader')) ids.reverse();
  const [down] = ids.flatMap((id) => tests.filter((each) => each.test.id === id));
  // One scrape, one evaluation, and a `for` of at least one more interval.
  const stepMs = Math.max(everySeconds * 1000, everyMs);
  const quickMs = everySeconds * 1000 + stepMs + Math.max(stepMs, forMs);
  const isQuick = down?.activity
    .flatMap(({ spans }) => spans)
    .some(
      ({ state, startMs }) => state === 'firing' && startMs - (down.wrong?.startMs ?? 0) <= quickMs,
    );
  return isQuick && (ups.length > 0 || selectors.every((each) => ofState.test(each)))
    ? 'one scrape during a restart may be enough for it to fire, and it is not known to have seen such a scrape. Give it a longer `for`'
    : undefined;
}

/** Prometheus starts after the cluster. */
const firstScrapeMs = 30_000;

/** Every target has `up`. Only a usual job of etcd, or a selector that requires no label, certainly includes members. */
function mayBeOtherJob(selector: string): boolean {
  if (!selector.startsWith('up')) return false;
  const matchers = matchersOf(selector);
  const jobs = matchers.filter(({ label }) => label === 'job');
  return jobs.length === 0
    ? !matchers.every((each) => accepts(each, ''))
    : !['etcd', 'kube-etcd'].some((job) => jobs.every((each) => accepts(each, job)));
}

/** What a rule selects, but none of these tests had. */
export function missingIn({ expr }: Rule, tests: readonly RuleTest[]): string | undefined {
  const missing = partsOf(expr).find(
    ({ kind, expr: part }) =>
      (kind === 'metric' || kind === 'selector') && !tests.some(({ values }) => values.has(part)),
  );
  if (missing === undefined) return undefined;
  if (missing.kind === 'selector')
    return `\`${missing.expr}\` matches nothing here; check its labels`;
  return missing.expr.startsWith('grpc_server_handling_seconds')
    ? `etcd has \`${missing.expr}\` only with \`--metrics=extensive\`; check that yours has this flag`
    : `\`${missing.expr}\` has no series here; check its name, and that your Prometheus has it`;
}

/** The value of a rule that came nearest to its limit, or went furthest beyond it. */
export function whatItSaw(rule: Rule, values: RunValues, hasFired = false): string | undefined {
  const [first, second] = partsOf(rule.expr).filter(({ kind }) => kind === 'value');
  // Of several comparisons, only the outermost one says something about the whole rule.
  if (!first || (second && !comparisonOf(rule.expr))) return undefined;
  const { expr, operator = '', limit = '' } = first;
  if (!values.has(expr)) return `\`${expr}\` has no value here`;
  const seen = extreme(values, expr, operator);
  if (seen === undefined || !/^[<>]/.test(operator) || limit === '0') return undefined;
  // The values are sampled at other moments than the rule is evaluated.
  if (hasFired && (operator.startsWith('>') ? seen < Number(limit) : seen > Number(limit)))
    return undefined;
  const perSecond =
    /^rate\([^()]*\)$/.test(expr) && Number(limit) >= 1
      ? ` per second, which is ${Number(limit) * 900} in 15 minutes`
      : '';
  return `it saw ${shown(seen, rule)}, and its limit is ${limit.replaceAll(/\s+/g, ' ')}${perSecond}`;
}

/** The largest value for `>`, else the smallest. */
function extreme(values: RunValues, expr = '', operator = ''): number | undefined {
  const seen = values.get(expr)?.points.flatMap(([, ...both]) => both) ?? [];
  if (seen.length === 0) return undefined;
  return operator.startsWith('>') ? Math.max(...seen) : Math.min(...seen);
}

const withoutLabels = (expr: string): string => expr.replaceAll(/\{[^}]*\}/g, '');

/** Only a quantile is certainly in seconds: other rules convert units, or count requests. */
const shown = (value: number, { expr }: Rule): string =>
  /^histogram_quantile\([^*/]*_seconds_bucket[^*/]*$/.test(withoutLabels(expr))
    ? formatDuration(value * 1000)
    : String(Number(value.toPrecision(3)));
