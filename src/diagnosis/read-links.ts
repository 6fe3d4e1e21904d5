import { setTimeout as pause } from 'node:timers/promises';
import type { Metrics } from '../lib/histogram.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { type Reading, readMetrics, restartedBetween } from '../etcd/read-metrics.ts';
import { because, type Seen, seenOr } from './seen.ts';
import type { Links, MemberState } from './state.ts';

/** Each connection between members carries three heartbeats in this time. */
export const periodMs = 5000;
/** Heartbeats may come late. */
const mostPeriods = 3;
/** Many heartbeats of a leader. */
const trafficMs = 2000;

/** Its open connections. If packets are dropped without an answer, these last for minutes. */
export function openLinks(reading: Reading | undefined): Seen<Links> {
  const reaches = reading && connectedTo(reading.metrics);
  return seenOr(reaches && { reaches }, because.noMetrics);
}

/**
 * Whom a follower reaches, by the heartbeats that it misses. Takes 5 s, and up to 15 s if some are missing. Undefined for
 * a member that cannot count: a leader, and one with a single peer.
 */
export async function countHeartbeats(
  target: EtcdTarget,
  readAfter = (ms: number) => pause(ms).then(() => readMetrics(target)),
): Promise<Seen<Links> | undefined> {
  const first = await readAfter(0);
  const reaches = first && connectedTo(first.metrics);
  if (!reaches || reaches.length < 2 || !isFollower(first)) return undefined;
  for (let period = 1; ; period += 1) {
    const last = await readAfter(periodMs);
    if (!last || restartedBetween(first, last)) return { unseen: because.restarted };
    const links = linksBetween(first, last, reaches);
    const isComplete = links?.reaches.length === reaches.length && !links.doubts;
    if (!links || isComplete || period === mostPeriods)
      return seenOr(links, 'heartbeats are too rare to count');
  }
}

/**
 * Followers send each other only heartbeats, as many as every member sends. etcd counts those that arrive as from member 0.
 * Undefined if none arrived, as with a long `--raft-read-timeout`.
 */
function linksBetween(first: Reading, last: Reading, reaches: string[]): Links | undefined {
  const grown = (key: string): number => (last.metrics[key] ?? 0) - (first.metrics[key] ?? 0);
  const from = (id: string): number =>
    grown(`etcd_network_peer_received_bytes_total{From="${id}"}`);
  const connected = connectedTo(last.metrics) ?? [];
  const followers = connected.filter((id) => from(id) === 0);
  if (!isFollower(last) || followers.length === 0) return { reaches };
  if (from('0') === 0) return followers.length < connected.length ? undefined : { reaches };
  const sent = followers.map((id) => grown(`etcd_network_peer_sent_bytes_total{To="${id}"}`));
  const missed = Math.round(connected.length - from('0') / Math.min(...sent));
  if (missed === followers.length)
    return { reaches: reaches.filter((id) => !followers.includes(id)) };
  return { reaches, ...(missed > 0 && { doubts: followers }) };
}

/**
 * Ids of the members that this one could not reach between two readings. etcd probes each member in two ways, and records a
 * round trip for each every 30 s, but every 5 s while the probe fails. A member that restarts is missing for only some.
 */
export function unreachedSince(first: Reading, last: Reading): string[] {
  const probesEvery = (ms: number): number => 2 * ((last.atMs - first.atMs) / ms + 1);
  const most = (probesEvery(30_000) + probesEvery(5000)) / 2;
  return peersIn(last.metrics, /^etcd_network_peer_round_trip_time_seconds_count\{To="(\w+)"/)
    .filter(({ key, value }) => value - (first.metrics[key] ?? 0) > most)
    .map(({ id }) => id);
}

export async function readTraffic(target: EtcdTarget): Promise<MemberState['traffic']> {
  const first = await readMetrics(target);
  const last = first && (await pause(trafficMs).then(() => readMetrics(target)));
  if (!first || !last) return { unseen: because.noMetrics };
  const hears = peersIn(last.metrics, /^etcd_network_peer_received_bytes_total\{From="(\w+)"/)
    .filter(({ key, value }) => value > (first.metrics[key] ?? 0))
    .map(({ id }) => id);
  return { value: { hears, connected: connectedTo(last.metrics) ?? [] } };
}

/** Undefined if its release does not tell. */
function connectedTo(metrics: Metrics): string[] | undefined {
  const all = peersIn(metrics, /^etcd_network_active_peers\{.*Remote="(\w+)"/);
  return all.length === 0 ? undefined : all.filter(({ value }) => value > 0).map(({ id }) => id);
}

const isFollower = ({ metrics }: Reading): boolean => metrics['etcd_server_is_leader'] === 0;

const peersIn = (metrics: Metrics, pattern: RegExp) =>
  Object.entries(metrics).flatMap(([key, value]) => {
    const [, id] = pattern.exec(key) ?? [];
    return id === undefined ? [] : { id, key, value };
  });
