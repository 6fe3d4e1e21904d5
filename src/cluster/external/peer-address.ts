import { isIPv4 } from 'node:net';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { isOwnAddress } from '../../etcd/endpoint.ts';
import { listed } from '../../lib/listed.ts';
import { hostIn } from '../../lib/own-address.ts';
import type { Session } from '../session.ts';

/** The URL at which the other machines reach a member. etcd sorts them, so a loopback address may come first. */
export const peerUrlOf = ({ peerUrls }: MemberInfo): string =>
  peerUrls.find((url) => !isOwnAddress(new URL(url).host)) ?? peerUrls[0] ?? '';

/** A member's address as its peers see it: that of its connections to them, or else `usual`, or that in `peerUrl`. */
export async function peerAddressOf(
  session: Pick<Session, 'run'>,
  peerUrl: string,
  usual?: string,
): Promise<string> {
  const { own } = await peerTrafficOf(session, peerUrl);
  return own.find(isIPv4) ?? (usual || new URL(peerUrl).hostname);
}

/** The addresses in the connections of a machine on the peer port. */
export interface PeerTraffic {
  readonly own: readonly string[];
  /** The other ends of the connections that it opened. */
  readonly to: readonly string[];
  /** The other ends of those that it accepted. */
  readonly from: readonly string[];
}

/**
 * Why a network fault would miss the peer traffic of a member, although probes verify it: a name may resolve to IPv6, and
 * an etcd that listens on a second address still dials from the first. A second cluster on the same port looks alike,
 * and the fault would hit it, too. `others` has the traffic of each other member, if that is known.
 */
export function whyMissPeers(
  { own, to, from }: PeerTraffic,
  others: readonly (PeerTraffic | undefined)[],
): string | undefined {
  if (own.length > 1 || !own.every(isIPv4))
    return `its machine talks to etcd peers from ${listed(own)}, and network faults need a single IPv4 address`;
  const known = others.flatMap((other) => (other?.own.length ? [other.own] : []));
  const isIndirect = (ends: readonly string[]): boolean =>
    // A peer may just be cut off, and another address may be a health check or a member whose address is unknown.
    known.some((peer) => !peer.some((address) => ends.includes(address))) &&
    ends.filter((end) => !known.flat().includes(end)).length > others.length - known.length;
  return [to, from].some(isIndirect)
    ? 'its peer traffic goes through a proxy or NAT, and network faults need direct connections between members'
    : undefined;
}

export async function peerTrafficOf(
  { run }: Pick<Session, 'run'>,
  peerUrl: string,
): Promise<PeerTraffic> {
  const { port } = new URL(peerUrl);
  const { stdout } = await run(
    `ss -Htn state established '( sport = ${port} or dport = ${port} )'`,
  );
  const connections = stdout
    .replaceAll(/::ffff:|[[\]]/g, '')
    .matchAll(/^\d+\s+\d+\s+(\S+):\d+\s+(\S+):(\d+)/gm)
    .map(([, own = '', other = '', otherPort]) => ({ own, other, isOpened: otherPort === port }))
    .filter(({ own }) => !isOwnAddress(`${hostIn(own)}:${port}`))
    .toArray();
  return {
    own: [...new Set(connections.map(({ own }) => own))].toSorted(),
    to: [...new Set(connections.flatMap(({ other, isOpened }) => (isOpened ? other : [])))],
    from: [...new Set(connections.flatMap(({ other, isOpened }) => (isOpened ? [] : other)))],
  };
}
