import { isExpiry } from './expiring-certificate.ts';
import { accepts } from './matcher.ts';
import {
  functionsOf,
  groupedBy,
  hasOffset,
  matchersOf,
  metricOf,
  partsOf,
  operationsAround,
  selectorsOf,
} from './promql.ts';
import type { Rule } from './read-rules.ts';
import { isMemberState } from './tests.ts';
import { lastSuccess } from './timers.ts';

const clock = /^(?:time|timestamp|minute|hour|day_of_\w+|days_in_month|month|year)$/;

/** Why tests of a few minutes on a new cluster cannot show that a rule is right, whatever it does there. */
export function whyUntestable({ expr, severity = '', labels = '{}' }: Rule): string | undefined {
  // A rule about certificates or backups reads the clock once for each of their times.
  const times = operationsAround(expr).filter(
    ({ selector }) => isExpiry(selector) || lastSuccess.test(metricOf(selector)),
  );
  if (functionsOf(expr).filter((name) => clock.test(name)).length > times.length)
    return 'cannot tell what it does at another time, because it reads the clock';
  if (hasOffset(expr))
    return 'cannot tell what it does on an older cluster, because it has an `offset`';
  if (severity.includes('{{'))
    return 'cannot tell when it must fire, because its severity is a template';
  const { instance } = JSON.parse(labels) as { instance?: string };
  return instance === undefined || /\{\{[^}]*\b(?:instance|pod)\b/.test(instance)
    ? undefined
    : 'cannot tell whether the alerts of two members stay apart, because it replaces the label `instance`';
}

/** Labels that have one value for all members of a cluster. */
const ofWholeCluster = /^(?:job|cluster|namespace|env|environment|service|endpoint|container)$/;

/** They depend on the age of a cluster, or on how often it is scraped. */
const ofHistory = /^(?:(?!min|max|last)\w+_over_time|deriv|predict_linear|irate|timestamp)$/;

/** Whether an expression reads more than which members run and lead. Then a false alarm may be special to the test. */
export function dependsOnCluster(expr: string): boolean {
  const matchers = matchersOf(expr);
  const labels = [
    ...matchers.map(({ label }) => label),
    ...groupedBy(expr).filter((label) => label !== 'instance'),
  ];
  const jobs = matchers.filter(({ label }) => label === 'job');
  const countsMembers = partsOf(expr).some(
    (part) => /\b(?:sum|count|avg)\b/i.test(part.expr) && Number(part.limit) > 1,
  );
  return (
    !selectorsOf(expr).map(metricOf).every(isMemberState) ||
    !labels.every((label) => ofWholeCluster.test(label)) ||
    !['etcd', 'kube-etcd'].some((job) => jobs.every((each) => accepts(each, job))) ||
    countsMembers ||
    hasOffset(expr) ||
    functionsOf(expr).some((name) => ofHistory.test(name))
  );
}
