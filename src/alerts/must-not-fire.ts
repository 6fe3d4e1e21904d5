import { type AlertSpan, setups } from '../facts/alerts.ts';
import { formatDuration } from '../lib/duration.ts';
import { dependsOnCluster } from './boundary.ts';
import type { RuleFinding } from './finding.ts';
import { watchesMembers } from './lasting-outage.ts';
import { rangesOf, selectorsOf } from './promql.ts';
import { promSeconds, type Rule } from './read-rules.ts';
import type { RuleTest } from './recorded-test.ts';
import { everySeconds } from './setups.ts';
import { firingIn, firingForNeighbour, recordedWithinMs, soonMs } from './spans.ts';
import { seenIn, withValue } from './values.ts';

/** What a rule did in a test in which it must stay silent. */
export function mustNotFire(rule: Rule, one: RuleTest, all: readonly RuleTest[]): RuleFinding {
  const { during } = one.test;
  const [onHosts] = firingIn(one, 'hosts');
  if (onHosts) return falseAlarm(rule, one, onHosts, fires(one, onHosts));
  const [inPods] = firingIn(one, 'pods');
  if (inPods) return { code: 'false-alarm-in-pods', text: fires(one, inPods, `, ${setups.pods}`) };
  if (firingForNeighbour(one).length > 0)
    return {
      code: 'fired-for-neighbour',
      text: `fires for a healthy second cluster without load while ${during}`,
    };
  if (one.activity.some(({ spans }) => spans.some(({ endMs }) => endMs === Infinity)))
    return {
      code: 'still-pending',
      text: `pending while ${during}, but the run ended before it could fire`,
    };
  if (one.test.id === 'restart' && firesOnOneScrape(rule, all) && !sawFailedScrape(rule, one))
    return {
      code: 'restart-unseen',
      text: `silent while ${during}, but it may have missed them, and one scrape can fire it; give it a longer \`for\``,
    };
  return { code: 'silent', text: `silent while ${during}` };
}

function fires({ test, fault }: RuleTest, { startMs }: AlertSpan, where = ''): string {
  const afterMs = startMs - (fault?.startMs ?? Infinity);
  const after = afterMs > 0 ? ` after ${formatDuration(afterMs)}` : '';
  const although = test.id === 'member-down' ? ', although the cluster works' : '';
  return `fires${after} while ${test.during}${where}${although}`;
}

const quota = 'etcd_server_quota_backend_bytes';

/** A rule that fired without its fault is wrong, unless something that is special to the test may be the cause. */
export function falseAlarm(rule: Rule, one: RuleTest, alert: AlertSpan, what: string): RuleFinding {
  const text = withValue(what, rule, one);
  if (rule.expr.includes(quota) && seenIn(one, quota).includes(-1))
    return { code: 'false-alarm-without-quota', text: `${text}; this cluster has no quota` };
  const excuse = excuseFor(rule, one, alert);
  return excuse === undefined
    ? { code: 'false-alarm', text }
    : { code: 'unexplained-alarm', text: `${text}; ${excuse}` };
}

const recentMs = 5 * 60_000;

function excuseFor(rule: Rule, one: RuleTest, { startMs: firedMs }: AlertSpan): string | undefined {
  const pendingMs = firedMs - rule.forMs;
  const sinceFaultMs = pendingMs - (one.fault?.startMs ?? Infinity);
  const followsFault = sinceFaultMs > -recordedWithinMs && sinceFaultMs < soonMs;
  const stalls = one.stallsMs.filter((t) => t > pendingMs - recentMs && t < firedMs);
  if (!followsFault && stalls.length >= 3) return 'the machine stalled, too';
  const leaderChanges = one.electionsMs.filter((t) => t < firedMs).length - 1;
  if (rule.expr.includes('_leader') && leaderChanges > (one.test.elections ?? 0))
    return 'the cluster had an election that drill did not cause';
  return dependsOnCluster(rule.expr)
    ? 'it may be meant for a cluster with another size, load, age or labels'
    : undefined;
}

const scrapeMs = everySeconds * 1000;

/** How long a rule has a scrape in view. */
const inViewMs = ({ expr }: Rule): number =>
  scrapeMs + 1000 * Math.max(0, ...rangesOf(expr).map(promSeconds));

/** Whether it fired so soon after members stopped that a restart may be enough. */
function firesOnOneScrape(rule: Rule, all: readonly RuleTest[]): boolean {
  if (!watchesMembers(rule.expr) || rule.forMs > inViewMs(rule)) return false;
  // One scrape, one evaluation, and a `for` of at least one more interval.
  const stepMs = Math.max(scrapeMs, rule.everyMs ?? 0);
  const soonestMs = scrapeMs + stepMs + Math.max(stepMs, rule.forMs);
  return all.some(
    (one) =>
      one.test.moves?.test('up') &&
      firingIn(one, 'hosts').some(
        ({ startMs }) => startMs <= (one.fault?.startMs ?? 0) + soonestMs,
      ),
  );
}

/** A restart can fall between two scrapes, and a failed scrape between two evaluations. */
const sawFailedScrape = (rule: Rule, one: RuleTest): boolean =>
  (rule.everyMs ?? 0) <= inViewMs(rule) &&
  selectorsOf(rule.expr).some((each) => /^up\b/.test(each) && seenIn(one, each).includes(0));
