import { hasOffset, metricOf, neededMetrics, operationsAround, watchedMetrics } from './promql.ts';
import type { Rule } from './read-rules.ts';
import { absentTimers, lastSuccess, type TimerFault } from './timers.ts';

/**
 * One run that tests alert rules. `steps` are the ids of the steps in which something is wrong; without them, it is while a
 * fault is active.
 */
export interface AlertTest {
  readonly id: string;
  readonly drill: string;
  readonly set?: readonly string[];
  readonly cluster?: readonly string[];
  readonly timers?: TimerFault;
  /** The parameter for the length of the fault, which depends on the rules. */
  readonly lasts?: 'hold' | 'lifetime';
  readonly steps?: readonly string[];
  /** Completes "fired 1 min after …", and "silent while …". */
  readonly after: string;
  readonly during: string;
  /** Metrics of rules that must fire. Without them, every rule must stay silent. */
  readonly moves?: RegExp;
  /** How often the leader may change on purpose in a test in which rules must stay silent. */
  readonly elections?: number;
  /** How long it takes without the fault. */
  readonly aroundMs: number;
}

const minute = 60_000;

const fault = (id: string, drill: string, more: Omit<AlertTest, 'id' | 'drill' | 'aroundMs'>) =>
  ({ id, drill, lasts: 'hold', aroundMs: 3 * minute, ...more }) satisfies AlertTest;

const calm = (
  id: string,
  drill: string,
  during: string,
  takesMs: number,
  set?: readonly string[],
) => ({ id, drill, after: '', during, aroundMs: takesMs, ...(set && { set }) }) satisfies AlertTest;

/** Tests with a fault, then those in which nothing is wrong. */
export const alertTests: readonly AlertTest[] = [
  fault('member-down', 'kill', {
    set: ['target=follower'],
    after: 'one of three members stopped',
    during: 'one of three members was down',
    moves: /^up$|^etcd_network_peer_sent_failures_total$/,
  }),
  fault('quorum-lost', 'quorum-loss', {
    after: 'the quorum was lost',
    during: 'the quorum was lost',
    moves: /^up$|has_leader|proposals_(failed|pending)|^grpc_server_handled_total$/,
  }),
  fault('disk-slow', 'slow-disk', {
    after: 'the disk of the leader became slow',
    during: 'the disk of the leader was slow',
    moves:
      /^etcd_disk_(?!.*(defrag|snapshot|wal_write))|slow_apply|heartbeat_send_failures|handling_seconds|request_duration/,
  }),
  fault('network-slow', 'latency', {
    set: ['rtt=400ms'],
    after: 'the network became slow',
    during: 'round trips between members took 400 ms',
    moves: /peer_round_trip_time/,
  }),
  {
    ...calm('leader-changes', 'leader-transfer', 'the leader changed 11 times', 6 * minute),
    set: ['rounds=4', 'pace=20s'],
    steps: ['transfer'],
    after: 'the leader began to change again and again',
    moves: /leader_changes|is_leader/,
  },
  fault('space-full', 'nospace', {
    set: ['quota=120'],
    steps: ['full'],
    after: 'the database was full',
    during: 'the database was full',
    moves: /db_total_size|quota_backend_bytes/,
  }),
  fault('space-unused', 'defrag-under-load', {
    set: ['megabytes=260', 'live=110'],
    // Many clusters have no quota, so `etcd_server_quota_backend_bytes` is −1.
    cluster: ['quotaBytes=-1'],
    steps: ['unused'],
    after: 'more than half of the database was unused',
    during: 'more than half of the database was unused',
    moves: /db_total_size_in_use_in_bytes/,
  }),
  fault('certificates', 'certificate-expiry', {
    lasts: 'lifetime',
    steps: ['expire'],
    after: 'the certificates were about to expire',
    during: 'the certificates expired',
    moves: /cert.*expir/,
  }),
  fault('timers-stopped', 'steady-state', {
    timers: 'stopped',
    steps: ['timers'],
    after: 'the last backup became 8 days old, and the last rehearsal 100 days',
    during: 'the last backup was 8 days old, and the last rehearsal 100 days',
    moves: lastSuccess,
  }),
  fault('timers-missing', 'steady-state', {
    timers: 'missing',
    steps: ['timers'],
    after: 'the metrics of backups and rehearsals vanished',
    during: 'backups and rehearsals had no metrics',
    moves: /^absent\(drill_/,
  }),
  calm('quiet', 'steady-state', 'nothing is wrong', 13 * minute, ['hold=10m']),
  {
    ...calm('restart', 'rolling-restart', 'members restart one after another', 7 * minute),
    set: ['rest=1m'],
    elections: 3,
  },
  {
    ...calm('transfer', 'leader-transfer', 'the leader is changed twice on purpose', 3 * minute),
    // Longer than the time between two scrapes, so that Prometheus sees each leader.
    set: ['pace=20s'],
    elections: 2,
  },
  calm('defragmentation', 'defrag-under-load', 'members are defragmented', 3 * minute),
];

/** The tests that judge a rule: it must fire in some, and stay silent in others. None if drill has no fault for it. */
export function testsFor(rule: Rule): AlertTest[] {
  const { expr, severity, unfit } = rule;
  const metrics = metricsOf(expr);
  const moving = testsThatMove(metrics, severity).flatMap((test) => [test, worseFault(rule, test)]);
  if (moving.length === 0 || unfit !== undefined) return [];
  return alertTests.filter(
    (test) => moving.includes(test) || mustBeSilent(test, metrics, severity),
  );
}

/** A warning that counts members may wait for more than one. */
export const worseFault = ({ expr }: Rule, { id }: AlertTest): AlertTest | undefined =>
  id === 'member-down' && /\b(?:sum|count|avg|max)\b/i.test(expr)
    ? alertTests.find((test) => test.id === 'quorum-lost')
    : undefined;

/** These metrics depend only on which members run and lead. All others depend on load, data or hardware. */
export const isMemberState = (metric: string): boolean =>
  /^(?:up|etcd_server_(?:id|has_leader|is_leader|leader_changes_seen_total))$/.test(metric);

const hasLeader = 'etcd_server_has_leader';
const isLeader = 'etcd_server_is_leader';

const isCritical = (severity = ''): boolean => /^crit(?:ical)?$/i.test(severity);

/** It takes both sizes of a database to tell how much is unused. One of them tells how full it is. */
const isAboutUnused = (metrics: readonly string[]): boolean =>
  [/size_in_bytes/, /size_in_use/].every((size) => metrics.some((name) => size.test(name)));

/**
 * The tests in which a rule must fire, by its metrics. A critical rule about members must fire when the quorum is lost, and
 * stay silent while the others still serve. One with a severity that drill does not know, such as `page`, may do either.
 */
export function testsThatMove(metrics: readonly string[], severity?: string): AlertTest[] {
  const moving = alertTests.filter(({ moves }) => metrics.some((name) => moves?.test(name)));
  const shadowed = isAboutUnused(metrics) ? 'space-full' : 'space-unused';
  const isAboutMembers = moving.some(({ id }) => id === 'member-down');
  const isMinor = severity === undefined || /^(?:info|warn)/i.test(severity);
  const needsLoss =
    isCritical(severity) || (!isMinor && moving.some(({ id }) => id === 'quorum-lost'));
  // One member less does not make a condition such as `etcd_server_has_leader == 0` true.
  const watchesLeader = metrics.includes(hasLeader);
  const fits = (id: string): boolean =>
    id === 'quorum-lost' ? needsLoss || watchesLeader : !needsLoss;
  return moving.filter(({ id }) => id !== shadowed && (!isAboutMembers || fits(id)));
}

/** Whether a rule must stay silent in a test. */
export const mustBeSilent = (
  test: AlertTest,
  metrics: readonly string[],
  severity?: string,
): boolean =>
  test.moves === undefined ||
  (test.id === 'member-down' &&
    ((isCritical(severity) &&
      metrics.some((name) => test.moves?.test(name) || name === hasLeader)) ||
      // It stops a follower, so the leader stays.
      metrics.includes('etcd_server_leader_changes_seen_total'))) ||
  // This cluster has no quota that could be reached.
  (test.id === 'space-unused' && metrics.includes('etcd_server_quota_backend_bytes'));

/** The metrics that say which fault a rule needs. */
export function metricsOf(expr: string): string[] {
  const watched = watchedMetrics(expr);
  const metrics = testsThatMove(watched).length > 0 ? watched : neededMetrics(expr);
  return [
    ...metrics.map((name) => (name === isLeader && !watchesChanges(expr) ? hasLeader : name)),
    ...absentTimers(expr),
  ];
}

/** Otherwise, a rule about who leads asks whether there is a leader. */
const watchesChanges = (expr: string): boolean =>
  hasOffset(expr) ||
  operationsAround(expr).some(
    ({ selector, operations: [first = ''] }) =>
      metricOf(selector) === isLeader &&
      /^(?:changes|resets|deriv|increase|i?rate|i?delta)$/.test(first),
  );
