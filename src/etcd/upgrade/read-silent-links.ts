import { setTimeout as pause } from 'node:timers/promises';
import minorOf from 'semver/functions/minor.js';
import type { EtcdTarget } from '../client.ts';
import { readMetrics, sumOf } from '../diagnosis/read-metrics.ts';
import type { MemberState } from '../diagnosis/state.ts';

/** Each connection between members carries three heartbeats in this time, also between followers. */
const listensForMs = 5000;
/** A heartbeat that comes too late for one period counts for the next. */
const periods = 3;

/**
 * Corrects whom the members reach. If a firewall drops packets between followers, they report their connections as open for
 * minutes, but receive fewer heartbeats than the leader. `listen` returns the bytes of heartbeats that a member gets in a period.
 */
export async function withSilentLinks(
  members: readonly MemberState[],
  listen: (name: string) => Promise<number | undefined>,
): Promise<readonly MemberState[]> {
  const others = members.length - 1;
  const reachesAll = ({ id, reaches }: MemberState): boolean =>
    members.every((other) => other.id === id || reaches?.includes(other.id ?? ''));
  const leader = members.find(({ isLeader }) => isLeader);
  if (others < 2 || leader === undefined || !members.every(reachesAll)) return members;
  let suspects = members.filter((member) => member !== leader);
  // The size of a heartbeat depends on the version.
  let isCounted = new Set(members.map(({ version }) => minorOf(version))).size === 1;
  for (let period = 0; period < periods && isCounted && suspects.length > 0; period += 1) {
    const [all = 0, ...heard] = await Promise.all(
      [leader, ...suspects].map(({ name }) => listen(name)),
    );
    isCounted = all > 0 && !heard.includes(undefined);
    if (isCounted)
      suspects = suspects.filter((_, at) => (heard[at] ?? 0) < all * (1 - 0.5 / others));
  }
  const ids = suspects.map(({ id }) => id);
  // Only of two members is it clear whom they miss.
  const isCut = isCounted && suspects.length === 2;
  return members.map((member) =>
    suspects.includes(member)
      ? {
          ...member,
          reaches: isCut ? member.reaches?.filter((id) => !ids.includes(id)) : undefined,
        }
      : member,
  );
}

/** These heartbeats have no sender. Undefined without metrics. */
export async function heartbeatsOf(target: EtcdTarget | undefined): Promise<number | undefined> {
  const first = target && (await readMetrics(target));
  const last = first && (await pause(listensForMs).then(() => readMetrics(target)));
  if (!first || !last) return undefined;
  const [before = 0, after = 0] = [first, last].map(({ metrics }) =>
    sumOf(metrics, 'etcd_network_peer_received_bytes_total', 'From="0"'),
  );
  return ((after - before) * listensForMs) / (last.atMs - first.atMs);
}
