import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { EtcdTarget } from '../client.ts';
import type { Metrics } from '../../lib/histogram.ts';
import { type Reading, readMetrics, restartedBetween } from './read-metrics.ts';
import type { ClusterState, MemberState } from './state.ts';

/** Many heartbeats. */
const listensForMs = 2000;

/**
 * Ids of the members from which this one receives anything now, and of those to which it is connected. Followers hear only
 * the leader, and a connection to a member that hangs stays open.
 */
export async function heardBy(
  target: EtcdTarget,
): Promise<{ readonly peers: string[]; readonly connected: string[] }> {
  const first = await readMetrics(target);
  await pause(listensForMs);
  const last = first && (await readMetrics(target));
  return {
    peers: peersIn(last?.metrics ?? {}, /^etcd_network_peer_received_bytes_total\{From="(\w+)"/)
      .filter(({ key, value }) => value > (first?.metrics[key] ?? 0))
      .map(({ id }) => id),
    connected: (last && connectedTo(last.metrics)) ?? [],
  };
}

/** Ids of the members to which this one can connect; undefined if its release does not tell. */
export function connectedTo(metrics: Metrics): string[] | undefined {
  const all = peersIn(metrics, /^etcd_network_active_peers\{.*Remote="(\w+)"/);
  return all.length === 0 ? undefined : all.filter(({ value }) => value > 0).map(({ id }) => id);
}

/**
 * Ids of the members that this one could not reach between two readings, although their connections look open: if packets
 * are dropped without an answer, these last for minutes. etcd probes each member in two ways. It records a round trip for
 * each every 30 s, but every 5 s while the probe fails. A member that restarts is missing for only some of them.
 */
export function unreachedSince(first: Reading, last: Reading): string[] {
  const probesEvery = (ms: number): number => 2 * ((last.atMs - first.atMs) / ms + 1);
  const most = (probesEvery(30_000) + probesEvery(5000)) / 2;
  return peersIn(last.metrics, /^etcd_network_peer_round_trip_time_seconds_count\{To="(\w+)"/)
    .filter(({ key, value }) => value - (first.metrics[key] ?? 0) > most)
    .map(({ id }) => id);
}

type Links = Pick<MemberState, 'reaches' | 'doubts'>;

/**
 * Corrects whom a follower `reaches` by the heartbeats that it missed between two readings. Followers send each other only
 * heartbeats, as many as every member sends. etcd counts those that arrive as from member 0.
 */
export function linksBetween(first: Reading, last: Reading, reaches: readonly string[]): Links {
  const grown = (key: string): number => (last.metrics[key] ?? 0) - (first.metrics[key] ?? 0);
  const from = (id: string): number =>
    grown(`etcd_network_peer_received_bytes_total{From="${id}"}`);
  const connected = connectedTo(last.metrics) ?? [];
  const followers = connected.filter((id) => from(id) === 0);
  const sent = followers.map((id) => grown(`etcd_network_peer_sent_bytes_total{To="${id}"}`));
  const isFollower = last.metrics['etcd_server_is_leader'] === 0 && from('0') > 0;
  const hearsLeader =
    last.metrics['etcd_server_is_leader'] === 0 && connected.some((id) => from(id) > 0);
  // With a long `--raft-read-timeout`, heartbeats are too rare to count.
  if (hearsLeader && from('0') === 0 && followers.length > 0) return { reaches: undefined };
  const missed = isFollower ? Math.round(connected.length - from('0') / Math.min(...sent)) : 0;
  if (missed === followers.length)
    return { reaches: reaches.filter((id) => !followers.includes(id)) };
  return { reaches, ...(missed > 0 && followers.length > 0 && { doubts: followers }) };
}

/** Each connection between members carries three heartbeats in this time. */
export const periodMs = 5000;

/** The same without a watch. It listens for up to three periods, because heartbeats may come late. */
export async function readLinks(
  target: EtcdTarget,
  readAfter = (ms: number) => pause(ms).then(() => readMetrics(target)),
): Promise<Links> {
  const first = await readAfter(0);
  const reaches = first && connectedTo(first.metrics);
  if (!reaches || reaches.length < 2 || first.metrics['etcd_server_is_leader'] !== 0) return {};
  for (let period = 1; ; period += 1) {
    const last = await readAfter(periodMs);
    if (!last || restartedBetween(first, last)) return { reaches: undefined };
    const links = linksBetween(first, last, reaches);
    if (period === 3 || !links.reaches) return links;
    if (!links.doubts && links.reaches.length === reaches.length) return links;
  }
}

/** A state with the links of the members that answer. Takes up to 15 s. */
export async function withLinks(
  state: ClusterState,
  answering: readonly EtcdTarget[],
): Promise<ClusterState> {
  const members = state.members.map(async (each) => {
    const target = answering.find(({ member }) => member === each.name);
    return { ...each, ...(target && (await readLinks(target))) };
  });
  return { ...state, members: await Promise.all(members) };
}

/**
 * The links at the end of a watch, from those of a `long` time and of its last period. If they differ, a link has failed
 * or returned meanwhile, or a heartbeat came late: then it listens again. One that has returned may fail again.
 */
export async function linksAtEnd(
  long: Links,
  last: Links,
  listen: () => Promise<Links>,
): Promise<Links> {
  if (!long.reaches || isDeepStrictEqual(long, last)) return long;
  const now = await listen();
  // A leader cannot count heartbeats.
  if (!('reaches' in now) || isDeepStrictEqual(now, long)) return long;
  const isWorse =
    now.doubts !== undefined || long.reaches.some((id) => now.reaches?.includes(id) === false);
  return isWorse ? now : { reaches: undefined };
}

const peersIn = (metrics: Metrics, pattern: RegExp) =>
  Object.entries(metrics).flatMap(([key, value]) => {
    const [, id] = pattern.exec(key) ?? [];
    return id === undefined ? [] : { id, key, value };
  });
